import type { KubectlCall } from '../system';

/** Runs inside the member, because network policies allow only the controller to use its management API. */
const REQUEST_SCRIPT = `
exec 3<>/dev/tcp/127.0.0.1/15672
password=$(cat /dev/shm/system-passwords/administrator)
login=$(printf 'administrator:%s' "$password" | base64 --wrap=0)
printf '%s /api/%s HTTP/1.0\\r\\nAuthorization: Basic %s\\r\\nContent-Type: application/json\\r\\nContent-Length: %d\\r\\n\\r\\n%s' "$0" "$1" "$login" "$2" "$3" >&3
timeout 30 cat <&3`;

/** Sends a request to a member's management API. */
export async function managementRequest(kubectl: KubectlCall, pod: string, method: string, path: string, content?: object): Promise<any> {
  const json = JSON.stringify(content) ?? '';
  const command = ['bash', '-c', REQUEST_SCRIPT, method, path, String(Buffer.byteLength(json)), json];
  const response = await kubectl(['exec', pod, '-c', 'rabbitmq', '--', ...command], { seconds: 40 });
  const [head, body] = response.split('\r\n\r\n');
  if (!/^\S+ 20\d /.test(head)) throw new Error(`${pod}: ${path}: ${head.split('\r')[0]} ${body?.slice(0, 300)}`);
  return body && JSON.parse(body);
}

/** The pod name in the name of a RabbitMQ node. */
export const memberOf = (node: string): string => node.split('@')[1].split('.')[0];

/** A replica of a quorum queue. */
export interface QueueReplica {
  readonly member: string;
  readonly state: string;
  readonly votes: boolean;
  /** The last applied entry of the queue's log. */
  readonly applied: number;
}

/** Returns the replicas of `<virtual host>/<queue>`. */
export async function queueReplicas(kubectl: KubectlCall, pod: string, queue: string): Promise<QueueReplica[]> {
  const found = await managementRequest(kubectl, pod, 'GET', `queues/quorum/${queue}/status`);
  return found.map((copy: Record<string, any>) => ({
    member: memberOf(copy['Node Name']), state: copy['Raft State'], votes: copy.Membership === 'voter', applied: copy['Last Applied'],
  }));
}
