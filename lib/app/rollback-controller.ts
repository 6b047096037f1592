import { Size } from 'cdk8s';
import { Construct } from 'constructs';
import { entryPoints } from '../pod/config';
import { Labels } from '../core';
import { ContainerKind, resolveResources } from '../pod';
import { ToolPod, controllerWorkload, memberNames } from '../workload';
import type { StatefulAppProps } from './stateful-app-props';

const CONTAINER: ContainerKind = { kind: 'tools', cpu: '10m', cpuLimit: '500m', memory: Size.mebibytes(64) };

/** The Deployment `<name>-rollback`, which deletes the pod of a failed rollout when another version is applied. */
export class RollbackController extends Construct {
  public constructor(scope: Construct, id: string, name: string, { members, metadata, imagePull: pull, scheduling }: StatefulAppProps) {
    super(scope, id);
    const permissions = [
      { apiGroup: 'apps', resource: 'statefulsets', verbs: ['get'], names: [name] },
      { apiGroup: '', resource: 'pods', verbs: ['get', 'delete'], names: memberNames(name, members) },
    ];
    const labels = new Labels(this, { instance: name, component: 'controller', partOf: metadata?.partOf, extra: metadata?.labels });
    const files = entryPoints('rollback', 'stuck_pods');
    const tool = new ToolPod(this, { name: `${name}-rollback`, labels, files, product: 'stateful', process: 'rollback' });
    const container = { ...tool.container('stuck_pods.py', name), resources: resolveResources(this, undefined, CONTAINER) };
    controllerWorkload(this, { tool, container, permissions, pod: { pull, scheduling } });
  }
}
