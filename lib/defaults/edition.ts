import type { CloudDraining } from '../app/exposure';
import type { WarningId } from '../core';

/** A fixed set of newer defaults. A program without an edition keeps the defaults of the first release. */
export enum Edition {
  /**
   * Warnings are errors, and clients of databases survive a lost node. In production, data needs backups and alerts.
   */
  V2027 = '2027',
}

/** The defaults of an edition. Other code reads them by their names, and never asks for the edition. */
interface EditionDefaults {
  /** The prop of `PatternDefaults`. */
  readonly strict: boolean;
  /** The prop of `PatternDefaults`. */
  readonly separatePrograms: boolean;
  /** The prop of `PatternDefaults`. */
  readonly namespaceAdmin: boolean;
  /** The prop of a `Migration` or a `OneOffJob`. */
  readonly runtimeDefaults: boolean;
  /** Their `toolsImage`. Other pods follow the library, but these would run again with each new image. */
  readonly jobToolsImage: string;
  /** The option of `connectTo`, from a long-running workload to a database or a store with several members. */
  readonly proxy: boolean;
  /** For web apps behind the load balancer of a cloud. */
  readonly draining: CloudDraining;
  /** Whether the Namespace gets the label for the readiness gate of an AWS load balancer. */
  readonly readinessGate: boolean;
  /** Whether `plainHttp` of an Ingress is `REDIRECT` with Traefik too. */
  readonly redirectToHttps: boolean;
  /** Whether pods with a cloud identity reach its token service, or get a warning. */
  readonly tokenService: boolean;
  /** Whether `storageClass` is `StorageClass.awsEbs()` on EKS, which has no default class. */
  readonly ebsClass: boolean;
  /** Whether `egress-to-all-public-addresses` is accepted for a backup store. */
  readonly storeByHostName: boolean;
  /** Whether the ExternalSecret of a password derives `uri`, instead of an init container. */
  readonly uriByExternalSecret: boolean;
  /** Whether a shared account that can delete the owner's queues or keys is a warning. */
  readonly limitedSharing: boolean;
  /** The warnings for settings that production must not leave out. */
  readonly omissionsInProduction: WarningId[];
}

/** A released edition never changes. docs/reference/editions.md has the same table, with the sources of its values. */
export const EDITIONS: { readonly [edition in Edition]: EditionDefaults } = {
  [Edition.V2027]: {
    strict: true,
    separatePrograms: true,
    namespaceAdmin: true,
    runtimeDefaults: true,
    jobToolsImage: 'docker.io/library/python:3.13.18-alpine3.24',
    proxy: true,
    draining: { aws: { sleepSeconds: 40 }, gke: { sleepSeconds: 120, timeoutSeconds: 60 } },
    readinessGate: true,
    redirectToHttps: true,
    tokenService: true,
    ebsClass: true,
    storeByHostName: true,
    uriByExternalSecret: true,
    limitedSharing: true,
    omissionsInProduction: ['missing-backup', 'missing-metrics', 'missing-zone-spread'],
  },
};
