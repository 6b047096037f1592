import { readFileSync } from 'fs';
import { join } from 'path';

const read = (path: string): string => readFileSync(join(__dirname, '../..', path), 'utf8');
const CLIENTS = [
  'drivers/clients/client.js', 'drivers/clients/client.py',
  'stand-ins/drivers/source/Client.java', 'stand-ins/drivers/source/main.go',
].map((file) => read(`test/e2e/${file}`)).join('\n');

describe('the settings of drivers in the manual', () => {
  test('are those that the scenario of a lost node runs', () => {
    const section = read('docs/how-to/lost-nodes.md').split('\n## ').find((text) => text.startsWith('Settings'))!;
    const lines = [...section.matchAll(/```\w+\n([^]+?)```|`([^`]+)`/g)]
      .flatMap(([, block, inline]) => (block ?? inline).split('\n'));

    expect(lines.length).toBeGreaterThan(20);
    expect(lines.filter((line) => !CLIENTS.includes(line.trim()))).toEqual([]);
  });
});
