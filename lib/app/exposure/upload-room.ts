import type { Size } from 'cdk8s';
import { Check, Slot, quote } from '../../core';
import type { NetworkPolicy } from '../../pod/network';

/** The options of an Ingress that limit the size of a request. */
interface UploadLimits {
  readonly maxBodySize?: Size;
  readonly annotations?: { [key: string]: string };
}

/** The disk space for temporary files in the pods of a policy. */
const ROOM = new Slot<Size>('upload-room');
const NGINX_BODY_SIZE = 'nginx.ingress.kubernetes.io/proxy-body-size';
const KIBIBYTES: { [unit: string]: number } = { k: 1, m: 1024, g: 1024 ** 2 };
/** The suggested volume has room for this many uploads at once. */
const UPLOADS = 2;

/** Records how much the pods of a policy can write to `/tmp`. */
export function recordUploadRoom(policy: NetworkPolicy, room: Size): void {
  ROOM.set(policy, room);
}

/** Warns if an Ingress accepts an upload that doesn't fit into `/tmp`, where PHP, Django, Rails and Tomcat keep it. */
export function warnOfUploadRoom(check: Check, policy: NetworkPolicy, { maxBodySize, annotations }: UploadLimits): void {
  const [, amount = 0, unit = 'k'] = /^(\d+)([kmg])$/.exec(annotations?.[NGINX_BODY_SIZE]?.toLowerCase() ?? '') ?? [];
  const upload = maxBodySize?.toKibibytes() ?? Number(amount) * KIBIBYTES[unit];
  const room = ROOM.get(policy);
  if (room !== undefined && upload > room.toKibibytes()) {
    const mebibytes = Math.ceil(upload / KIBIBYTES.m);
    check.warn('upload-above-disk-limit',
      `expose accepts uploads of ${mebibytes} MiB, but a pod is evicted when /tmp has more than ${quote(room)}: `
      + `give the app volumes: { '/tmp': Volume.scratch(Size.mebibytes(${UPLOADS * mebibytes})) }`);
  }
}
