import { ApiObject, Size } from 'cdk8s';
import { Construct } from 'constructs';
import { Labels } from '../core';
import { ContainerKind, Metadata, PodOptions, resolveResources } from '../pod';
import { SharedPrograms } from '../pod/config';
import { ClaimExpansion, expansionPrograms } from './claim-expansion';
import { annotatesStatefulSet, controllerWorkload } from './controller-workload';
import { PYTHON, commonPrograms, controllerPrograms } from './generated-secrets';

export interface ExpansionControllerProps {
  readonly expansion: ClaimExpansion;
  readonly statefulSet: ApiObject;
  /** Whether all members have the same data. */
  readonly replicas: boolean;
  readonly pod: Pick<PodOptions, 'pull' | 'scheduling'>;
  readonly metadata?: Metadata;
  readonly isStopped?: boolean;
}

const MOUNT_PATH = '/etc/expansion';
const CONTAINER: ContainerKind = { kind: 'tools', cpu: '10m', cpuLimit: '500m', memory: Size.mebibytes(64) };

/** The Deployment `<name>-expansion`, which expands the claims of a StatefulSet that has no controller. */
export class ExpansionController extends Construct {
  public constructor(scope: Construct, id: string, props: ExpansionControllerProps) {
    super(scope, id);
    const { expansion, expansion: { target: { name } }, metadata: { partOf, labels: extra } = {} } = props;
    const labels = new Labels(this, { instance: name, component: 'expansion', partOf, extra });
    const permissions = [
      ...annotatesStatefulSet(name),
      { apiGroup: '', resource: 'events', verbs: ['create'] },
      ...expansion.permissions,
    ];
    const config = JSON.stringify(expansion.config(this, props.replicas));
    const { pod, networkPolicy } = controllerWorkload(this, {
      name: `${name}-expansion`,
      labels,
      user: PYTHON.user,
      isStopped: props.isStopped,
      awaits: { statefulSet: props.statefulSet, declaration: () => expansion.target.members },
      pod: props.pod,
      permissions,
      container: {
        name: 'expansion',
        image: PYTHON.image,
        command: [...PYTHON.interpreter, `${MOUNT_PATH}/expansion_controller.py`, name, config],
        resources: resolveResources(this, undefined, CONTAINER),
      },
    });
    const programs = { ...commonPrograms(), ...controllerPrograms(), ...expansionPrograms(true) };
    const sources = new SharedPrograms(this, 'volumes').sourcesFor('expansion', programs);
    const mount = { volume: 'programs', path: MOUNT_PATH, readOnly: true };
    pod.addVolume({ name: mount.volume, projected: { sources } }, mount);
    expansion.allowTraffic(labels, networkPolicy);
  }
}
