import type { Check, StructName } from '../../core';

/**
 * Options of all StorageClass presets.
 *
 * A class with changed options has to be recreated. Argo CD and Flux do that by themselves. With kubectl, run
 * `kubectl apply --force -l cdk8s-patterns/replaceable -f dist/` before the apply.
 */
export interface StorageClassOptions {
  /**
   * The name of the StorageClass. It is cluster-wide, and part of every claim: Kubernetes rejects another name for claims and databases that exist.
   *
   * @default - derived from the type of the disks, such as `ebs-gp3`
   */
  readonly name?: string;

  /**
   * Whether a volume outlives its claim (`reclaimPolicy`). A change affects only new volumes: use `kubectl patch pv` for existing ones.
   *
   * @default true
   */
  readonly retain?: boolean;

  /**
   * More parameters of the driver, by the driver's names. A change affects only new volumes.
   *
   * @default - none
   */
  readonly parameters?: { [key: string]: string };
}

/** A StorageClass in the terms of one driver. */
export interface Preset<T extends StorageClassOptions> {
  readonly driver: string;
  /** An equivalent driver, for clusters that lack `driver`. */
  readonly alternative?: string;
  readonly struct: StructName;
  /** The parameters that the driver supports. A `*` at the end matches any suffix. */
  readonly supported: string[];
  /** The parameters that options set, each with the name of its option. */
  readonly setByOptions: { readonly [parameter: string]: string };
  /** Deprecated names of parameters, each with the name that the driver supports. */
  readonly aliases?: { readonly [parameter: string]: string };
  readonly options: T;
  /**
   * The name of the class, where none was given. It doesn't depend on parameters that may change: claims and the claim templates of StatefulSets
   * have the name, and Kubernetes rejects another one there. The class itself can be deleted and created again without an effect on them.
   */
  readonly name: (options: T) => string;
  /** Checks the options, and translates them for the driver. */
  readonly resolve: (check: Check, options: T) => PresetSettings;
}

/** The fields that a preset derives from its options. */
export interface PresetSettings {
  readonly parameters: { [key: string]: string };
  readonly zones?: string[];
  readonly zoneKey?: string;
}

/** A StorageClass with all defaults applied. */
export interface ResolvedClass extends PresetSettings {
  readonly name: string;
  readonly driver: string;
  readonly reclaimPolicy: string;
}

export function resolvePreset<T extends StorageClassOptions>(check: Check, preset: Preset<T>): ResolvedClass {
  const { driver, supported, setByOptions } = preset;
  const options = check.props('storage class', preset.options, preset.struct);
  const { name, parameters = {}, retain = true } = options;
  const settings = preset.resolve(check, options);
  check.map('storage class: parameters', parameters);
  checkAliases(check, preset, parameters);
  for (const [key, value] of Object.entries(parameters)) {
    const what = `storage class: the parameter '${key}'`;
    check.that(supported.some((name) => name.endsWith('*') ? key.startsWith(name.slice(0, -1)) : name === key), `storage class: ${driver} doesn't support the parameter '${key}': use one of ${supported.join(', ')}`);
    check.that(setByOptions[key] === undefined, `${what} is set by an option of the preset: use ${setByOptions[key]}`);
    check.that(settings.parameters[key] === undefined, `${what} is set by the preset to '${settings.parameters[key]}': leave it out`);
    check.string(what, value);
  }
  check.boolean('storage class: retain', retain);
  return { ...settings, driver, name: name ?? preset.name(options), parameters: { ...settings.parameters, ...parameters }, reclaimPolicy: retain ? 'Retain' : 'Delete' };
}

function checkAliases(check: Check, { driver, aliases = {} }: Preset<any>, given: { [key: string]: string }): void {
  check.each(Object.entries(aliases), ([alias, key]) => check.that(!(alias in given),
    `storage class: ${driver} rejects the parameter '${alias}': write '${key}'`));
}

/** Sorts parameters by name, so that their order doesn't change the manifest. */
export function sortParameters(parameters: { [key: string]: string }): { [key: string]: string } {
  return Object.fromEntries(Object.entries(parameters).sort(([a], [b]) => a < b ? -1 : 1));
}
