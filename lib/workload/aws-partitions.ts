/**
 * The domains of the AWS partitions other than the commercial one, by the prefix of their regions. The programs'
 * aws_partitions.py has the same table.
 *
 * @see https://github.com/boto/botocore/blob/develop/botocore/data/partitions.json
 */
const AWS_PARTITIONS = Object.entries({
  'cn-': 'amazonaws.com.cn',
  'us-gov-': 'amazonaws.com',
  'eusc-': 'amazonaws.eu',
  'us-iso-': 'c2s.ic.gov',
  'us-isob-': 'sc2s.sgov.gov',
  'eu-isoe-': 'cloud.adc-e.uk',
  'us-isof-': 'csp.hci.ic.gov',
});

/** Returns the STS hosts of a region. Older clients call the global one, which only the commercial partition has. */
export function stsHosts(region: string): string[] {
  return [...partitionDomain(region) === undefined ? ['sts.amazonaws.com'] : [], `sts.${awsDomain(region)}`];
}

/** Returns the domain of the AWS services of a region. */
export function awsDomain(region: string): string {
  return `${region}.${partitionDomain(region) ?? 'amazonaws.com'}`;
}

function partitionDomain(region: string): string | undefined {
  return AWS_PARTITIONS.find(([prefix]) => region.startsWith(prefix))?.[1];
}
