import { Size } from 'cdk8s';
import type { ClusterFacts, EngineSpec } from '..';
import { entryPoints, optionalModules } from '../../pod/config';
import { Check, quote } from '../../core';
import { Volume } from '../../pod';
import { CONFIG_PATH } from './config';
import { INTERPRETER, PostgresImage } from './image';
import { PostgresVersion, RELEASES } from './version';

/** A part of the engine's props. */
interface UpgradeProps {
  readonly version: PostgresVersion;
  readonly image?: PostgresImage;
  readonly upgradeFrom?: PostgresVersion;
  readonly upgradeFromImage?: PostgresImage;
  readonly logicalSlots?: unknown[];
}

/** The copy of the old programs (old_programs.py). */
const OLD_PROGRAMS = '/opt/upgrade-from';
/** A server takes about 100 MiB with its libraries. More wouldn't fit the default of `ephemeralStorage`. */
const OLD_PROGRAMS_SIZE = Size.mebibytes(160);

export function checkUpgrade(check: Check, props: UpgradeProps, { restoreFrom }: ClusterFacts): void {
  const { version, image, upgradeFrom, upgradeFromImage, logicalSlots } = props;
  if (upgradeFrom === undefined) {
    check.that(upgradeFromImage === undefined, 'upgradeFromImage has no effect without upgradeFrom: leave it out');
    return;
  }
  check.instance('upgradeFrom', upgradeFrom, PostgresVersion, 'PostgresVersion.of(), or one such as PostgresVersion.V17');
  check.that(RELEASES.accepts(upgradeFrom) && Number(upgradeFrom.major) < Number(version.major),
    `upgradeFrom must be a supported major version below ${version.major}, got ${quote(upgradeFrom.version)}: give the version that the cluster runs now`);
  check.that(!restoreFrom?.standby,
    'upgradeFrom can\'t upgrade a standby cluster, which replays the WAL of its source: upgrade the source, and create the standby again');
  check.that(!Array.isArray(logicalSlots) || logicalSlots.length === 0,
    'upgradeFrom can\'t keep logicalSlots: remove and drop the slots before the upgrade, and declare them again when you remove upgradeFrom');
  if (upgradeFromImage === undefined) {
    check.that(!(image instanceof PostgresImage) || image._isKnown,
      'upgradeFrom needs the old programs, and image is a custom one: set upgradeFromImage to the image that the cluster runs now');
  } else {
    check.instance('upgradeFromImage', upgradeFromImage, PostgresImage, 'PostgresImage.of() or PostgresImage.percona()');
  }
  const old = upgradeFromImage ?? PostgresImage.percona(upgradeFrom);
  old._check(check, upgradeFrom);
  const user = (image instanceof PostgresImage ? image : PostgresImage.percona(version)).options?.user;
  check.that(typeof user !== 'number' || user === old.options.user,
    `upgradeFromImage has the user ${old.options.user}, who owns the data, and the new image has ${quote(user)}: use images with the same user`);
}

/** Gives the members the programs of the old version too, and those that upgrade the data. The controller learns both versions. */
export function withUpgrade({ version, image, upgradeFrom, upgradeFromImage }: UpgradeProps, spec: EngineSpec): EngineSpec {
  const config = { ...spec.controller!.config, major: Number(version.major), ...upgradeFrom && { upgradeFrom: Number(upgradeFrom.major) } };
  const controller = { ...spec.controller!, config };
  if (upgradeFrom === undefined) {
    return { ...spec, controller };
  }
  const old = (upgradeFromImage ?? PostgresImage.percona(upgradeFrom)).options;
  const { programs } = (image ?? PostgresImage.percona(version)).options;
  const files = {
    ...entryPoints('postgresql/upgrade', 'old_programs', 'upgrade_jobs'),
    ...optionalModules('postgresql/upgrade', 'upgrade_agent'),
  };
  return {
    ...spec,
    controller,
    // `diff` reads it too
    env: { ...spec.env, MAJOR_UPGRADE: `${upgradeFrom.major}:${version.major}` },
    init: [{ name: 'old-programs', image: old.image, command: [...INTERPRETER, `${CONFIG_PATH}/old_programs.py`, old.programs], sharesAll: true }],
    volumes: [...spec.volumes!, { name: 'old-programs', path: OLD_PROGRAMS, volume: Volume.scratch(OLD_PROGRAMS_SIZE) }],
    folder: { ...spec.folder!, files: { ...spec.folder!.files, ...files } },
    preStop: spec.preStop!.map((word) => word === programs ? `${OLD_PROGRAMS}/current` : word),
  };
}
