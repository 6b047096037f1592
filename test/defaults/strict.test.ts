import { readFileSync } from 'fs';
import { join } from 'path';
import { App, JsonPatch, Testing } from 'cdk8s';
import { PatternApp, PatternDefaults, Stage } from '../../lib';
import { WARNING_IDS } from '../../lib/core';
import { aChart, aLenientChart, aDatabase, aWebApp, aWorker, objectsOf, printed, warningsOf } from '../given';

const REASON = 'intended';

/** Warnings of a constructor, of a validation and of the rendering, in two charts. */
function withWarnings(app: App) {
  const [shop, blog] = [aChart('shop', app), aChart('blog', app)];
  const worker = aWorker(shop, { replicas: 0, env: { URL: '$(HOST)' } });
  const site = aWebApp(blog, {}, 'site');
  site.deployment.addJsonPatch(JsonPatch.replace('/spec/replicas', 2));
  return { shop, blog, worker, site };
}

/** The path and the id of each warning in the error of a synthesis. */
function errorsOf(synth: () => unknown): string[] {
  try {
    synth();
    return [];
  } catch (error) {
    return [...String(error).matchAll(/\[(\S*)\] .*acknowledge\('(.*)', reason/g)].map(([, path, id]) => `${path} ${id}`);
  }
}

describe.each([['App', App], ['PatternApp', PatternApp]])('strict in a %s', (_, Kind) => {
  const anApp = () => new Kind({ outdir: Testing.app().outdir });
  const ALL = ['shop/mailer zero-replicas', 'shop/mailer undefined-variable', 'blog/site/Workload/Resource patch-without-effect'];

  test.each<[string, (app: App) => unknown]>([
    ['synth', (app) => app.synth()], ['synthYaml', (app) => app.synthYaml()], ['toJson', (app) => app.charts[0].toJson()],
  ])('fails %s with all warnings, each time', (__, synth) => {
    const app = anApp();
    withWarnings(app);

    expect(errorsOf(() => synth(app))).toEqual(expect.arrayContaining(ALL));
    expect(errorsOf(() => synth(app))).toEqual(expect.arrayContaining(ALL));
  });

  test('applies to its scope, can be set last, and can be turned off inside', () => {
    const app = anApp();
    const { shop, worker } = withWarnings(app);
    aDatabase(shop, { members: 1 });
    PatternDefaults.of(app).set({ strict: false });
    PatternDefaults.of(shop).set({ strict: true });
    PatternDefaults.of(worker).set({ strict: false });

    const lines = warningsOf(() => expect(errorsOf(() => app.synth())).toEqual(['shop/orders single-member']));
    expect(lines.sort().join()).toMatch(/patch-without-effect.*zero-replicas/);
  });

  test('changes nothing in the manifests', () => {
    const [plain, strict] = [anApp(), anApp()];
    PatternDefaults.of(plain).set({ strict: false });
    [plain, strict].map((app) => aChart('shop', app)).forEach((chart) => aWebApp(chart).connectTo(aDatabase(chart)));

    expect(strict.synthYaml()).toBe(plain.synthYaml());
  });

  test('fails for a patch that is added after the first synthesis', () => {
    const app = anApp();
    const { deployment } = aWebApp(aChart('shop', app));
    app.synth();
    deployment.addJsonPatch(JsonPatch.add('/spec/revisionHistoryLimit', deployment.toJson().spec.revisionHistoryLimit));

    expect(errorsOf(() => app.synth())).not.toEqual([]);
  });
});

describe('an acknowledgement', () => {
  test.each([true, false])('accepts the warnings with its id in its scope, with strict: %s', (strict) => {
    const app = new App();
    PatternDefaults.of(app).set({ strict });
    PatternDefaults.of(app).acknowledge('undefined-variable', REASON);
    const { worker, site } = withWarnings(app);
    PatternDefaults.of(worker).acknowledge('zero-replicas', REASON);
    ['patch-without-effect', 'patch-bypasses-prop'].forEach((id) => PatternDefaults.of(site).acknowledge(id, REASON));

    expect(warningsOf(() => app.synthYaml())).toEqual([]);
  });

  test('leaves the same warning of another construct', () => {
    const chart = aLenientChart();
    PatternDefaults.of(aWorker(chart, { replicas: 0 }, 'a')).acknowledge('zero-replicas', REASON);
    aWorker(chart, { replicas: 0 }, 'b');

    expect(warningsOf(() => objectsOf(chart))).toEqual([
      printed('[shop/b] it has no pods (replicas: 0), so it does no work until it is scaled up', 'zero-replicas'),
    ]);
  });

  test('that matches nothing is a warning, and an error with strict', () => {
    const worker = aWorker(aLenientChart());
    PatternDefaults.of(worker).acknowledge('zero-replicas', REASON);
    const message = 'acknowledge: no construct in this scope has the warning \'zero-replicas\': '
      + 'remove the call, or move it to the construct that the warning names';

    expect(warningsOf(() => objectsOf(worker))).toEqual([`warning: [shop/mailer] ${message}`]);
    PatternDefaults.of(worker).set({ strict: true });
    expect(() => objectsOf(worker)).toThrow(`[shop/mailer] ${message}`);
  });

  test.each(Object.values(Stage))('for production can stand in the shared code of %s', (stage) => {
    const chart = aChart();
    PatternDefaults.of(chart).set({ stage, strict: true });
    PatternDefaults.of(aWorker(chart, { replicas: 1 })).acknowledge('single-pod', REASON);

    expect(warningsOf(() => objectsOf(chart))).toEqual([]);
  });

  test.each<[any, any, string]>([
    ['zero-replica', REASON, 'id must be the id of a warning, got \'zero-replica\': did you mean \'zero-replicas\'?'],
    ['*', REASON, 'id must be the id of a warning, got \'*\': remove the call, or copy the id from the end of a warning'],
    ['single-member', ' ', 'reason must be a string that isn\'t empty, got \' \': say why it is acceptable'],
    ['single-member', undefined, 'reason must be a string that isn\'t empty, got undefined: say why it is acceptable'],
    ['single-pod', REASON, '\'single-pod\' is already acknowledged for this scope: remove one call'],
  ])('of %j with the reason %j is rejected', (id, reason, error) => {
    const defaults = PatternDefaults.of(aChart());
    defaults.acknowledge('single-pod', REASON);

    expect(() => defaults.acknowledge(id, reason)).toThrow(new Error(`[shop] acknowledge: ${error}`));
  });
});

test('the docs list exactly the ids of warnings', () => {
  const page = readFileSync(join(__dirname, '../../docs/reference/warnings.md'), 'utf8');
  const rows = page.slice(page.indexOf('## Warning ids')).match(/^\| `[^|]*/gm)!;

  expect(rows.join().match(/(?<=`)[a-z][\w-]+(?=`)/g)!.sort()).toEqual([...WARNING_IDS]);
});
