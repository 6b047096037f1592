import { documentedCommands } from './documented-commands';

/** Returns the command that takes a backup now, or that runs the drill. */
export const backupCommand = (name: string, option: '--now' | '--drill'): string =>
  `npx --no-install cdk8s-patterns backups ${option} --instance ${name}`;

/** Returns the manual's commands that delete a cluster with its data, and keep its Secrets. */
export const deletionOf = (name: string): string[] =>
  documentedCommands('how-to/copies.md', 'Refresh or delete a clone').map((block) => block.replace(/orders-2/g, name));
