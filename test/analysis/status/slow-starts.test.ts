import { Health, Peer } from '../../../lib';
import type { Diagnosis } from '../../../lib/cli/progress/diagnosis';
import { reportOf } from '../../../lib/cli/progress/text';
import { CRASH, ago, crashed, diagnosisOf, probed, running, toPostgres, unready } from './failing-app';

const APP = running();
const textOf = (diagnosis: Diagnosis): string => reportOf({
  constructs: [{ namespace: 'shop', name: 'app', kind: 'web', state: diagnosis.state, diagnoses: [diagnosis] }],
  notChecked: [],
} as any, 0).join('\n');

test.each([
  ['statuscode: 503', 'chown: changing ownership of \'/data\': Operation not permitted'],
  ['statuscode: 500', 'dial tcp 192.168.0.1:25: i/o timeout'],
  ['statuscode: 404', 'Deploying web application archive [/usr/local/tomcat/webapps/ROOT.war]'],
  ['connection refused', 'Uvicorn running on http://0.0.0.0:4200'],
  ['context deadline exceeded', 'Applying auth.0001_initial...'],
])('a first start with the result %s has its log, and no advice before its deadline', (result, log) => {
  const [early, late] = [290, 310].map((seconds) => probed(APP, result, log, seconds));

  expect(early).toMatchObject({ state: 'waiting', evidence: expect.arrayContaining([log]), solutions: [] });
  expect([late.state, late.solutions!.length > 0]).toEqual(['failed', true]);
});

test('a 404 on a default path is a failure without that wait', () => {
  expect(probed(running({ health: undefined }), 'statuscode: 404', '', 30))
    .toMatchObject({ state: 'failed', solutions: [{ prop: 'health' }] });
});

describe('the evidence includes', () => {
  test.each([100, 400])('after %d s of a failing probe, the commands for the log and the response', (seconds) => {
    const headers = { Host: 'shop.example.com', Authorization: 'hunter2' };
    const app = running({ health: Health.single('/up?a=1&b', { headers }) });
    const text = textOf(probed(app, 'statuscode: 503', 'started', seconds));

    expect(text).toContain('the whole log: kubectl -n shop logs app-0 -c app\n');
    expect(text).toMatch(/port-forward app-0 18080:8080 .*'Host: shop.example.com'/);
    expect(text).toContain('\'http://localhost:18080/up?a=1&b\'');
    expect(text).not.toContain('hunter2');
  });

  test('the command for the run that has crashed, if the next has begun', () => {
    const live = unready(APP, { ...CRASH, state: { running: { startedAt: ago(1) } } });

    expect(textOf(diagnosisOf(live))).toContain('logs app-0 -c app --previous');
  });

  test.each([
    ['urllib.error.URLError: <urlopen error timed out>', true],
    ['OSError: [Errno 101] Network is unreachable\na\nb\nc\nd\ne\nf', true],
    ['ZeroDivisionError: division by zero', false],
  ])('after %j, the egress of the pod: %s', (log, isShown) => {
    const live = running({}, (app, chart) =>
      [toPostgres()(app, chart), app.networkPolicy.allowTo(Peer.cidrs(['192.0.2.0/24']), [25])]);
    const text = textOf(crashed(live, log));

    expect(text).toContain('the whole log');
    expect(['pods of orders on port 5432', '192.0.2.0/24 on port 25'].map((rule) => text.includes(rule)))
      .toEqual([isShown, isShown]);
  });
});

test('the note of an app without probes names minReady', () => {
  expect(diagnosisOf(running({ health: Health.none('it has no endpoint') })).message).toContain('minReady');
});
