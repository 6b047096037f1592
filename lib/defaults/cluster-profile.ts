import { Check, copyOf } from '../core';
import { ClusterProfileProps, FACTS } from './cluster-profile-props';
import { AKS, EKS, EKS_AUTO_MODE, GKE, GKE_AUTOPILOT, K3S, KIND, OPENSHIFT } from './platforms';

/**
 * The facts of a cluster that manifests depend on. Set a profile once, before you create constructs:
 *
 *     const app = new PatternApp();
 *     PatternDefaults.of(app).set({ cluster: ClusterProfile.openShift() });
 */
export class ClusterProfile {
  /** Any cluster, described by the facts in which it differs from a plain conformant cluster. */
  public static of(facts: ClusterProfileProps = {}): ClusterProfile {
    return new ClusterProfile([copyOf(facts)]);
  }

  /** Red Hat OpenShift and OKD, which assign user IDs. */
  public static openShift(): ClusterProfile {
    return ClusterProfile.of(OPENSHIFT);
  }

  /** Amazon EKS with the VPC CNI. It has no default StorageClass, and NetworkPolicies must be enabled. */
  public static eks(): ClusterProfile {
    return ClusterProfile.of(EKS);
  }

  /** Amazon EKS Auto Mode: Karpenter, DNS on the nodes, and its own EBS driver without a default StorageClass. */
  public static eksAutoMode(): ClusterProfile {
    return ClusterProfile.of(EKS_AUTO_MODE);
  }

  /** GKE Standard, with Dataplane V2 or Calico. NetworkPolicies must be enabled. */
  public static gke(): ClusterProfile {
    return ClusterProfile.of(GKE);
  }

  /** GKE Autopilot: Dataplane V2, and limits for ephemeral storage and pod anti-affinity. */
  public static gkeAutopilot(): ClusterProfile {
    return ClusterProfile.of(GKE_AUTOPILOT);
  }

  /** Azure Kubernetes Service. NetworkPolicies must be enabled. */
  public static aks(): ClusterProfile {
    return ClusterProfile.of(AKS);
  }

  /** k3s, with its Traefik and local volumes. */
  public static k3s(): ClusterProfile {
    return ClusterProfile.of(K3S);
  }

  /** kind, with its local volumes. */
  public static kind(): ClusterProfile {
    return ClusterProfile.of(KIND);
  }

  /** Later layers take precedence. */
  private constructor(private readonly layers: ClusterProfileProps[]) {}

  /** Returns a copy of this profile in which these facts are replaced. */
  public withFacts(facts: ClusterProfileProps): ClusterProfile {
    return new ClusterProfile([...this.layers, copyOf(facts)]);
  }

  /**
   * Checks the facts, and returns them. `prop`: the name of the profile in error messages.
   *
   * @internal
   */
  public _resolve(check: Check, prop: string): ClusterProfileProps {
    const stated = this.layers.flatMap((layer) => Object.entries(check.props(prop, layer, 'ClusterProfileProps')))
      .filter(([, value]) => value !== undefined);
    check.each(stated, ([name, value]) => FACTS[name as keyof ClusterProfileProps].check(check, `${prop}.${name}`, value));
    return Object.fromEntries(stated);
  }
}
