"""The hosts of AWS by region. aws-partitions.ts has the same table, for the NetworkPolicies."""
from typing import Optional

# The domains of the partitions other than the commercial one, by the prefix of their regions.
DOMAINS = {
    'cn-': 'amazonaws.com.cn', 'us-gov-': 'amazonaws.com', 'eusc-': 'amazonaws.eu', 'us-iso-': 'c2s.ic.gov',
    'us-isob-': 'sc2s.sgov.gov', 'eu-isoe-': 'cloud.adc-e.uk', 'us-isof-': 'csp.hci.ic.gov',
}


def partition_domain(region: str) -> Optional[str]:
    return next((domain for prefix, domain in DOMAINS.items() if region.startswith(prefix)), None)


def sts_host(region: str) -> str:
    return 'sts.%s.%s' % (region, partition_domain(region) or 'amazonaws.com')
