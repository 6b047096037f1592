import type { ClusterFacts } from '..';
import { Check, checkReason, quote } from '../../core';

/** Checks that each key of the prop `withoutTls` is a declared user, and has a reason. */
export function checkWithoutTls(check: Check, { accounts, users }: ClusterFacts, withoutTls: { [user: string]: string } = {}): void {
  check.map('withoutTls', withoutTls);
  const declared = [...accounts, ...users].map(({ username }) => username);
  check.each(Object.entries(withoutTls), ([user, reason]) => {
    check.that(declared.includes(user),
      `withoutTls must name owners or users of the databases, got ${quote(user)}: use one of ${declared.join(', ')}`);
    check.given(`withoutTls: the reason of ${user}`, reason, 'say why its client can\'t use TLS');
    checkReason(check, `withoutTls: ${user}`, reason);
  });
}
