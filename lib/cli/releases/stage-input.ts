import { createHash } from 'crypto';
import { join } from 'path';
import type { ProjectStage, Synthesis } from '../cluster';
import type { Manifests } from '../manifests';
import { checkedOut } from './provenance';
import type { ReleaseInput } from './context';
import { definitionsOf } from './source';

/** Returns a synthesis as if it were in the stage's folder in `dist`, so that it continues that folder's records. */
export function stageInput(stage: ProjectStage, { manifests, variables }: Synthesis): ReleaseInput {
  const revision = checkedOut(stage.targets.folder);
  return {
    definitions: definitionsOf(manifests, stage.path),
    provenance: () => ({ sources: [join('dist', stage.name)], revision, variables, digest: digestOf(manifests) }),
  };
}

/** Identifies the content of manifests. */
export function digestOf({ objects }: Manifests): string {
  return createHash('sha256').update(JSON.stringify(objects)).digest('base64url');
}
