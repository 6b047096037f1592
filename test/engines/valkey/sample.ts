import * as fc from 'fast-check';
import { Credentials, ValkeyImage, ValkeyPurpose, ValkeyVersion } from '../../../lib';
import { valkey } from '../../given';
import { ClusterProps, EngineSample, SECRET, WITH_ACCOUNTS } from '../sample';

const image = ValkeyImage.of({ image: 'ghcr.io/acme/valkey:9.1.1', user: 27 });

export const VALKEY: EngineSample = {
  what: 'Valkey',
  ...WITH_ACCOUNTS,
  pattern: 'KeyValueStore',
  engine: () => valkey(),
  changed: [
    ['release', { engine: valkey({ version: ValkeyVersion.of('9.1.1') }) }],
    ['image', { engine: valkey({ image }) }],
    ['set of parameters', { engine: valkey({ parameters: { 'timeout': '300', 'io-threads': '2' } }) }],
    ['list of accounts', { accounts: [{ name: 'orders' }, { name: 'audit' }] }],
    ['Secret of its own users', { systemCredentials: Credentials.fromSecret(SECRET) }],
  ],
  // a fixed maxmemory, which fits all random sizes of memory and volume
  props: () => fc.tuple(WITH_ACCOUNTS.props(), fc.constantFrom(...Object.values(ValkeyPurpose))).map(([props, purpose]): Partial<ClusterProps> =>
    ({ ...props, engine: valkey({ purpose, parameters: { 'maxmemory': '64mb', 'repl-backlog-size': '1mb' } }) })),
};
