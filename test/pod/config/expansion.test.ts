import * as fc from 'fast-check';
import { AppConfig, Connection, EnvFrom, Health, Patch, PodField, Variable, WorkerProps } from '../../../lib';
import { escapeDollars, escapeReferences } from '../../../lib/pod/config';
import { aChart, aLenientChart, aDatabase, aWorker, objectsOf, printed } from '../../given';
import { podOf } from '../given';

const warn = jest.spyOn(console, 'warn').mockImplementation();
beforeEach(() => warn.mockClear());

/** The expansion of the kubelet. */
const expand = (text: string, env: { [name: string]: string } = { A: '<a>' }) =>
  text.replace(/\$\$|\$\(([^)]*)\)/g, (token, name) => name === undefined ? '$' : env[name] ?? token);
const texts = (...parts: string[]) => fc.array(fc.constantFrom('$', '$', '(', 'A', ' ', '\n', ...parts), { maxLength: 10 }).map((all) => all.join(''));
const RUNS = { seed: 1, numRuns: 2000 };

describe('a program receives', () => {
  test('a value without references as it is', async () => {
    await fc.assert(fc.property(texts(), (text) => expand(escapeDollars(text)) === text), RUNS);
  });

  test('any literal value as it is', async () => {
    await fc.assert(fc.property(texts(')', '$(A)'), (text) => expand(escapeDollars(escapeReferences(text))) === text), RUNS);
  });

  test('the template of a composed variable as it is', async () => {
    await fc.assert(fc.property(texts(')'), texts(')'), (before, after) => {
      const variables = { X: Variable.compose(`${before}{a}${after}`, { a: Variable.podField(PodField.IP) }) };
      const { env } = aWorker(aChart(), { variables }).deployment.toJson().spec.template.spec.containers[0];
      expect(expand(env[1].value, { X_A: '<a>' })).toBe(`${before}<a>${after}`);
    }), { ...RUNS, numRuns: 100 });
  });

  test.each([['$(A)$$', '<a>$$'], ['$$(A)', '$(A)'], ['$$$(A)', '$<a>'], ['$(echo $$)', '$(echo $$)']])('%s as %s', (text, received) => {
    expect(expand(escapeDollars(text))).toBe(received);
  });

  test('one dollar for a shell variable that is escaped for Kubernetes, with a warning', () => {
    const { args } = podOf(aWorker(aLenientChart(), { command: ['/bin/sh', '-ec'], args: ['echo $$A "$${A}" $$ pa$$word'] })).containers[0];

    expect(expand(args[0])).toBe('echo $A "${A}" $$ pa$$word');
    expect(warn).toHaveBeenCalledTimes(1);
  });

  test('its dollars in every field of every container', () => {
    const [chart, command] = [aChart(), ['a$$b']];
    const own = { command, args: command, env: { A: 'a$$b' } };
    const config = [new AppConfig(chart, 'shared', { env: { B: 'a$$b' } })];
    const worker = aWorker(chart, { ...own, config, health: Health.exec(command), lifecycle: { postStart: command }, init: [{ name: 'init', ...own }] });
    worker.connectTo(Connection.postgresql({ host: 'db.example.com', cidrs: ['10.0.0.0/8'], database: 'a$$b' }), { env: { C: 'database' } });
    const { containers: [{ lifecycle, ...main }], initContainers } = podOf(worker);

    expect(JSON.stringify([main, initContainers]).match(/a\$+b/g)).toEqual(Array(12).fill('a$$$$b'));
    // the kubelet doesn't expand hooks
    expect(lifecycle.postStart.exec.command).toEqual(command);
  });
});

describe('a reference', () => {
  test.each<[Partial<WorkerProps>, string, string]>([
    [{ env: { URL: '$(HOTS)', HOST: 'a' } }, 'mailer', 'use $(HOST), '],
    [{ args: ['$(HOTS)'], envFrom: [EnvFrom.configMap('a', { prefix: 'A_' })] }, 'mailer', ''],
    [{ env: { HOTS: '$(HOTS):a' } }, 'mailer', ''],
    [{ env: { HOTS: 'a' }, sidecars: [{ name: 'proxy', image: 'proxy:1', command: ['$(HOTS)'] }] }, 'proxy', ''],
  ])('that nothing defines causes a warning: %j', (props, container, nearest) => {
    objectsOf(aWorker(aLenientChart(), props));

    expect(warn).toHaveBeenCalledWith(printed(`[shop/mailer] the container '${container}' refers to $(HOTS), but has no such variable `
      + `(those of the image don't count): ${nearest}define it, or write $$(HOTS) for the text itself`, 'undefined-variable'));
  });

  test('causes no warning if it is likely a command of a shell', () => {
    objectsOf(aWorker(aLenientChart(), { args: ['$(db_host) $(hostname) $(date +%F) $((N + 1)) $$(A) $(KUBERNETES_SERVICE_HOST)'] }));

    expect(warn.mock.calls).toEqual([[expect.stringContaining('refers to $(db_host)')]]);
  });

  test('can be defined by a later connection, a patch or envFrom', () => {
    const chart = aLenientChart();
    const worker = aWorker(chart, { args: ['$(PGHOST) $(PATCHED) $(A_B)'], envFrom: [EnvFrom.configMap('a', { prefix: 'A_' })] });
    worker.connectTo(aDatabase(chart), { env: { PGHOST: 'host' } });
    Patch.of(worker.deployment).merge({ spec: { template: { spec: { containers: [{ name: 'mailer', env: [{ name: 'PATCHED', value: 'a' }] }] } } } });

    expect(() => objectsOf(chart)).not.toThrow();
  });
});
