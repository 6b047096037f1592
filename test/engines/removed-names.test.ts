import { EnginePrograms } from '../../lib';
import { aBroker, aChart, filesOf } from '../given';

const withController = (programs) => aBroker(aChart(), () => ({ controller: { programs } }));
const withMembers = (files, spec = {}) => aBroker(aChart(), () =>
  ({ folder: { name: 'member', path: '/etc/memo', files: { ...EnginePrograms.ofMembers(), ...files } }, ...spec }));
const engineWith = (method, body = 'pass') =>
  `import hooks\n\nclass Engine(hooks.Engine):\n    STEPS = {}\n\n    def ${method}(self, want, seen): ${body}`;

describe('a custom engine fails the synthesis', () => {
  test.each([
    ['import verbs', 'imports verbs, which the library doesn\'t have: import hooks'],
    ['import json, trouble as t', 'imports trouble, which the library doesn\'t have: import diagnosis'],
    ['def f():\n  from founding import f', 'imports founding, which the library doesn\'t have: import bootstrap'],
    [engineWith('correct'), 'has the method correct, which the library never calls: rename it to reconcile'],
  ])('with the controller %j', (source, message) => {
    expect(() => withController({ 'engine.py': source })).toThrow(`engine.controller.programs: engine.py ${message}`);
  });

  test.each([
    ['import leaving', 'imports leaving, which the library doesn\'t have: import scale_down'],
    ['supervise.block()', 'calls supervise.block, which the library doesn\'t have: call signals.catch'],
    ['class Member(hooks.Member):\n  def pass_on(self, seen, away): pass\n', 'has the method pass_on'],
  ])('with the member %j', (source, message) => {
    expect(() => withMembers({ 'member.py': source })).toThrow(`engine.folder.files: member.py ${message}`);
  });

  test('with a preStop hook that the library doesn\'t have', () => {
    expect(() => withMembers({ 'member.py': '' }, { preStop: ['python3', '/etc/memo/hand_over.py', '480'] }))
      .toThrow('engine.preStop runs hand_over.py, which the library doesn\'t have: use switchover.py');
  });

  test('with a file that is meant to replace a module of the library', () => {
    expect(() => withMembers({ 'peers.py': 'def declared_members(name): return 3\n' }))
      .toThrow('engine.folder.files has peers.py, which can\'t replace the library\'s module: give it another name');
  });
});

test.each([
  ['a module', { 'engine.py': 'import trouble', 'trouble.py': '' }],
  ['a method that it calls', { 'engine.py': `${engineWith('reconcile', 'self.note()')}\n    def note(self): pass` }],
  ['a method of another class', { 'engine.py': `${engineWith('reconcile')}\nclass Probe:\n    def see(self): pass` }],
])('a custom engine can have such a name for %s of its own', (_, programs) => {
  expect(filesOf(withController(programs), 'events-controller', 'controller')).toMatchObject(programs);
});
