import type { MemberPort } from '..';

export const MANAGEMENT = 15672;
export const METRICS = 15692;
/** Port range for stream replication. */
export const REPLICATION = { first: 6000, last: 6063 };
export const DISTRIBUTION = 25672;
/** The port that a member opens while it has no data (start.sh). */
const EMPTY = 4370;
const EPMD = 4369;
/** A CLI tool listens on one of these ports, and the other members send their results to it. @see https://www.rabbitmq.com/docs/networking#ports */
const CLI = { first: 35672, last: 35682 };

/** Ports that only members connect to. */
export const BETWEEN_MEMBERS: MemberPort[] = [
  { name: 'epmd', port: EPMD, betweenMembers: true },
  { name: 'empty', port: EMPTY, betweenMembers: true, forController: true },
  { name: 'distribution', port: DISTRIBUTION, betweenMembers: true },
  { name: 'replication', port: REPLICATION.first, endPort: REPLICATION.last, betweenMembers: true },
  { name: 'cli', port: CLI.first, endPort: CLI.last, betweenMembers: true },
];
