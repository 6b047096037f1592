import { ApiObject, Size } from 'cdk8s';
import { Construct } from 'constructs';
import { Labels } from '../core';
import { ContainerKind, Metadata, PodOptions, resolveResources } from '../pod';
import { entryPoints } from '../pod/config';
import { ClaimExpansion } from './claim-expansion';
import { controllerWorkload } from './controller-workload';
import { writesReports } from './reports';
import { ToolPod } from './tool-pod';

export interface ExpansionControllerProps {
  readonly expansion: ClaimExpansion;
  readonly statefulSet: ApiObject;
  /** Whether all members have the same data. */
  readonly replicas: boolean;
  readonly pod: Pick<PodOptions, 'pull' | 'scheduling'>;
  readonly metadata?: Metadata;
  readonly isStopped?: boolean;
}

const CONTAINER: ContainerKind = { kind: 'tools', cpu: '10m', cpuLimit: '500m', memory: Size.mebibytes(64) };

/** The Deployment `<name>-expansion`, which expands the claims of a StatefulSet that has no controller. */
export class ExpansionController extends Construct {
  public constructor(scope: Construct, id: string, props: ExpansionControllerProps) {
    super(scope, id);
    const { expansion, expansion: { target: { name } }, metadata: { partOf, labels: extra } = {} } = props;
    const labels = new Labels(this, { instance: name, component: 'expansion', partOf, extra });
    const permissions = [
      ...writesReports(name),
      { apiGroup: '', resource: 'events', verbs: ['create'] },
      ...expansion.permissions,
    ];
    const config = JSON.stringify(expansion.config(this, props.replicas));
    const files = entryPoints('expansion', 'expansion_controller');
    const tool = new ToolPod(this, { name: `${name}-expansion`, labels, files, product: 'volumes', process: 'expansion', volume: 'programs' });
    const { networkPolicy } = controllerWorkload(this, {
      tool,
      isStopped: props.isStopped,
      awaits: { statefulSet: props.statefulSet, declaration: () => expansion.target.members },
      pod: props.pod,
      permissions,
      container: { ...tool.container('expansion_controller.py', name, config), resources: resolveResources(this, undefined, CONTAINER) },
    });
    expansion.allowTraffic(labels, networkPolicy);
  }
}
