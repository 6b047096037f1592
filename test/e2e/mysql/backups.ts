import { get, kubectl, sleep, waitFor } from '../helpers/cluster';
import { STORE_POD_PORT } from '../helpers/object-store';
import { print } from '../helpers/scenario';

export const JOB_SECONDS = 900;

export const now = (): number => Date.now() / 1000;
export const since = (began: number): string => `${(now() - began).toFixed(0)} s`;

/** Waits until a task has one of these results after a time; returns its message. */
export const result = (after: number, ...keys: string[]): Promise<string> => waitFor(keys.join(' or '), JOB_SECONDS, async () => {
  await sleep(2);
  const { data = {} } = await get('configmap/posts-backup-status');
  const key = keys.find((one) => one in data && JSON.parse(data[one]).at > after);
  return key && `${key}: ${JSON.parse(data[key]).message}`;
});
export const archived = () => result(now(), 'archive.success');

export async function runJob(task: string, point = 60): Promise<string> {
  const began = now();
  await kubectl(['create', 'job', `--from=cronjob/posts-${task}`, `${task}-${Date.now()}`]);
  const text = `${await result(began, `${task}.success`, `${task}.failure`)} (${since(began)})`;
  print(point, text);
  return text;
}

export function withoutStoreAccess({ kind, spec }: any): void {
  if (kind === 'NetworkPolicy') spec.egress = spec.egress?.filter(({ ports }: any) => !ports?.some(({ port }: any) => port === STORE_POD_PORT));
}
