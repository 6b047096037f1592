import type { Command } from '../terminal';

/** A subcommand, whose code is loaded only when it is called. */
export interface CommandEntry {
  readonly name: string;
  /** Its heading in the help. */
  readonly group: string;
  readonly summary: string;
  load(): Promise<{ command: Command }>;
}

/** All subcommands, in the order of the help. */
export const COMMANDS: CommandEntry[] = [
  ...group('Project', [
    ['init', () => import('./init/command'),
      'Writes a new project with an app and its database, for development and production'],
    ['from-image', () => import('./from-image/command'),
      'Prints the construct for an image, with its user, port, probe and volumes'],
    ['synth', () => import('./synth/command'),
      'Runs main.ts without a type check, and reports each mistake at its line'],
    ['target', () => import('./target/command'),
      'Shows the cluster and the namespace of a stage, or accepts new ones'],
  ]),
  ...group('Releases', [
    ['diff', () => import('./diff/command'),
      'Shows what an update restarts, loses or cuts off, and what Kubernetes rejects'],
    ['deploy', () => import('./deploy/command'),
      'Applies a stage or manifests, waits, and then prunes or rolls back'],
    ['status', () => import('./status/command'),
      'Shows whether an apply is done, and which prop to change if it has failed'],
    ['history', () => import('./history/command'),
      'Lists the recent deploys of a namespace, and prints the way back to one'],
    ['rollback', () => import('./rollback/command'),
      'Deploys the previous version of a stage again, or a numbered one'],
  ]),
  ...group('Running apps', [
    ['logs', () => import('./logs/command'),
      'Prints the logs of all pods of an app, or of the last run of a job'],
    ['run', () => import('./run/command'),
      'Opens a console or runs a task in a new pod that is like those of an app or job'],
    ['secrets', () => import('./secrets/command'),
      'Sets, removes and lists secret values, and restarts the apps that read them'],
    ['kubectl', () => import('./kubectl/command'),
      'Runs kubectl in the cluster and the namespace of a stage'],
  ]),
  ...group('Data', [
    ['shell', () => import('./shell/command'),
      'Opens the client of a database, broker or key-value store'],
    ['dump', () => import('./dump/command'),
      'Writes a dump of a database, as it is or as it was'],
    ['load', () => import('./load/command'),
      'Loads a dump or an SQL script as the database\'s owner'],
    ['inspect', () => import('./inspect/command'),
      'Finds what is slow or stuck in a database'],
    ['backups', () => import('./backups/command'),
      'Lists the backups of a server, takes one now, or tests a restore'],
  ]),
  ...group('Planning', [
    ['picture', () => import('./picture/command'),
      'Draws workloads, connections and data as Mermaid or SVG'],
    ['capacity', () => import('./capacity/command'),
      'Adds up resources and costs, and simulates the loss of a node or zone'],
    ['prove', () => import('./prove/command'),
      'Tests the failover and durability of a server on your cluster'],
  ]),
];

function group(heading: string, rows: [name: string, load: CommandEntry['load'], summary: string][]): CommandEntry[] {
  return rows.map(([name, load, summary]) => ({ name, group: heading, summary, load }));
}
