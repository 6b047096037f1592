import { IPv4, IPv6, parse } from 'ipaddr.js';

/** The bits of IPv6 before an IPv4 address that is written in it. */
const MAPPED_PREFIX = 96;
/** The parser also takes `::10.1.2.3` for such an address, which Kubernetes doesn't. */
const MAPPED = /ffff/i;

/**
 * Kubernetes rejects two forms of addresses from 1.36 on, and accepted them before: a block with bits beyond its prefix
 * (`192.168.0.5/24`), and an IPv4 address written as IPv6 (`::ffff:10.1.2.3`). This returns the accepted form.
 *
 * @see https://github.com/kubernetes/enhancements/tree/master/keps/sig-network/4858-ip-cidr-validation
 */
export function strictCidr(block: string): string {
  const [address, prefix] = block.split('/');
  const network = (address.includes(':') ? IPv6 : IPv4).networkAddressFromCIDR(block);
  if (network instanceof IPv6 && network.isIPv4MappedAddress() && MAPPED.test(address)) {
    return `${network.toIPv4Address()}/${Number(prefix) - MAPPED_PREFIX}`;
  }
  return `${network}` === `${parse(address)}` ? block : `${network}/${prefix}`;
}

/** The same for a single address. */
export function strictAddress(address: string): string {
  const parsed = IPv6.isValid(address) && MAPPED.test(address) && !address.includes('%')
    ? IPv6.parse(address) : undefined;
  return parsed?.isIPv4MappedAddress() ? `${parsed.toIPv4Address()}` : address;
}
