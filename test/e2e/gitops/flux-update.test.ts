// @engines postgresql-18
// @needs flux readme postgresql-17 valkey-9.1 s3 monitoring-definitions
// @set-up deploy/set-up.ts
import { flux } from './flux';
import { describeUpdate } from './update';

describeUpdate(flux);
