import { spawnSync } from 'node:child_process';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inFolder } from '../output';

test.each([[3, 'xxx', /^$/], [1e6, 'old', /EFBIG/]])('with little room, %i new bytes leave %j', (bytes, text, error) =>
  inFolder((folder) => {
    const file = join(folder, 'record.json');
    writeFileSync(file, 'old');
    const program = `require('../e2e/runner/replace-file').replaceFile(process.argv[1], 'x'.repeat(${bytes}))`;
    const limited = 'ulimit -f 100 && exec node --no-warnings -r ts-node/register/transpile-only -e "$0" "$1"';

    const { stderr } = spawnSync('sh', ['-c', limited, program, file], { cwd: __dirname, encoding: 'utf8' });

    expect(stderr).toMatch(error);
    expect([readdirSync(folder), readFileSync(file, 'utf8')]).toEqual([['record.json'], text]);
  }));
