import { KubeObject, componentOf, forTerminal, isOfMembers, podTemplateOf } from '../../../analysis/objects';
import { AddedContainer, addedContainer } from './added-containers';
import type { Solution } from './diagnosis';

/** Bytes. */
export const MEBIBYTE = 1024 ** 2;
/** The components whose pods run a user's image. */
const APPS = ['web', 'worker', 'job', 'stateful'];
/** The paths of `resources` for the other workloads of a database or broker. */
const RESOURCES = new Map([
  ['controller', 'controllerResources'],
  ['credentials', 'credentialsResources'],
  ['pooler', 'pooler.resources'],
  ['backup', 'backup.resources'],
  ['drill', 'backup.drill.resources'],
]);
/** The props of `security` that a sidecar or init container has itself. */
const OWN_SECURITY = /^security\.(?=asBuilt|user|capabilities|writableRoot)/;
const OF_CONTAINER = /^(image$|command|args|files|env|variables|volumes|resources|asBuilt|user|capabilities|writableRoot)/;

/** A container of a workload, or its pod as a whole. */
export interface Place {
  readonly workload: KubeObject;
  readonly container?: any;
}

/** Returns a string as TypeScript. */
export function literal(text: string): string {
  return `'${forTerminal(text.replace(/['\\]/g, '\\$&'))}'`;
}

/** Returns a number of bytes as TypeScript. */
export function sizeCode(bytes: number): string {
  const mebibytes = Math.max(1, Math.floor(bytes / MEBIBYTE));
  return mebibytes % 1024 === 0 ? `Size.gibibytes(${mebibytes / 1024})` : `Size.mebibytes(${mebibytes})`;
}

/** Returns the likely name of a construct's variable. */
export function variableFor(name: string): string {
  return name.replace(/\W+(\w?)/g, (_, letter: string) => letter.toUpperCase());
}

/** Whether a workload of this library runs a user's image. */
export function isApp(workload: KubeObject): boolean {
  return APPS.includes(componentOf(workload)!);
}

/** Whether a container runs a user's program, whose log and probes the props can explain. */
export function isOfUser({ workload, container }: Place): boolean {
  return isApp(workload) && addedContainer(container) === undefined;
}

/** Whether a container is the one that the construct's own props describe. That of a `Migration` can be an init container. */
export function isMain({ workload, container }: Place): boolean {
  const { metadata, spec } = podTemplateOf(workload)!;
  const main = metadata?.annotations?.['kubectl.kubernetes.io/default-container'] ?? spec.containers[0].name;
  return container === undefined || container.name === main;
}

/** Returns the solution that sets a prop, at any depth, to a TypeScript expression. */
export function propSolution(prop: string, value: string, advice: string): Solution {
  const [first, ...inner] = prop.split('.');
  return { prop, code: `${first}: ${inner.reduceRight((code, key) => `{ ${key}: ${code} }`, value)}`, advice };
}

/** Like `propSolution` for a prop of an app's main container, which it translates to the place. If there is no such prop, the advice remains. */
export function setProp(place: Place, prop: string, value: string, advice: string): Solution {
  const { workload, container } = place;
  const added = addedContainer(container);
  if (added !== undefined && OF_CONTAINER.test(prop.replace(OWN_SECURITY, ''))) {
    return propOfAdded(added, prop, value, advice);
  }
  if (!isApp(workload)) {
    const own = isMain(place) ? propOfCluster(workload, prop) : undefined;
    return own === undefined ? { advice } : propSolution(own, value, advice);
  }
  const inner = propSolution(prop.replace(OWN_SECURITY, ''), value, advice);
  if (isMain(place) || !OF_CONTAINER.test(inner.prop!)) {
    return propSolution(prop, value, advice);
  }
  const list = container.restartPolicy === 'Always' ? 'sidecars' : 'init';
  return { prop: `${list}.${inner.prop}`, code: `${list}: [{ name: ${literal(container.name)}, ${inner.code} }]`, advice };
}

/** Like `setProp`, for a change that has no code to paste. */
export function adviseProp(place: Place, prop: string, advice: string): Solution {
  return { prop: setProp(place, prop, '', advice).prop, advice };
}

/** Returns the solution that declares the port on which a container listens. */
export function setPort(place: Place, port: number, advice: string): Solution {
  const isWeb = isMain(place) && componentOf(place.workload) === 'web';
  return isWeb ? setProp(place, 'port', String(port), advice) : { prop: 'ports', advice };
}

/** Marks solutions as inferred. */
export function guesses(solutions: Solution[]): Solution[] {
  return solutions.map((solution) => ({ ...solution, isGuess: true }));
}

/** Returns the solution that runs an image as it was built. */
export function asBuilt(place: Place, reason: string): Solution {
  return setProp(place, 'security.asBuilt', literal(reason), 'run the image with its own user and a writable root file system');
}

/** Apart from its resources, only the image of such a container can be at fault. */
function propOfAdded({ imageProp, kind }: AddedContainer, prop: string, value: string, advice: string): Solution {
  if (!prop.startsWith('resources')) {
    const source = `check that ${imageProp} of PatternDefaults points to a copy of its image that the nodes can pull`;
    return { prop: imageProp, advice: `the library adds this container: ${source}` };
  }
  return kind === undefined ? propSolution(prop, value, advice)
    : propSolution(prop.replace('resources', `resources.${kind}`), value, `${advice}, in PatternDefaults`);
}

function propOfCluster(workload: KubeObject, prop: string): string | undefined {
  const resources = isOfMembers(workload) ? 'resources' : RESOURCES.get(componentOf(workload)!);
  return resources !== undefined && /^(resources|imagePull|scheduling)/.test(prop) ? prop.replace(/^resources/, resources) : undefined;
}
