import { readFileSync } from 'fs';
import { Targets } from '../../lib/cli/cluster/stages/targets';
import { variablesOfFile } from '../../lib/cli/commands/secrets/variable-file';
import { samplePath } from './samples';

const VALUES = {
  'passphrase': 'new pa#ss "Müller"\nold \'one\' ',
  'access-key-id': 'example',
  'REFERENCE': '$HOME',
  'WINDOWS.path': 'C:\\new\\table\r\n\t',
  'EMPTY': '',
};

const copiedValues = (sample: string) => Object.fromEntries(
  [...variablesOfFile(readFileSync(samplePath(sample)))].map(([key, value]) => [key, value.toString()]));

describe('the files that 3082c263 has written', () => {
  test('name the cluster, the namespace and the context of each stage', () => {
    const targets = Targets.around(samplePath('3082c263'))!;

    expect(Object.fromEntries(targets.all)).toEqual({
      production: { namespace: 'shop', servers: ['https://private.invalid', 'https://live.invalid'] },
      preview: { servers: ['https://spare.invalid'] },
      development: { namespace: 'shop-development', servers: ['https://127.0.0.1:40001'], context: 'kind' },
    });
    expect(targets.contextOf('production')).toBe('live');
  });

  test('give a Secret the values that secrets get has copied', () => {
    expect(copiedValues('3082c263/secrets-get.txt')).toEqual(VALUES);
  });
});

describe('the files that 6eefe472 has written', () => {
  test('identify the cluster and the namespace of a stage', () => {
    expect(Targets.around(samplePath('6eefe472'))!.all.get('production')).toEqual({
      namespace: 'shop',
      servers: ['https://live.invalid'],
      clusterId: '7c1f0f0e-0001-4000-8000-000000000000',
      namespaceId: '7c1f0f0e-0002-4000-8000-000000000000',
    });
  });

  test.each(['secrets-get.txt', 'secrets-get.json'])('give a Secret the values of %s', (file) => {
    expect(copiedValues(`6eefe472/${file}`)).toEqual({ ...VALUES, LINES: 'one "two"\n\\n #three' });
  });
});
