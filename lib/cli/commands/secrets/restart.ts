import type { KubeObject } from '../../../analysis/objects';
import { Status, constructName } from '../../progress/diagnosis';
import type { Session } from '../../cluster';
import { Reading, StatusReader, reportOf, waitForResult } from '../../progress';
import { Invocation, secondsOf } from '../../terminal';

/** Restarts apps, and returns whether all of them run again. With this field manager, Flux doesn't undo the restart. */
export async function restart(apps: KubeObject[], session: Session, invocation: Invocation): Promise<boolean> {
  const [{ kubectl, cluster, namespace }, { options, print }] = [session, invocation];
  const names = [...new Set(apps.map(constructName))];
  const annotations = { 'kubectl.kubernetes.io/restartedAt': new Date(Date.now()).toISOString() };
  print(`Restarting ${names.join(', ')}.`);
  await Promise.all(apps.map(({ kind, metadata }) => kubectl.run([
    'patch', `${kind}.apps/${metadata.name}`, `--namespace=${namespace}`, '--field-manager=flux-client-side-apply',
    '--type=merge', `--patch=${JSON.stringify({ spec: { template: { metadata: { annotations } } } })}`,
  ])));
  const reader = new StatusReader(kubectl, { namespaces: [namespace], names, withLogs: false }, cluster);
  const read = async (since?: number): Promise<Reading> => {
    const reading = await reader.read(since);
    return { ...reading, status: withoutQuotes(reading.status) };
  };
  const { status, snapshot } = await waitForResult({ read }, secondsOf(options, 'timeout'), invocation);
  print(status.state === 'done' ? 'Restarted.' : reportOf(status, snapshot.now).join('\n'));
  return status.state === 'done';
}

/** An app that rejects a value often writes it, in any encoding. So nothing is left that a pod has written. */
function withoutQuotes(status: Status): Status {
  const constructs = status.constructs.map((construct) => ({
    ...construct,
    diagnoses: construct.diagnoses.map(({ state, cause, object, commands }) =>
      ({ state, cause, message: cause.replaceAll('-', ' '), object, commands })),
  }));
  return { ...status, constructs };
}
