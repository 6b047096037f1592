import { join } from 'path';
import { Size } from 'cdk8s';
import { Construct } from 'constructs';
import { SharedPrograms, script } from '../pod/config';
import { Labels } from '../core';
import { ContainerKind, resolveResources } from '../pod';
import { PYTHON, commonPrograms, controllerWorkload, memberNames } from '../workload';
import type { StatefulAppProps } from './stateful-app-props';

const MOUNT_PATH = '/etc/rollback';
const PROGRAM = 'stuck_pods.py';
const CONTAINER: ContainerKind = { kind: 'tools', cpu: '10m', cpuLimit: '500m', memory: Size.mebibytes(64) };

/** The Deployment `<name>-rollback`, which deletes the pod of a failed rollout when another version is applied. */
export class RollbackController extends Construct {
  public constructor(scope: Construct, id: string, name: string, { members, metadata, imagePull: pull, scheduling }: StatefulAppProps) {
    super(scope, id);
    const permissions = [
      { apiGroup: 'apps', resource: 'statefulsets', verbs: ['get'], names: [name] },
      { apiGroup: '', resource: 'pods', verbs: ['get', 'delete'], names: memberNames(name, members) },
    ];
    const { pod } = controllerWorkload(this, {
      name: `${name}-rollback`,
      labels: new Labels(this, { instance: name, component: 'controller', partOf: metadata?.partOf, extra: metadata?.labels }),
      user: PYTHON.user,
      pod: { pull, scheduling },
      permissions,
      container: {
        name: 'rollback',
        image: PYTHON.image,
        command: [...PYTHON.interpreter, `${MOUNT_PATH}/${PROGRAM}`, name],
        resources: resolveResources(this, undefined, CONTAINER),
      },
    });
    const programs = { ...commonPrograms(), [PROGRAM]: script(join(__dirname, 'programs'), PROGRAM) };
    const sources = new SharedPrograms(this, 'stateful').sourcesFor('rollback', programs);
    pod.addVolume({ name: 'rollback', projected: { sources } }, { volume: 'rollback', path: MOUNT_PATH, readOnly: true });
  }
}
