import { readFileSync } from 'fs';
import { join } from 'path';
import { App } from 'cdk8s';
import { Blog } from '../../apps/blog/blog';
import { brokenReferences } from '../../lib/replicated/references';
import { objectOf, objectsOf, withTestData } from '../given';
import { KUBERNETES_MINORS, schemaErrors } from '../schemas/kubernetes-schema';

const FOLDER = join(__dirname, '..', '..', 'apps', 'blog', 'server');
const aBlog = () => new Blog(withTestData(new App()), 'blog');

describe('manifests of the blog example', () => {
  test('mount the database binding in the web app', () => {
    const { containers: [web], volumes } = objectOf(aBlog(), 'Deployment', 'web').spec.template.spec;
    expect(web.volumeMounts).toContainEqual(expect.objectContaining({ mountPath: '/bindings/blog' }));
    expect(JSON.stringify(volumes)).toContain('posts-db-blog');
  });

  test('allow the web app to connect to the database', () => {
    const { ingress } = objectOf(aBlog(), 'NetworkPolicy', 'posts').spec;
    expect(ingress).toContainEqual(expect.objectContaining({
      ports: [{ port: 3306, protocol: 'TCP' }], from: [{ podSelector: { matchLabels: expect.objectContaining({ 'app.kubernetes.io/instance': 'web' }) } }],
    }));
  });

  test('refer only to existing objects', () => {
    expect(brokenReferences(objectsOf(aBlog()))).toEqual([]);
  });

  test.each(KUBERNETES_MINORS)('are valid for the schema of Kubernetes %s', (minor) => {
    expect(objectsOf(aBlog()).flatMap((object) => schemaErrors(object, minor))).toEqual([]);
  });

  test('have a lock file with the version of package.json', () => {
    const [wanted, locked] = ['package.json', 'package-lock.json'].map((file) => JSON.parse(readFileSync(join(FOLDER, file), 'utf8')));
    expect(locked.packages['node_modules/mysql2'].version).toBe(wanted.dependencies.mysql2);
  });
});
