import { attempt, quote } from '../../../core';
import type { AccountReach } from '../..';
import type { AccessConfig } from './access';

/** A pattern that matches this name is meant for all queues. */
const ANY_NAME = 'qzx0';

/** Returns the virtual hosts of an account, with that of its clients first. */
function hostsOf({ permissions }: AccessConfig[string], preferred: string): string[] {
  return Object.keys(permissions).sort((a, b) => Number(b === preferred) - Number(a === preferred));
}

/** `preferred` is the engine's `virtualHost`, and `all` are the declared ones. */
export function reachIn(access: AccessConfig, account: string, preferred: string, all: string[]): AccountReach {
  const own = hostsOf(access[account], preferred);
  const others = Object.keys(access).filter((name) => name !== account);
  const used = [preferred, ...others.map((name) => hostsOf(access[name], preferred)[0])];
  // deleting a queue needs `configure`, and purging it `read`
  const open = own.filter((host) => used.includes(host)).find((host) => {
    const { configure, read } = access[account].permissions[host];
    return [configure, read].some((pattern) => pattern && attempt(() => new RegExp(pattern).test(ANY_NAME)).ifValid);
  });
  return {
    virtualHosts: own.length > 0 && own.length < all.length ? own : undefined,
    harm: open && `delete or purge all queues of the virtual host ${quote(open)}: `
      + 'in access, give it a virtual host of its own, or limit configure and read to its queues',
  };
}
