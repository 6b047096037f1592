import { Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { CloudNativePgDatabase, Peer, ReplicatedDatabase } from '../../../lib';
import { aDatabase } from '../../given';
import { anOperatorDatabase, postgresqlWith } from '../../replicated/cloudnative-pg/given';
import { KubeObject, NAMESPACE, get, waitFor } from '../helpers/cluster';
import { settled } from '../helpers/engine';
import { LOAD_LABELS } from '../helpers/load';
import { newApp } from '../helpers/new-app';
import { HEALTHY_SECONDS, healthyPrimary } from '../operators/cloudnative-pg';

/** One of the two databases that are compared. */
export interface Contender {
  readonly title: string;
  /** The Service for writes. */
  readonly service: string;
  /** The Secret of the owner. */
  readonly account: string;
  readonly container: string;
  /** Selects all its pods. That of CloudNativePG's operator isn't counted. */
  readonly selector: string;
  manifests(): string;
  /** Waits until any member could take over, and returns the primary. */
  healthyPrimary(): Promise<KubeObject>;
}

const PROPS = { engine: postgresqlWith({}), members: 3 };

function synth(create: (scope: Construct) => ReplicatedDatabase | CloudNativePgDatabase): string {
  const app = newApp();
  create(new Chart(app, 'comparison', { namespace: NAMESPACE })).networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [5432]);
  return app.synthYaml();
}

export const OURS: Contender = {
  title: 'ReplicatedDatabase',
  service: 'orders-primary',
  account: 'orders-db-orders',
  container: 'postgresql',
  selector: 'app.kubernetes.io/instance=orders',
  manifests: () => synth((scope) => aDatabase(scope, PROPS)),
  healthyPrimary: () => waitFor('two synchronous standbys', HEALTHY_SECONDS, async () => {
    const { primary } = await settled();
    const { leader, sync_standby: standbys = '' } = (await get('configmap/orders-sync')).metadata.annotations!;
    return leader === primary.metadata.name && standbys.split(',').length === 2 && primary;
  }),
};

export const THEIRS: Contender = {
  title: 'CloudNativePG',
  service: 'sales-rw',
  account: 'sales-app',
  container: 'postgres',
  selector: 'cnpg.io/cluster=sales',
  manifests: () => synth((scope) => anOperatorDatabase(scope, PROPS, 'sales')),
  healthyPrimary: () => healthyPrimary('sales'),
};
