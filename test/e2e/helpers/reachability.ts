import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { NAMESPACE, exec, get } from './cluster';

const REACH = readFileSync(join(__dirname, '../load/reach.js'), 'utf8');
/** An HTTP server, so that a blocked connection proves a NetworkPolicy and not a closed port. */
export const LISTENER = ['node', '-e', `require('node:http').createServer((_, response) => response.end()).listen(8080)`];

/** Addresses to connect to, by the names that results use. */
export type Endpoints = Record<string, string>;

/** The result of a TCP connection from a pod to each endpoint. The pod's image needs only Node. */
export async function reach(pod: string, endpoints: Endpoints, namespace = NAMESPACE): Promise<Record<string, string>> {
  const found = JSON.parse(await exec(pod, ['node', '-', ...Object.values(endpoints)], { input: REACH, namespace }));
  return Object.fromEntries(Object.entries(endpoints).map(([name, target]) => [name, found[target]]));
}

export const allOpen = (endpoints: Endpoints): Record<string, string> => Object.fromEntries(Object.keys(endpoints).map((name) => [name, 'open']));

/** Network plugins drop or reject blocked connections. A failed DNS lookup would prove nothing. */
const BLOCKED = /^(timeout|ECONNREFUSED|EHOSTUNREACH)$/;

/** Guarantee: no endpoint is reachable. */
export const expectBlocked = (found: Record<string, string>): void =>
  expect(found).toEqual(Object.fromEntries(Object.keys(found).map((name) => [name, expect.stringMatching(BLOCKED)])));

export const serviceIp = async (name: string, ...args: string[]): Promise<string> => (await get(`service/${name}`, ...args)).spec.clusterIP;
