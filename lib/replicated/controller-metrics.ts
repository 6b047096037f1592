import { Duration } from 'cdk8s';
import type { Construct } from 'constructs';
import { BACKUP_METRICS } from '../backup';
import type { Labels } from '../core';
import { certificateSecretOf } from '../engines';
import { Files, optionalModules } from '../pod/config';
import { Alert, FIRST_COMMAND, StatelessWorkload, afterStart, fewerThan, runbook } from '../workload';
import type { Cluster } from './cluster';

const VOLUME = 'server-certificate';
const FILE = 'tls.crt';
/** cert-manager renews a certificate of 90 days when 30 remain. */
const EXPIRY = Duration.days(7);

const CONTROLLER_MISSING = afterStart({
  name: 'ControllerMissing',
  expr: fewerThan(1, 'up{selector,container="controller"}'),
  summary: 'the controller is down: members aren\'t repaired or updated, and failing backups aren\'t reported',
  ...runbook('no-controller', FIRST_COMMAND.kubectl('describe deployment {instance}-controller')),
});

/** What the controller of a cluster with `metrics` exports (controller_metrics.py), and the alerts on it. */
export class ControllerMetrics {
  public readonly ports = [BACKUP_METRICS];
  public readonly programs: Files = optionalModules('metrics/controller', 'controller_metrics');
  /** The key `controllerMetrics` of the controller's configuration. */
  public readonly config: object;

  /** The Secret with the servers' certificate, unless the engine has its own alert for it. */
  private readonly secretName?: string;

  public constructor(private readonly scope: Construct, private readonly cluster: Cluster) {
    const { spec, plain } = cluster;
    const hasOwnAlert = spec.metrics?.alerts?.some(({ name }) => name.endsWith('CertificateExpiring'));
    this.secretName = hasOwnAlert ? undefined : certificateSecretOf(scope, spec.files ?? {}, plain);
    this.config = { port: BACKUP_METRICS.port, certificate: this.secretName && `/${VOLUME}/${FILE}` };
  }

  /** Mounts the certificate without its key, and creates the PodMonitor and the alerts. */
  public emit(name: string, labels: Labels, { pod, networkPolicy }: StatelessWorkload, ofBackups: Alert[]): void {
    const { scope, secretName, ports, cluster: { metrics, isHibernated } } = this;
    const alerts = [...ofBackups, CONTROLLER_MISSING];
    if (secretName !== undefined) {
      const secret = { secretName, items: [{ key: FILE, path: FILE }], defaultMode: 0o440, optional: true };
      pod.addVolume({ name: VOLUME, secret }, { volume: VOLUME, path: `/${VOLUME}`, readOnly: true });
      alerts.push(certificateAlert(secretName));
    }
    metrics!._emitFor(scope, { name, labels, ports, networkPolicy, isHibernated }, alerts);
  }
}

function certificateAlert(secretName: string): Alert {
  const expiry = 'min by (namespace) (cdk8s_patterns_certificate_expiry_timestamp_seconds{selector})';
  return {
    name: 'ServerCertificateExpiring',
    expr: `${expiry} - time() < ${EXPIRY.toSeconds()}`,
    summary: 'the certificate expires within a week, after which clients that verify it fail: renew its Secret',
    ...runbook('expiring-certificate', FIRST_COMMAND.kubectl(`describe secret ${secretName}`)),
  };
}
