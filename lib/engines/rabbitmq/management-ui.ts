import { MemberPort, ServerTls } from '..';
import { Check } from '../../core';
import { AppProtocol } from '../../pod';
import { RabbitmqAccess, RabbitmqTag } from './definitions/access';
import { MANAGEMENT } from './ports';
import type { Settings } from './tuning';

const ENCRYPTED: MemberPort = {
  name: 'management-tls', port: 15671, forController: true, betweenMembers: true, appProtocol: AppProtocol.HTTPS,
};
/** Makes a program use that port (management.py). */
export const MANAGEMENT_TLS = { MANAGEMENT_TLS: 'true' };

/** Returns the port and settings of the management API. With TLS, the plain port remains for the member's own scripts. */
export function managementUiPort(tls: boolean): { name: string; ports: MemberPort[]; settings: Settings } {
  return tls ? {
    name: ENCRYPTED.name,
    ports: [ENCRYPTED],
    settings: {
      'management.tcp.port': String(MANAGEMENT),
      'management.ssl.port': String(ENCRYPTED.port),
      'management.ssl.cacertfile': ServerTls.AUTHORITY,
      'management.ssl.certfile': ServerTls.CERTIFICATE,
      'management.ssl.keyfile': ServerTls.KEY,
    },
  } : { name: 'management', ports: [], settings: {} };
}

/** Validates that at least one account can log in. */
export function checkManagementUi(check: Check, managementPage: boolean | undefined, access: RabbitmqAccess[]): void {
  if (managementPage !== undefined) {
    check.boolean('managementPage', managementPage);
  }
  check.that(!managementPage || access.some(({ tags = [] }) => tags.length > 0),
    `managementPage is true, but no account has a tag, which is required to log in: add one in access, such as { account: 'audit', tags: [RabbitmqTag.${RabbitmqTag.MONITORING.toUpperCase()}] }`);
}
