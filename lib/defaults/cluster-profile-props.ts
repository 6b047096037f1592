import type { ProfileFact } from '../core';
import { IP_FAMILIES, IpFamily } from '../network';
import { USER_IDS, UserIds } from '../pod';

/** The facts of a cluster. The defaults hold on a plain conformant cluster. */
export interface ClusterProfileProps {
  /**
   * The IP families of the pods: IPv4, IPv6 or dual-stack. They select the `ipBlock`s for DNS caches and for `Peer.internet()`.
   *
   * @default - unknown: these blocks are IPv4
   */
  readonly ipFamilies?: IpFamily[];

  /**
   * Whether the manifests set `runAsUser`, `runAsGroup` and `fsGroup`, or the platform assigns them.
   *
   * @default UserIds.FIXED
   */
  readonly userIds?: UserIds;
}

/** The declaration of each fact. */
export const FACTS: { readonly [name in keyof Required<ClusterProfileProps>]: ProfileFact<any> } = {
  ipFamilies: IP_FAMILIES,
  userIds: USER_IDS,
};
