import { Size } from 'cdk8s';
import { Blog } from '../../../apps/blog/blog';
import { AppSecret, Database, DatabaseEngine, HostSpread, Peer, ReplicatedDatabaseProps, ServerTls, StorageClass } from '../../../lib';
import { transformManifests } from '../helpers/transform';
import { NAMESPACE } from '../helpers/cluster';
import type { AppOptions } from '../helpers/engine-under-test';
import { MYSQL_IMAGE, MYSQL_VERSION } from '../engines/images';
import { LOAD_LABELS } from '../helpers/load';
import { newApp } from '../helpers/new-app';

/** Options of the blog. */
export interface BlogOptions extends AppOptions, Pick<ReplicatedDatabaseProps, 'backup' | 'restoreFrom'> {
  /** Additional databases. */
  readonly databases?: Database[];
  readonly parameters?: Record<string, string>;
  readonly lowerCaseTableNames?: boolean;
  /** The Secret with the server certificates of the database. */
  readonly tls?: string;
}

/** The image of the blog, which has a MySQL client. */
export const BLOG_IMAGE = 'ghcr.io/cdk8s-patterns/blog:1.0.0';

/** The manifests of the blog, and of its database. */
export function synth(options: BlogOptions): string {
  const { members, memoryMi = 1024, storageClass, databases, parameters, lowerCaseTableNames, tls, backup, restoreFrom, change } = options;
  const certificates = tls === undefined ? undefined : ServerTls.fromSecret(AppSecret.existing(tls, ['tls.crt', 'tls.key', 'ca.crt']));
  const app = newApp();
  const { posts, web } = new Blog(app, 'blog', {
    namespace: NAMESPACE,
    members,
    databases,
    database: {
      engine: DatabaseEngine.mysql({ version: MYSQL_VERSION, image: MYSQL_IMAGE, parameters, lowerCaseTableNames, tls: certificates }),
      backup,
      restoreFrom,
    },
    memory: Size.mebibytes(memoryMi),
    storageClass: storageClass === undefined ? undefined : StorageClass.existing(storageClass),
    // a test cluster has fewer than five nodes
    hostSpread: HostSpread.PREFERRED,
  });
  posts.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [3306]);
  web.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [8080]);
  return transformManifests(app.synthYaml(), change);
}
