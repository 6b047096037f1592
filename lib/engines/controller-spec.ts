import type { Right } from '../workload';

/**
 * The engine's part of the controller. The library's part runs rolling updates, evicts pods, recreates deleted Secrets, and reports what the cluster
 * is waiting for. The controller is a single pod with the image `tools`, and the cluster must keep working without it.
 */
export interface ControllerSpec {
  /** The programs, by file name: `engine.py` with a class `Engine`, and the modules that it imports. */
  readonly programs: { [file: string]: string };

  /**
   * Configuration for the programs: any JSON values. They are added to the names, hosts, databases and Secrets in `want.json`.
   *
   * @default - none
   */
  readonly config?: { [key: string]: any };

  /**
   * Environment variables. They must not contain secrets.
   *
   * @default - none
   */
  readonly env?: { [name: string]: string };

  /**
   * Environment variables with system passwords: for each variable, a key that `ClusterFacts.passwords()` has declared. If a key is missing in the
   * Secret, the controller keeps running, and reports it.
   *
   * @default - none
   */
  readonly passwords?: { [variable: string]: string };

  /**
   * Additional RBAC permissions. Every controller may list and evict the members' pods, and free a node for a member whose volume is bound to it.
   *
   * @default - none
   */
  readonly rights?: Right[];

  /**
   * Whether the controller starts removed members again while an unfinished scale-down needs their volumes. They must be able to start while they
   * aren't declared. The controller may then also replace the claim of an added member that has lost its node.
   *
   * @default false
   */
  readonly recallsMembers?: boolean;
}
