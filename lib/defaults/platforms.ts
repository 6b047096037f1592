import { UserIds } from '../pod';
import type { ClusterProfileProps } from './cluster-profile-props';

// The facts of new clusters with their provider's defaults. docs/cluster-profiles.md has the sources.

export const OPENSHIFT: ClusterProfileProps = {
  userIds: UserIds.ASSIGNED,
};

export const EKS: ClusterProfileProps = {
};

export const EKS_AUTO_MODE: ClusterProfileProps = {
};

export const GKE: ClusterProfileProps = {
};

export const GKE_AUTOPILOT: ClusterProfileProps = {
  ...GKE,
};

export const AKS: ClusterProfileProps = {
};

export const K3S: ClusterProfileProps = {
};

export const KIND: ClusterProfileProps = {
};
