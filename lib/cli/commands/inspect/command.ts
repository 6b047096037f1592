import { KubeObject, ObjectSet, commandLine } from '../../../analysis/objects';
import { TASK_LABEL } from '../../progress/diagnosis';
import { NAMESPACE_OPTIONS, commandFor, openSession } from '../../cluster';
import { Server, execIn, primaryOf, serverCalled } from '../../databases';
import { Command, ExitCode, InputError } from '../../terminal';
import { Context, findingsOf } from './findings';
import type { Inspector } from './inspector';
import { MYSQL } from './mysql';
import { plainClientsOfPoolers } from './pooler-clients';
import { POSTGRESQL } from './postgresql';
import { inspectionOf, reportOf, scriptOf } from './report';

const INSPECTORS = new Map([['postgresql', POSTGRESQL], ['mysql', MYSQL]]);
/** The limit for all checks together. Those that have ended by then are reported. */
const TOTAL_SECONDS = 45;

/** `cdk8s-patterns inspect`. */
export const command: Command = {
  usage: ['NAME [options]'],
  details: 'It only reads, and waits for no lock. The exit code is 1 if it finds a problem.',
  options: {
    database: { value: 'NAME', description: 'The database, instead of the first declared one' },
    pod: { value: 'NAME', description: 'The member, instead of the primary' },
    ...NAMESPACE_OPTIONS,
  },
  async run(invocation) {
    const { args: [name, surplus], options, print, warn } = invocation;
    if (surplus !== undefined) {
      throw new InputError(`inspect takes one NAME, got also '${surplus}': leave it out`);
    }
    const session = await openSession(invocation, { builtInOnly: true });
    let pods: KubeObject[] = [];
    const server = await serverCalled(name, session, options.database, (members, objects) => {
      pods = objects.ofType('Pod');
      return options.pod === undefined ? primaryOf(members, objects) : memberCalled(options.pod, members, objects);
    });
    const inspector = INSPECTORS.get(server.engine);
    if (inspector === undefined) {
      throw new InputError(`inspect needs PostgreSQL or MySQL, and ${name} is ${server.engine}: use status, or shell`);
    }
    const client = ['timeout', String(TOTAL_SECONDS), ...server.client, ...inspector.arguments];
    const exec = execIn(server, ['sh', '-c', '"$@" 2>&1; true', 'sh', ...client], '--stdin');
    const [{ stdout, errors }, ofPoolers] = await Promise.all([
      server.session.kubectl.attempt(exec, { input: scriptOf(inspector) }), plainClientsOfPoolers(server, pods),
    ]);
    const inspection = inspectionOf(inspector, stdout);
    const complaints = [...new Set([...errors, ...inspection.errors])];
    if (inspection.incomplete.length === Object.keys(inspector.queries).length) {
      throw new InputError(`${server.pod} doesn't answer: ${complaints[0] ?? 'no check has ended in time'}`);
    }
    complaints.slice(0, 5).forEach((line) => warn(line));
    const context = contextOf(server, inspector, pods);
    if (ofPoolers === undefined) {
      inspection.incomplete.push('the clients of the pooler');
    }
    const plain = [...inspection.results.plain ?? [], ...ofPoolers ?? []];
    const findings = findingsOf({ ...inspection.results, plain }, context);
    print(reportOf(inspector, inspection, findings, context));
    return findings.length > 0 ? ExitCode.FAILED : inspection.incomplete.length > 0 ? ExitCode.ERROR : ExitCode.OK;
  },
};

function memberCalled(pod: string, members: KubeObject, objects: ObjectSet): string {
  const names = objects.ofType('Pod').map(({ metadata }) => metadata)
    .filter(({ ownerReferences }) => ownerReferences?.[0].uid === members.metadata.uid).map(({ name }) => name);
  if (!names.includes(pod)) {
    throw new InputError(`--pod must be a member of ${members.metadata.name}, got '${pod}': `
      + `use one of ${names.join(', ')}`);
  }
  return pod;
}

/** The ID of a session holds on one member only, so a statement for a replica runs in its pod. */
function contextOf(server: Server, inspector: Inspector, pods: KubeObject[]): Context {
  const { name, pod, session } = server;
  const isReplica = pods.find(({ metadata }) => metadata.name === pod)?.metadata.labels?.role !== 'primary';
  return {
    kill: inspector.kill,
    clientAt: (address) => {
      const found = pods.find(({ status }) => status.phase === 'Running' && status.podIP === address)?.metadata;
      const labels = found?.labels ?? {};
      const suffix = labels['app.kubernetes.io/component'] === 'pooler' ? '-pooler' : '';
      const workload = labels[TASK_LABEL] ?? labels['app.kubernetes.io/instance'];
      return found ? (workload ?? found.name) + suffix : address ?? 'localhost';
    },
    commandFor: (statement, database = server.database?.name) => {
      const scope = database === undefined ? [] : [`--database=${database}`];
      const execute = [inspector.execute, statement];
      return isReplica
        ? commandLine('kubectl', ...session.kubectl.flags, ...execIn(server, [...server.client, ...execute]))
        : commandFor(session, 'shell', name, ...scope, '--', ...execute);
    },
  };
}
