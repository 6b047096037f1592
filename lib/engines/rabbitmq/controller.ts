import { ControllerSpec } from '..';
import { entryPoints, optionalModules } from '../../pod/config';
import type { AccessConfig } from './definitions/access';
import type { DefinitionRef } from './definitions/removal';
import { MANAGEMENT_TLS } from './management-ui';

/** The desired state that the controller reconciles. */
export interface ControllerConfig {
  readonly accounts: AccessConfig;
  readonly virtualHosts: object[];
  readonly removed: DefinitionRef[];
  /** Plugins that all members must have enabled before definitions are created. */
  readonly plugins: string[];
  /** Deprecated features that the declared version and parameters deny. The rollout is held while one of them is in use. */
  readonly deniedFeatures: string[];
  /** Set if the broker has `backup` or `restoreFrom`. */
  readonly usesBackups?: true;
}

/** Returns the controller that manages definitions and accounts, and removes members one after the other. */
export function controllerSpec(config: ControllerConfig, hasTls: boolean): ControllerSpec {
  return {
    recallsMembers: true,
    programs: {
      ...entryPoints('rabbitmq/controller', 'engine', 'hibernation'),
      ...config.usesBackups && optionalModules('rabbitmq/backup', 'restore'),
    },
    config: { ...config },
    env: hasTls ? MANAGEMENT_TLS : undefined,
    passwords: { ADMINISTRATOR_PASSWORD: 'administrator' },
  };
}
