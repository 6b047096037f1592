import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { OperatorPods, ServerPods, podSettings } from '../operators';
import { Check, Labels } from '../../core';
import type { Parameters } from '../../engines';
import { HostSpread, ResolvedResources } from '../../pod';
import { ROLLING, disruptionsOf, emitDisruptionBudget, withinQuota } from '../../workload';
import { CNPG, PORT, SCRATCH } from './cloudnative-pg';
import { CloudNativePgPooler, OPERATOR_POOLER_PARAMETERS, PGBOUNCER_USER, RECONNECT, resolvePoolerSettings, sessionReset } from '../pooler';
import { Settings, labelsFor } from './settings';

export interface Pooler {
  /** The operator creates a Service of the same name. */
  readonly resource: ApiObject;
  readonly pods: OperatorPods;
}

const METRICS = { name: 'metrics', port: 9127 };

/** Creates the `Pooler` with its NetworkPolicy, PodDisruptionBudget and PodMonitor. */
export function emitPooler(scope: Construct, settings: Settings, given: CloudNativePgPooler, primary: ServerPods): Pooler {
  const { replicas, poolMode, image, resources, parameters: declared } = resolvePoolerSettings(scope, given, checkParameters, SCRATCH);
  const parameters = { ...RECONNECT, ...sessionReset(poolMode, declared), ...settings.server.tls && { client_tls_sslmode: 'require' }, ...declared };
  const name = `${settings.name}-pooler-rw`;
  const labels = labelsFor(scope, settings, 'pooler', { 'cnpg.io/poolerName': name });
  const pods = new OperatorPods(scope, 'Pooler', name, labels);
  pods.allowTo(primary, [PORT]);
  settings.props.metrics?._emitFor(pods, { name, labels, ports: [METRICS], networkPolicy: pods.networkPolicy }, []);
  const disruptions = disruptionsOf(scope, replicas, undefined);
  if (disruptions !== undefined) {
    emitDisruptionBudget(pods, name, labels, disruptions);
  }
  CNPG.reserve(scope, { 'core/Service': [name], 'core/ServiceAccount': [name], 'apps/Deployment': [name], 'core/Secret': [`${settings.name}-pooler`] });
  const template = templateOf(pods, settings, labels, { image, resources });
  const { maxSurge, maxUnavailable } = withinQuota(pods, ROLLING, replicas);
  const deploymentStrategy = maxSurge === 0 ? { type: 'RollingUpdate', rollingUpdate: { maxSurge, maxUnavailable } } : undefined;
  const spec = {
    cluster: { name: settings.name }, type: 'rw', instances: settings.isHibernated ? 0 : replicas,
    pgbouncer: { poolMode, parameters }, template, deploymentStrategy,
  };
  return { pods, resource: CNPG.emit(pods, 'Resource', 'Pooler', { name, labels, spec }) };
}

/** Only warns, because the operator's webhook has its own list of names. */
function checkParameters(check: Check, parameters: Parameters): void {
  OPERATOR_POOLER_PARAMETERS.check(check, parameters, { unknown: 'pooler-invalid-parameter', invalid: 'pooler-invalid-parameter' });
}

function templateOf(scope: Construct, settings: Settings, labels: Labels, options: { image: string; resources: ResolvedResources }): object {
  const { metadata, container, spec } = podSettings(scope, {
    labels, user: PGBOUNCER_USER, hostSpread: HostSpread.PREFERRED, spreadPerRevision: true,
    annotations: settings.metadata.podAnnotations,
    options: { scheduling: { ...settings.scheduling, hostSpread: undefined }, pull: settings.imagePull },
  }, { name: 'pgbouncer', ...options });
  // a ResourceQuota rejects the pod unless the operator's init container has resources too
  const initContainers = [{ name: 'bootstrap-controller', resources: container.resources }];
  // the operator replaces the security context
  return { metadata, spec: { ...spec, securityContext: undefined, containers: [container], initContainers } };
}
