import { Waiting } from '../../system';
import { InputError } from '../../terminal';
import type { Session } from '../session';
import { identified, namespaceCalled } from './identity';
import { recordIdentity } from './recording';

/** The API server learns of a new binding through its own watch. */
const BINDING = { seconds: 30, pollMs: 200 };

/**
 * Creates the namespace of a stage if it is missing, as its manifests declare it. An account that may create it, but
 * has no rights in it, also gets the manifests' bindings of ClusterRoles. That is how CI begins a preview.
 */
export async function ensureNamespace(session: Session): Promise<void> {
  const { kubectl, cluster, namespace, stage, warn } = session;
  const hasRights = async (): Promise<boolean> =>
    (await kubectl.attempt(['auth', 'can-i', 'list', 'pods', `--namespace=${namespace}`])).stdout.trim() === 'yes';
  const bare = namespaceCalled(namespace);
  // the administrator of a namespace may not be allowed to read it
  const [found, isAdmitted] = await Promise.all([cluster.find([bare]).catch(() => undefined), hasRights()]);
  const isMissing = found?.length === 0;
  if (found === undefined || (!isMissing && (isAdmitted || !stage?.isNamed))) {
    return;
  }
  // only manifests show that the name is no typo
  if (!stage?.isNamed) {
    throw new InputError(`the namespace ${namespace} doesn't exist: correct --namespace, or create it`);
  }
  const { objects } = (await stage.synthesize()).manifests;
  const declared = objects.find(({ kind, metadata }) => kind === 'Namespace' && metadata.name === namespace);
  const bindings = objects.filter(({ kind, metadata, roleRef }) =>
    !isAdmitted && kind === 'RoleBinding' && metadata.namespace === namespace && roleRef?.kind === 'ClusterRole');
  for (const object of [...isMissing ? [declared ?? bare] : [], ...bindings]) {
    const options = { input: JSON.stringify(object), harmless: /\(AlreadyExists\)/ };
    await kubectl.run(['create', '--save-config', '--filename=-'], options);
  }
  if (isMissing) {
    warn(`created the namespace ${namespace}`);
    await recordNamespace(session);
  }
  if (bindings.length > 0) {
    await new Waiting(BINDING.pollMs).until('its rights', BINDING.seconds, hasRights).catch(() => Promise.reject(
      new InputError(`the RoleBindings of ${stage.name} give this account no rights in ${namespace}: add it to one`)));
  }
}

/** Records the identity of a stage's namespace that didn't exist when the session began. */
export async function recordNamespace({ kubectl, context, stage }: Session): Promise<void> {
  const namespace = stage?.target?.namespace;
  if (namespace !== undefined && context!.namespaceId === undefined) {
    recordIdentity(stage!, await identified(kubectl, context!, namespace));
  }
}
