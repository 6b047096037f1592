import { Size } from 'cdk8s';
import { Slot } from '../../core';
import type { NetworkPolicy } from '../../pod/network';

/** The options of an Ingress that limit the size of a request. */
interface UploadLimits {
  readonly maxBodySize?: Size;
  readonly annotations?: { [key: string]: string };
}

/** Raises the space for temporary files in the pods of a policy. Pods with a `/tmp` of their own have none. */
export const GROW_TMP = new Slot<(size: Size) => void>('grow-tmp');

const NGINX_BODY_SIZE = 'nginx.ingress.kubernetes.io/proxy-body-size';
const KIBIBYTES: { [unit: string]: number } = { k: 1, m: 1024, g: 1024 ** 2 };
/** A pod has room for this many of the largest uploads at once. */
const UPLOADS = 2;

/** Makes room for the uploads that an Ingress accepts in `/tmp`, where PHP, Django, Rails and Tomcat keep them. */
export function makeUploadRoom(policy: NetworkPolicy, { maxBodySize, annotations }: UploadLimits): void {
  const [, amount = 0, unit = 'k'] = /^(\d+)([kmg])$/.exec(annotations?.[NGINX_BODY_SIZE]?.toLowerCase() ?? '') ?? [];
  const upload = maxBodySize?.toKibibytes() ?? Number(amount) * KIBIBYTES[unit];
  GROW_TMP.get(policy)?.(Size.mebibytes(UPLOADS * Math.ceil(upload / KIBIBYTES.m)));
}
