// The library adds containers to an app's pod. They are in neither `sidecars` nor `init`, so other props change them.
import { KubeObject, containersOf } from '../../../analysis/objects';

/** A container that the library has added. */
export interface AddedContainer {
  /** The prop of `PatternDefaults` that replaces its image. */
  readonly imageProp: string;
  /** Its kind in `resources` of `PatternDefaults`. Without one, it has the resources of the app. */
  readonly kind?: string;
}

/** By the name and the command. A user's container may have the same name. */
const ADDED: [pattern: RegExp, added: AddedContainer][] = [
  [/^proxy-\S+ sh -c [^]*\nexec haproxy /, { imageProp: 'registryMirrors', kind: 'helpers' }],
  [/^install-restic cp /, { imageProp: 'registryMirrors' }],
  [/^((prepare|check-restored)-claims|await-files) python3 /, { imageProp: 'toolsImage' }],
  [/^\S+ python3 \/etc\/(volume-usage|migration)\//, { imageProp: 'toolsImage', kind: 'tools' }],
];

/** Returns the props of a container, if the library has added it. */
export function addedContainer({ name, command = [] }: any = {}): AddedContainer | undefined {
  const text = [name, ...command].join(' ');
  return ADDED.find(([pattern]) => pattern.test(text))?.[1];
}

/** Returns the user's containers that run beside one, and so may listen on localhost. */
export function neighboursOf({ spec }: KubeObject, container: any): any[] {
  return containersOf(spec).filter((one) => one !== container && addedContainer(one) === undefined
    && (one.restartPolicy === 'Always' || spec.containers.includes(one)));
}
