import { includes } from './cluster-addresses';
import { NOT_PUBLIC, Peer } from './peer';

/** Such a name has only private addresses. */
export const PRIVATE_NAME = /\.(corp|home|home\.arpa|internal|lan|local)$/;

const PRIVATE_BLOCKS = [...NOT_PUBLIC, '::1/128', 'fc00::/7', 'fe80::/10'];

/** Whether a checked peer includes an address on the internet. */
export function hasPublicAddresses(peer: Peer): boolean {
  const isPublic = (cidr: string): boolean => !PRIVATE_BLOCKS.some((block) => includes(block, cidr));
  return peer._render()?.some(({ ipBlock }) => ipBlock !== undefined && isPublic(ipBlock.cidr)) ?? true;
}
