import { ENGINES } from '../engines/list';
import { sampleOf } from '../sweep';
import { testBackupProp, testEngineSpec, testConstruct } from './run-test-cases';

beforeAll(() => jest.spyOn(console, 'warn').mockImplementation());
afterAll(() => jest.restoreAllMocks());

describe('hostile values for backups and restores', () => {
  sampleOf(['backup', 'restoreFrom'], 2).forEach(testBackupProp);
});

describe.each(sampleOf(ENGINES, ENGINES.length))('hostile values for the props of $what', ({ pattern, engine }) => {
  // the cases for `engine` replace the sample's engine, so they are the same for all samples of a construct
  const isFirst = ENGINES.find((sample) => sample.pattern === pattern)!.engine === engine;
  testConstruct(pattern, { engine: engine() }, isFirst ? [] : ['engine']);
});

describe('hostile values in the result of Engine.bind', () => {
  testEngineSpec(() => ({
    // props that other props depend on
    clientUri: 'memo://{username}:{password}@{host}:{port}', rights: [{ resource: 'pods', verbs: ['patch'] }],
    folder: { name: 'settings', path: '/etc/memo', files: { 'memo.conf': 'level = info' } },
  }));
});
