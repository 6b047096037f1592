import { execFileSync } from 'child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { EnginePrograms } from '../../lib';
import { aBroker, aChart, filesOf } from '../given';
import { inFolder } from '../output';
import { describeWithPython } from '../python';

const OWN = Object.fromEntries(['hooks', 'http_client', 'retries'].map((name) => [`${name}.py`, `NAME = '${name}'\n`]));

describeWithPython('modules of a custom engine with the names of newer modules of the library', () => {
  const broker = aBroker(aChart(), () => ({
    folder: { name: 'member', path: '/etc/memo', files: { ...EnginePrograms.ofMembers(), ...OWN, 'member.py': 'class Member: pass\n' } },
    controller: { programs: { ...OWN, 'engine.py': 'class Engine: pass\n' } },
  }));

  test.each([['events', 'member', 'switchover'], ['events-controller', 'controller', 'controller']])('work beside these in %s', (workload, volume, main) => {
    const cwd = mkdtempSync(join(tmpdir(), 'modules-'));
    try {
      Object.entries(filesOf(broker, workload, volume)).forEach(([file, source]) => writeFileSync(join(cwd, file), source));
      const program = `import ${main}, scale_down, hooks, retries; print(scale_down.ordinal('a-7'), hooks.NAME, retries.NAME)`;
      expect(execFileSync('python3', ['-c', program], { cwd, encoding: 'utf8' })).toBe('7 hooks retries\n');
    } finally {
      rmSync(cwd, { recursive: true });
    }
  });
});

describeWithPython('the programs of a custom engine', () => {
  const python = (files: { [file: string]: string }, ...args: string[]) => inFolder((cwd) => {
    Object.entries(files).forEach(([file, source]) => writeFileSync(join(cwd, file), source));
    return execFileSync('python3', ['-B', ...args], { cwd, encoding: 'utf8', env: { ...process.env, HOSTNAME: 'events-0' } });
  });
  const mounted = (files: { [file: string]: string }) =>
    filesOf(aBroker(aChart(), () => ({ folder: { name: 'member', path: '/etc/memo', files } })), 'events', 'member');
  const EVERYWHERE = 'hooks, kube_api, objects, scale_down, http_client, observation, retries, log_once';

  test('import the documented modules in the controller, and get those that the library uses', () => {
    const files = filesOf(aBroker(aChart(), () => ({ controller: { programs: { 'engine.py': '' } } })), 'events-controller', 'controller');
    const modules = `${EVERYWHERE}, declaration, diagnosis, bootstrap, durability, state, controller`;

    expect(python(files, '-c', `import ${modules}; print(controller.hooks is hooks)`)).toBe('True\n');
  });

  test('import the documented modules of members and backups from any folder', () => {
    const modules = `${EVERYWHERE}, supervise, signals, volume_lock, renewal, peers, role_label, password_rotation, backup_status`;
    const program = `import ${modules}; from object_store import Store; print(Store.__name__)`;

    expect(python({ ...EnginePrograms.ofMembers(), ...EnginePrograms.ofBackups() }, '-c', program)).toBe('Store\n');
  });

  test('are called by the preStop hook', () => {
    const files = mounted({
      'switchover.py': EnginePrograms.ofMembers()['switchover.py'],
      'member.py': [
        'import hooks, peers',
        'peers.declared_members, peers.unfinished_scale_down = lambda name: 3, lambda name: None',
        'class Member(hooks.Member):',
        '  def observe(self, declared, away): return hooks.Observation(print(self.name, declared))',
      ].join('\n'),
    });

    expect(python(files, 'switchover.py', '480')).toBe('events-0 3\n');
  });
});
