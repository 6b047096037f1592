import { readFileSync } from 'fs';
import { Targets } from '../../lib/cli/cluster/stages/targets';
import { variablesOfFile } from '../../lib/cli/commands/secrets/variable-file';
import { samplePath } from './samples';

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
    const values = variablesOfFile(readFileSync(samplePath('3082c263/secrets-get.txt')));

    expect(Object.fromEntries([...values].map(([key, value]) => [key, value.toString()]))).toEqual({
      'passphrase': 'new pa#ss "Müller"\nold \'one\' ',
      'access-key-id': 'example',
      'REFERENCE': '$HOME',
      'WINDOWS.path': 'C:\\new\\table\r\n\t',
      'EMPTY': '',
    });
  });
});
