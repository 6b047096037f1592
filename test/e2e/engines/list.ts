import type { EngineUnderTest } from '../helpers/engine-under-test';
import { mysql } from './mysql';
import { nats } from './nats';
import { postgresql } from './postgresql';
import { rabbitmq } from './rabbitmq';
import { valkey } from './valkey';

/** The values of E2E_ENGINE. */
export const ENGINES: { [name: string]: EngineUnderTest } = { postgresql, mysql, nats, rabbitmq, valkey };
