import { readFileSync, readdirSync } from 'fs';
import { join } from 'path';
import { setFlagsFromString } from 'v8';
import { runInNewContext } from 'vm';
import { PatternApp } from '../../lib';
import { everything } from '../everything';
import { aChart } from '../given';

const LIB = join(__dirname, '..', '..', 'lib');

describe('no state outlives its app', () => {
  test('a discarded app is collected', async () => {
    const synthesised = () => {
      const app = new PatternApp();
      everything(aChart('shop', app));
      app.synthYaml();
      return new (globalThis as any).WeakRef(app);
    };
    const app = synthesised();
    // a weak reference holds its target until the end of the current job
    await new Promise(setImmediate);
    setFlagsFromString('--expose-gc');
    runInNewContext('gc')();
    expect(app.deref() === undefined).toBe(true);
  });

  test('no module has a variable or a collection to fill, except for the programs that it has read', () => {
    const STATE = /^(?:export )?(?:let (\w+)|const (\w+)\b.*= (?:new (?:Weak)?(?:Map|Set)(?:<.*>)?\(\)|\[\]|\{\});$)/gm;
    const found = readdirSync(LIB, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'))
      .flatMap((file) => [...readFileSync(join(LIB, file), 'utf8').matchAll(STATE)]
        .map(([, variable, collection]) => `${file}: ${variable ?? collection}`));
    expect(found.sort()).toEqual([
      'core/digest.ts: HASHES_OF_PROGRAMS',
      'pod/config/program-source.ts: READ_FOLDERS',
      'pod/config/program-source.ts: READ_MODULES',
    ]);
  });
});
