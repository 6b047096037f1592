import type { IConstruct } from 'constructs';
import { ProfileFact } from './profile-fact';
import { quote } from './quote';

/** The first version that enables the `sleep` action of `preStop` hooks by default. */
const OLDEST = '1.30';

/** Undefined for any supported version. */
export const KUBERNETES_VERSION = new ProfileFact<string | undefined>('kubernetesVersion', undefined, (check, prop, version) => {
  check.that(typeof version === 'string' && /^1\.[1-9]\d{0,2}$/.test(version), `${prop} must be a minor version such as '1.35', got ${quote(version)}`);
  check.that(minorOf(version) >= minorOf(OLDEST), `${prop} must be at least ${OLDEST}, whose preStop sleep and native sidecars the pods need, got ${quote(version)}: upgrade the cluster`);
});

/** Returns false if the profile of a construct's cluster states an older version of Kubernetes. */
export function isAtLeast(construct: IConstruct, version: string): boolean {
  return minorOf(KUBERNETES_VERSION.of(construct) ?? version) >= minorOf(version);
}

function minorOf(version: string): number {
  return Number(version.split('.')[1]);
}
