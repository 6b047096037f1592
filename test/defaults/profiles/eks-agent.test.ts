import { ClusterProfile, Peer } from '../../../lib';
import { blockContains } from '../../../lib/analysis/reachability';
import { aStore } from '../../backup/given';
import { aDatabase, aMigration, aWebApp, objectsOf, warningsOf } from '../../given';
import { aChartOn } from './given';

const ADDRESSES = ['10.100.0.1', '172.20.0.1', '192.168.3.4', '169.254.169.254', '168.63.129.16', '8.8.8.8'];
const PORTS = [53, 443, 587, 5432, 6443, 8080];

const lengthOf = (cidr) => Number(cidr.split('/')[1]);
const blocksOf = (rules, side) => rules.flatMap((rule) => (rule[side] ?? [{ ipBlock: { cidr: '0.0.0.0/0' } }])
  .flatMap(({ ipBlock }) => ipBlock ? [{ except: [], ...ipBlock, ports: rule.ports.map(({ port }) => port) }] : []));
const isExcepted = (blocks, address) =>
  blocks.some(({ except }) => except.some((cidr) => blockContains(cidr, address)));

/** What Kubernetes specifies. */
const specified = (blocks, address, port) => blocks.some((block) =>
  block.ports.includes(port) && blockContains(block.cidr, address) && !isExcepted([block], address));

/** The agent up to 1.6.0 joins all rules for a block, with their exceptions, and takes the longest prefix. */
function byAgent(blocks, address, port) {
  const containing = blocks.filter(({ cidr }) => blockContains(cidr, address));
  const longest = Math.max(...containing.map(({ cidr }) => lengthOf(cidr)));
  const isDenied = blocks.flatMap(({ except }) => except)
    .some((cidr) => blockContains(cidr, address) && lengthOf(cidr) > longest);
  return !isDenied && containing.some((block) =>
    block.ports.includes(port) && !isExcepted(blocks.filter(({ cidr }) => cidr === block.cidr), address));
}

function policiesOn(profile) {
  const chart = aChartOn(profile.withFacts({ networkPoliciesEnforced: true, storage: {} }));
  aDatabase(chart, { backup: { store: aStore({ cidrs: undefined }) } });
  const web = aWebApp(chart);
  web.networkPolicy.allowTo(Peer.cidrs(['168.0.0.0/7']), [8080]);
  web.networkPolicy.allowFrom(Peer.internet(), [443]);
  web.networkPolicy.allowFrom(Peer.anywhere(), [8080]);
  [web, aMigration(chart, { before: [web] })]
    .forEach(({ networkPolicy }) => networkPolicy.allowTo(Peer.internet(), [443, 587]));
  let objects: any[] = [];
  warningsOf(() => objects = objectsOf(chart));
  return objects.filter(({ kind }) => kind === 'NetworkPolicy');
}

const allowed = (policies, decide) => policies.flatMap(({ metadata, spec }) =>
  [blocksOf(spec.egress, 'to'), blocksOf(spec.ingress ?? [], 'from')].flatMap((blocks, isIngress) =>
    ADDRESSES.flatMap((address) => PORTS.filter((port) => decide(blocks, address, port))
      .map((port) => `${metadata.name} ${isIngress ? 'from' : 'to'} ${address}:${port}`))));

describe('the policy agent of EKS', () => {
  const plain = policiesOn(ClusterProfile.of());

  test('would cut off the API server with the rules for other plugins', () => {
    expect(allowed(plain, specified)).toContain('orders to 10.100.0.1:443');
    expect(allowed(plain, byAgent)).not.toContain('orders to 10.100.0.1:443');
  });

  test('allows exactly what the rules mean with the profile', () => {
    const policies = policiesOn(ClusterProfile.eks());

    expect(allowed(policies, byAgent)).toEqual(allowed(plain, specified));
    expect(allowed(policies, specified)).toEqual(allowed(plain, specified));
  });
});
