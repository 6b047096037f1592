import { isDeepStrictEqual } from 'util';
import type { Identified, Identity } from './identity';
import { neighboursOf } from './placement';
import type { ProjectStage } from './project-stage';
import { DEVELOPMENT, PERSONAL_FILE, PREVIEW, Target, fileOf } from './targets';

/** Records a target, and says so. `known`: what the target keeps, because it is the same cluster. */
export function record(stage: ProjectStage, context: Identified, namespace: string, known?: Target): void {
  const { name } = stage;
  const sharesCluster = neighboursOf(stage, context).length > 0 || undefined;
  write(stage, {
    namespace: name === PREVIEW ? undefined : namespace,
    servers: [...new Set([...known?.servers ?? [], context.server])],
    ...identityFor(stage, context, known),
    ...name === DEVELOPMENT && { context: context.name, sharesCluster },
  });
  if (name !== DEVELOPMENT && (context.twins?.length || stage.targets.contextOf(name) !== undefined)) {
    choose(stage, context);
  }
}

/** Adds to a target what the context has shown of its identity, such as the UID of a new namespace. */
export function recordIdentity(stage: ProjectStage, context: Identified): void {
  if (stage.target !== undefined) {
    write(stage, { ...stage.target, ...identityFor(stage, context, stage.target) });
  }
}

/** Lets this checkout try a context first. */
export function choose({ name, targets }: ProjectStage, context: Identified): void {
  targets.record(name, { servers: [context.server], context: context.name }, PERSONAL_FILE);
}

/** People recreate the cluster of development at will, and each preview has a namespace of its own. */
function identityFor({ name }: ProjectStage, context: Identity, known: Identity = {}): Identity {
  return name === DEVELOPMENT ? {} : {
    clusterId: context.clusterId ?? known.clusterId,
    namespaceId: name === PREVIEW ? undefined : context.namespaceId ?? known.namespaceId,
  };
}

function write(stage: ProjectStage, target: Target): void {
  const { name } = stage;
  if (!isDeepStrictEqual(stage.target, JSON.parse(JSON.stringify(target)))) {
    stage.targets.record(name, target);
    const advice = `${name === DEVELOPMENT ? 'don\'t ' : ''}commit that file`;
    stage.show([`recorded the target of ${name} in ${fileOf(name)}: ${advice}`]);
  }
}
