import { KubeObject, podTemplateOf } from '../objects';

/** The variables and the /etc/passwd that each pod gets. Stored Jobs of 0.6.0 can lack them. */
const VARIABLES = new Map([['HOME', '/tmp'], ['TMP', '/dev/shm'], ['TMPDIR', '/tmp']]);
const PASSWD = /^(cdk8s-patterns\/)?passwd(-\d+)?$/;
/** The images of the library's containers in stored Jobs. */
const TOOLS_IMAGE = /^docker\.io\/library\/python:3\.13\.(9-alpine3\.22|18-alpine3\.24)$/;

const podOf = (job: KubeObject): any => podTemplateOf(job)?.spec ?? {};
const isDefault = ({ name, value }: any): boolean => VARIABLES.has(name) && VARIABLES.get(name) === value;
const withoutPasswd = (list: any[] = []): any[] => list.filter(({ name }) => !PASSWD.test(name));
const isTool = ({ name, image }: any, job: KubeObject): boolean =>
  TOOLS_IMAGE.test(image) && name !== job.metadata.labels?.['app.kubernetes.io/instance'];

/** Returns the spec of a Job's pod, with its construct and its annotations, and without its runtime defaults. */
export function podWithoutDefaults(job: KubeObject): any {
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
