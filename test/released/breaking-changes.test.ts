import { breakingChanges } from './breaking-changes';
import { readRecording } from './release';

const RELEASED = JSON.stringify(readRecording('rendered')['test/released/samples.ts'].manifests['everything.k8s.yaml']);

/** The breaking changes after a replacement in the JSON of a manifest. */
function changesAfter(pattern: RegExp, replacement: string): string[] {
  expect(RELEASED).toMatch(pattern);
  return breakingChanges(JSON.parse(RELEASED), JSON.parse(RELEASED.replace(new RegExp(pattern, 'g'), replacement)));
}

describe('comparison with a release', () => {
  test.each<[string, RegExp, string, string]>([
    ['a renamed Service', /orders-replicas/, 'orders-read', 'Service orders-replicas is missing'],
    ['another selector', /component":"database"/, 'component":"db"', 'StatefulSet orders: spec.selector is immutable'],
    ['another claim template', /"50Gi"/, '"51Gi"', 'StatefulSet orders: spec.volumeClaimTemplates is immutable'],
    ['another path of a volume', /\/var\/lib\/queue/, '/data', 'StatefulSet queue: volume at /var/lib/queue is missing'],
    ['a renamed key of a generated Secret', /rewind-password/, 'rewind', 'Secret orders-system: rewind-password is missing'],
    ['another key of a user\'s Secret', /"key":"username"/, '"key":"user"', 'Secret mail: user is required'],
    ['a moved binding', /\/bindings\/orders/, '/bindings/db', 'container api: file /bindings/orders/password is missing'],
    ['another value in a binding', /"port":"5432"/, '"port":"6432"', 'file /bindings/orders/port was "5432", and is "6432"'],
    ['another content of a file', /level = info/, 'level = debug', 'container mailer: file /etc/shared.ini was'],
    ['another probe', /\/readyz/, '/', 'container api: readinessProbe: httpGet: path was "/readyz"'],
    ['another grace period', /Seconds":35/, 'Seconds":30', 'Deployment api: terminationGracePeriodSeconds was 35'],
    ['a closed connection', /203\.0\.113\.0\/24/, '203.0.113.0/25', 'to {"ipBlock":{"cidr":"203.0.113.0/24"}} is missing'],
    ['a migration that would run again', /"migrate-[0-9a-f]{10}"/, '"migrate-0123456789"', 'Job migrate: name was'],
  ])('finds %s', (_, pattern, replacement, change) => {
    expect(changesAfter(pattern, replacement)).toContainEqual(expect.stringContaining(change));
  });

  test.each<[string, RegExp, string]>([
    ['a renamed ConfigMap', /"api-binding-orders"/, '"api-binding-orders-0123456789"'],
    ['an additional file in a binding', /"port":"5432"/, '"port":"5432","sslmode":"prefer"'],
    ['an additional DNS resolver', /"coredns",/, '"coredns","unbound",'],
  ])('accepts %s', (_, pattern, replacement) => {
    expect(changesAfter(pattern, replacement)).toEqual([]);
  });
});
