import { ProfileFact, quote } from '../../core';

/** An IP family of pods and Services. @see https://kubernetes.io/docs/concepts/services-networking/dual-stack/ */
export enum IpFamily {
  /** IPv4. */
  IPV4 = 'IPv4',
  /** IPv6. */
  IPV6 = 'IPv6',
}

/** Undefined if the families are unknown. */
export const IP_FAMILIES = new ProfileFact<IpFamily[] | undefined>('ipFamilies', undefined, (check, prop, families) => {
  check.list(prop, families, (item, family) => {
    check.given(item, family, 'use IpFamily.IPV4 or IpFamily.IPV6');
    check.oneOf(item, family, Object.values(IpFamily));
  });
  check.that(families.length > 0 && new Set(families).size === families.length, `${prop} must have one or both families, each only once, got ${quote(families)}`);
});
