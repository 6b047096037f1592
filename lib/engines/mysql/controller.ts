import { ClusterFacts, ControllerSpec, Parameters } from '..';
import { entryPoints, optionalModules } from '../../pod/config';
import type { BootstrapSettings } from './bootstrap-settings';
import { passwordKeys } from './system-users';

/** Returns the controller, which provisions databases and users and reports why members wait. `marker`: the ConfigMap of the bootstrap marker. */
export function controllerSpec(
  { backup, restoreFrom }: ClusterFacts, marker: string, bootstrapSettings: BootstrapSettings, parameters: Parameters, withoutTls: string[],
  series: string,
): ControllerSpec {
  const usesBackups = (backup ?? restoreFrom) && true;
  return {
    recallsMembers: true,
    programs: {
      ...entryPoints('mysql/controller', 'engine'),
      ...restoreFrom && optionalModules('backup', 'path_history'),
    },
    // with either value of this parameter, the user has decided about tables without a key (keyless_tables.py)
    config: {
      bootstrapSettings,
      series,
      addsKeys: parameters.sql_generate_invisible_primary_key === undefined,
      ...withoutTls.length > 0 && { withoutTls },
      ...usesBackups && { usesBackups },
      ...restoreFrom && { restoreFrom },
    },
    passwords: passwordKeys(['actor', 'provisioner']),
    rights: [
      { resource: 'configmaps', verbs: ['get', 'watch'], names: [marker] },
      // the problems that members report
      { resource: 'pods', verbs: ['watch'] },
      // to bootstrap again when all data is gone
      { resource: 'configmaps', verbs: ['delete'], names: [marker] },
      // to record that restored users have their new passwords
      ...usesBackups ? [{ resource: 'configmaps', verbs: ['patch'], names: [marker] }] : [],
    ],
  };
}
