import { readdirSync } from 'fs';
import { join } from 'path';
import { aChart, aDatabase, filesOf } from '../../given';

const LIB = join(__dirname, '..', '..', '..', 'lib');
/** All Python programs of the library. */
const PROGRAMS = readdirSync(LIB, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.py')).map((file) => file.replace(/^.*[/\\]/, ''));
/** The part of a ConfigMap's 1 MiB that is reserved for settings. */
const MOST_BYTES = 256 * 1024;

/** The programs in a volume of a workload, by file name. */
function programsIn(workload: string, volume: string): [string, string][] {
  return Object.entries(filesOf(aDatabase(aChart()), workload, volume)).filter(([file]) => file.endsWith('.py'));
}

describe.each([['orders-controller', 'controller'], ['orders', 'patroni']])('the programs of %s', (workload, volume) => {
  const programs = programsIn(workload, volume);

  test('contain all imported modules', () => {
    const files = programs.map(([file]) => file);
    const imported = programs.flatMap(([, text]) => [...text.matchAll(/^ *(?:import|from) (\w+)/gm)].map(([, name]) => `${name}.py`));
    // these are imported only with `backup`, `restoreFrom` or `expansion`
    const optional = ['backup_agent.py', 'backup_monitor.py', 'old_volume.py', 'restore_watch.py', 'volume_expansion.py'];
    expect(imported.filter((file) => PROGRAMS.includes(file) && ![...files, ...optional].includes(file))).toEqual([]);
  });

  test('contain no unused module', () => {
    const all = programs.map(([, text]) => text).join('');
    // the last one is shared, for the members of other engines
    const started = ['controller.py', 'start.py', 'switchover.py', 'on_role_change.py', 'post_bootstrap.py', 'base_backup.py', 'observation.py'];
    expect(programs.map(([file]) => file).filter((file) => !started.includes(file) && !new RegExp(`^ *(?:import|from) ${file.slice(0, -3)}\\b`, 'm').test(all))).toEqual([]);
  });

  test('fit into a ConfigMap', () => {
    expect(Buffer.byteLength(programs.map(([, text]) => text).join(''))).toBeLessThan(MOST_BYTES);
  });
});
