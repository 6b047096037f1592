import type { Command } from '../terminal';

/** A subcommand, whose code is loaded only when it is called. */
export interface CommandEntry {
  readonly name: string;
  readonly summary: string;
  load(): Promise<{ command: Command }>;
}

/** All subcommands, in the order of the help. */
export const COMMANDS: CommandEntry[] = [
  { name: 'init', summary: 'Writes a new project with an app and its database, for development and production', load: () => import('./init/command') },
  { name: 'synth', summary: 'Runs main.ts without a type check, and reports each mistake at its line', load: () => import('./synth/command') },
  { name: 'deploy', summary: 'Checks and applies manifests, waits, and then prunes or rolls back', load: () => import('./deploy/command') },
  { name: 'status', summary: 'Shows whether an apply is done, and which prop to change if it has failed', load: () => import('./status/command') },
  { name: 'history', summary: 'Lists the recent deploys of a namespace, and prints the way back to one', load: () => import('./history/command') },
  { name: 'from-image', summary: 'Prints the construct for an image, with its user, port, probe and volumes', load: () => import('./from-image/command') },
  { name: 'diff', summary: 'Shows what an update restarts, loses or cuts off, and what Kubernetes rejects', load: () => import('./diff/command') },
  { name: 'picture', summary: 'Draw workloads, connections and data as Mermaid or SVG', load: () => import('./picture/command') },
  { name: 'capacity', summary: 'Add up resources and costs, and simulate the loss of a node or zone', load: () => import('./capacity/command') },
  { name: 'run', summary: 'Opens a console or runs a task in a new pod that is like those of an app or job', load: () => import('./run/command') },
  { name: 'logs', summary: 'Prints the logs of all pods of an app, or of the last run of a job', load: () => import('./logs/command') },
  { name: 'shell', summary: 'Opens the client of a database, broker or key-value store', load: () => import('./shell/command') },
  { name: 'dump', summary: 'Writes a dump of a database, as it is or as it was', load: () => import('./dump/command') },
  { name: 'load', summary: 'Loads a dump or an SQL script as the database\'s owner', load: () => import('./load/command') },
  { name: 'inspect', summary: 'Finds what is slow or stuck in a database', load: () => import('./inspect/command') },
  { name: 'backups', summary: 'List the backups of a database or broker, take one now, or test a restore', load: () => import('./backups/command') },
  { name: 'prove', summary: 'Test failover and durability of a database or broker on your cluster', load: () => import('./prove/command') },
];
