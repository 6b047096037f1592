import type { Construct } from 'constructs';
import type { ContainerOptions, HelperOptions } from '../pod';
import { pythonOf } from './tools-image';

const VOLUMES = '/restored';
/** Empty folders don't count, because the kubelet creates one for each `subPath`. An unreadable folder isn't new. */
const PROGRAM = `import os, sys
def is_empty(folder):
  return os.access(folder, os.R_OK | os.X_OK) and all(
    entry.name.startswith(('lost+found', '.cdk8s-patterns-'))
    or entry.is_dir(follow_symlinks=False) and is_empty(entry)
    for entry in os.scandir(folder))
folders = sys.argv[1:]
if folders and all(map(is_empty, folders)):
  sys.exit('error: restoreFrom is set, but the volume %s has no files. If the claims have a dataSource, they are '
    'restored: remove restoreFrom. Otherwise delete them and the StatefulSet, and apply the claims first'
    % os.path.basename(folders[0]))
`;

/**
 * Returns the init container that keeps a member from starting on empty volumes during a restore from snapshots.
 *
 * A StatefulSet that is applied before the restored claims creates empty claims with their names. A pod has no right
 * to read its claims, so the files decide. One empty volume beside others proves nothing, because an app may not use
 * it yet. The container has the `resources` of the app, to which an init container adds nothing.
 */
export function restoreCheck(scope: Construct, volumes: string[], { resources }: ContainerOptions): HelperOptions {
  const mounts = [...volumes].sort().map((volume) => ({ volume, path: `${VOLUMES}/${volume}`, readOnly: true }));
  return {
    name: 'check-restored-claims',
    role: 'first',
    sharesAll: false,
    image: pythonOf(scope).image,
    command: ['python3', '-ISc', PROGRAM, ...mounts.map(({ path }) => path)],
    resources,
    mounts,
  };
}
