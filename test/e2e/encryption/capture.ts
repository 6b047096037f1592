import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { OUTSIDE, exec, kubectl, list } from '../helpers/cluster';

const SNIFFER = ['python3', '-c', readFileSync(join(__dirname, 'sniffer.py'), 'utf8')];
const IMAGE = 'docker.io/library/python:3.15.3-alpine3.25';
/** Each text takes one pass over the packets. */
const SEARCH_SECONDS = 300;

export const sum = (numbers: number[]): number => numbers.reduce((a, b) => a + b, 0);

/** Records the packets of some ports on each node. Returns the function that counts them, and some texts in them. */
export async function capture(ports: number[]) {
  const nodes = (await list('nodes', '!node-role.kubernetes.io/control-plane')).map(({ metadata }) => metadata.name);
  for (const nodeName of nodes) {
    const container = {
      name: 'sniffer', image: IMAGE, command: [...SNIFFER, 'record', ...ports.map(String)],
      securityContext: { capabilities: { add: ['NET_RAW', 'NET_ADMIN'] } },
    };
    const spec = { nodeName, hostNetwork: true, terminationGracePeriodSeconds: 1, containers: [container] };
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: nodeName }, spec });
    await kubectl(['create', '-n', OUTSIDE, '-f', '-'], { input });
  }
  await kubectl(['wait', '-n', OUTSIDE, '--for=condition=Ready', 'pods', '--all']);
  return async (texts: string[]): Promise<{ bytes: number; found: number[] }> => {
    const results = await Promise.all(nodes.map(async (pod) =>
      JSON.parse(await exec(pod, [...SNIFFER, 'find', ...texts], { namespace: OUTSIDE, seconds: SEARCH_SECONDS }))));
    const found = texts.map((_, i) => sum(results.map((one) => one.found[i])));
    return { bytes: sum(results.map(({ bytes }) => bytes)), found };
  };
}
