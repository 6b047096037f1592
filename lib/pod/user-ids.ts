import { ProfileFact } from '../core';

/** The source of `runAsUser`, `runAsGroup` and `fsGroup`. */
export enum UserIds {
  /** The manifests set them. */
  FIXED = 'fixed',
  /**
   * Admission assigns `runAsUser` and `fsGroup`, and rejects others, like OpenShift's security context constraint `restricted-v2`.
   *
   * @see https://github.com/openshift/cluster-kube-apiserver-operator
   */
  ASSIGNED = 'assigned',
}

export const USER_IDS = new ProfileFact<UserIds>('userIds', UserIds.FIXED, (check, prop, value) => check.oneOf(prop, value, Object.values(UserIds)));
