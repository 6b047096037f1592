import { isDeepStrictEqual } from 'util';
import { KubeObject, containersOf, podTemplateOf } from '../objects';

/** What an edition adds to the pod of a Job: variables with their values, and its /etc/passwd. */
const VARIABLES = new Map([['HOME', '/tmp'], ['TMP', '/dev/shm'], ['TMPDIR', '/tmp']]);
const PASSWD = /^(cdk8s-patterns\/)?passwd(-\d+)?$/;
/** The images of the library's containers in a Job, without an edition and with one. */
const TOOLS_IMAGE = /^docker\.io\/library\/python:3\.13\.(9-alpine3\.22|18-alpine3\.24)$/;

const podOf = (job: KubeObject): any => podTemplateOf(job)?.spec ?? {};
const isDefault = ({ name, value }: any): boolean => VARIABLES.has(name) && VARIABLES.get(name) === value;
const withoutPasswd = (list: any[] = []): any[] => list.filter(({ name }) => !PASSWD.test(name));
const isTool = ({ name, image }: any, job: KubeObject): boolean =>
  TOOLS_IMAGE.test(image) && name !== job.metadata.labels?.['app.kubernetes.io/instance'];

/** Whether the pods of two Jobs differ, but only by the defaults of an edition. */
export function differByEdition(one: KubeObject, other: KubeObject): boolean {
  return !isDeepStrictEqual(podOf(one), podOf(other))
    && isDeepStrictEqual(podWithoutEdition(one), podWithoutEdition(other));
}

/** Returns the props that give a Job the pod of its previous version again. */
export function propsToKeep(previous: KubeObject, job: KubeObject): string[] {
  const [before, after] = [previous, job].map((one) => {
    const containers = containersOf(podOf(one));
    const defaults = containers.flatMap(({ env = [] }) => env.filter(isDefault)).length;
    return { defaults, toolsImage: containers.find((container) => isTool(container, one))?.image };
  });
  return [
    ...before.defaults === after.defaults ? [] : [`runtimeDefaults: ${before.defaults > after.defaults}`],
    ...before.toolsImage === after.toolsImage ? [] : [`toolsImage: '${before.toolsImage}'`],
  ];
}

/** Returns the spec of a Job's pod, with its construct and its annotations, and without the defaults of an edition. */
export function podWithoutEdition(job: KubeObject): any {
  const [metadata, spec] = [podTemplateOf(job)?.metadata ?? {}, podOf(job)];
  const work = ({ env = [], volumeMounts, ...container }: any): object => ({
    ...container,
    image: isTool(container, job) || container.image,
    env: env.filter((variable: any) => !isDefault(variable)),
    volumeMounts: withoutPasswd(volumeMounts),
  });
  return {
    ...spec,
    construct: metadata.labels?.['app.kubernetes.io/instance'],
    annotations: Object.entries(metadata.annotations ?? {}).filter(([key]) => !PASSWD.test(key)),
    containers: spec.containers?.map(work),
    initContainers: spec.initContainers?.map(work),
    volumes: withoutPasswd(spec.volumes),
  };
}
