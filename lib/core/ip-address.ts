import { isIP } from 'net';

/**
 * Kubernetes rejects two forms of addresses from 1.36 on, and accepted them before: a block with bits beyond its prefix (`192.168.0.5/24`), and an
 * IPv4 address written as IPv6 (`::ffff:10.1.2.3`). Network plugins read both as what is returned here, so a manifest that has been applied
 * keeps its meaning.
 *
 * @see https://github.com/kubernetes/enhancements/tree/master/keps/sig-network/4858-ip-cidr-validation
 */
export function strictCidr(block: string): string {
  const [address, prefix] = block.split('/');
  const width = address.includes(':') ? 16 : 8;
  const parts = width === 8 ? address.split('.').map(Number) : hextets(address);
  const masked = parts.map((part, i) => part & -(2 ** (width - Math.min(Math.max(Number(prefix) - i * width, 0), width))));
  if (width === 16 && Number(prefix) >= 96 && isMapped(masked)) {
    return `${ipv4(masked)}/${Number(prefix) - 96}`;
  }
  return masked.every((part, i) => part === parts[i]) ? block : `${width === 8 ? masked.join('.') : ipv6(masked)}/${prefix}`;
}

/** The same for a single address. */
export function strictAddress(address: string): string {
  const parts = isIP(address) === 6 && !address.includes('%') ? hextets(address) : [];
  return isMapped(parts) ? ipv4(parts) : address;
}

/** The eight parts of an IPv6 address. */
function hextets(address: string): number[] {
  const [head, tail] = canonical(address).split('::').map((half) => half.split(':').filter((part) => part !== '').map((part) => parseInt(part, 16)));
  return tail === undefined ? head : [...head, ...Array<number>(8 - head.length - tail.length).fill(0), ...tail];
}

/** By the URL standard: in lower case, without dots, the longest run of zeros left out. */
function canonical(address: string): string {
  return new URL(`http://[${address}]`).hostname.slice(1, -1);
}

function isMapped(parts: number[]): boolean {
  return parts.length === 8 && parts.slice(0, 5).every((part) => part === 0) && parts[5] === 0xffff;
}

function ipv4(parts: number[]): string {
  return parts.slice(6).flatMap((part) => [part >> 8, part & 0xff]).join('.');
}

function ipv6(parts: number[]): string {
  return canonical(parts.map((part) => part.toString(16)).join(':'));
}
