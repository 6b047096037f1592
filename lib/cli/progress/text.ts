import { ConstructStatus, Diagnosis, Snapshot, Solution, Status, linesOf } from './diagnosis';
import { durationText, forTerminal, textTable } from '../terminal';

const HEADINGS = ['NAME', 'KIND', 'STATE', 'PODS', 'MEMORY', 'VERSION', 'PRIMARY', 'BACKUP', 'DRILL', 'WHY'];
/** The objects of a kind that are named. */
const MAX_NAMES = 3;

/** Returns a table with a line for each construct, and then the evidence and the solutions. With `isBrief`, the table doesn't repeat them. */
export function reportOf({ constructs, notChecked }: Status, now: number, isBrief = false, memory = new Map<string, string>()): string[] {
  const rows = constructs.map((one) => isBrief && one.diagnoses.length > 0 && hasDetails(one.diagnoses[0]) ? { ...one, diagnoses: [] } : one);
  const tables = [...Map.groupBy(rows, ({ namespace }) => namespace)].map(([namespace, own]) =>
    tableOf(namespace, own, now, memory));
  const details = constructs.flatMap((construct) => construct.diagnoses.filter(hasDetails).map((diagnosis) => detailsOf(construct, diagnosis)));
  const unchecked = notChecked.length > 0 ? [[forTerminal(`not checked: ${listOf(notChecked)}`)]] : [];
  return [...tables, ...details, ...unchecked].flatMap((block) => [...block, '']);
}

/** Returns how many constructs are in each state. */
export function summaryOf({ constructs }: Status): string {
  return ['done', 'waiting', 'failed'].map((state) => `${constructs.filter((construct) => construct.state === state).length} ${state}`).join(', ');
}

/** Lines for a log, with a key that stays the same while there is nothing new to tell. */
export interface News {
  readonly key: string;
  readonly lines: string[];
  readonly diagnosis?: Diagnosis;
}

/** Returns what there is to tell of a construct during a wait. The details of a failure are left to the report. */
export function newsOf(construct: ConstructStatus, unshown: (diagnosis: Diagnosis) => Diagnosis): News[] {
  const { namespace, name, kind, state, diagnoses } = construct;
  if (state === 'failed') {
    return [];
  }
  const line = [`${namespace}/${name}`, state, diagnoses[0]?.message].filter(Boolean).join(': ');
  // an app that crashes fails within a minute, but a Job may be retried for ten
  const early = diagnoses.filter((one) => hasDetails(one) && (one.cause !== 'crash' || kind.toLowerCase() === 'job'));
  const details = early.map(inProgress).map((diagnosis): News => {
    const key = JSON.stringify([namespace, name, diagnosis.message, diagnosis.solutions]);
    return { key, diagnosis, lines: detailsOf(construct, unshown(diagnosis)) };
  });
  return early.includes(diagnoses[0]) ? details : [{ key: line, lines: [line] }, ...details];
}

/** The egress of a pod that still has time would read like advice. */
const inProgress = (one: Diagnosis): Diagnosis => one.state === 'waiting' ? { ...one, egress: undefined } : one;

function hasDetails({ evidence = [], solutions = [], commands = [] }: Diagnosis): boolean {
  return evidence.length + solutions.length + commands.length > 0;
}

function tableOf(namespace: string, constructs: ConstructStatus[], now: number, memory: Map<string, string>): string[] {
  const rows = constructs.map(({ name, kind, version = '', state, pods, primary = '', lastBackup, lastDrill, diagnoses }) => [
    name, kind, state, pods ? `${pods.ready}/${pods.wanted}` : '', memory.get(`${namespace}/${name}`) ?? '', version, primary,
    ageOf(lastBackup, now), ageOf(lastDrill, now), diagnoses[0]?.message ?? '',
  ]);
  const isUsed = HEADINGS.map((_, column) => rows.some((row) => row[column] !== ''));
  const cells = [HEADINGS, ...rows].map((row) => row.filter((_, column) => isUsed[column]));
  return textTable({ title: `Namespace ${forTerminal(namespace)}`, rows: cells }).split('\n');
}

/** Returns a text such as `5m ago`. */
export function ageOf(time: string | undefined, now: number): string {
  return time ? `${durationText(Math.floor(Math.max(0, now - Date.parse(time)) / 1000))} ago` : '';
}

function detailsOf({ namespace, name }: ConstructStatus, diagnosis: Diagnosis): string[] {
  const { state, message, object, evidence = [], commands = [], egress, solutions = [] } = diagnosis;
  return [
    `${namespace}/${name}: ${state === 'done' ? 'note' : state}: ${message}${object ? ` (${object})` : ''}`,
    ...evidence.map((line) => `  | ${line}`),
    ...solutions.flatMap(solutionLines),
    ...egress ? [`  its NetworkPolicies allow this egress: ${egress.join('; ') || 'none'}`] : [],
    ...commands.map(({ shows, command }) => `  ${shows}: ${command}`),
  ].map(forTerminal);
}

function solutionLines({ advice, prop, code, isGuess }: Solution, index: number): string[] {
  const label = index > 0 ? 'or' : isGuess ? 'solution (a guess)' : 'solution';
  return [`  ${label}: ${advice}${prop && !code ? ` (see ${prop})` : ''}`, ...code ? [`      ${code}${/^\w+: /.test(code) ? ',' : ''}`] : []];
}

function listOf(objects: string[]): string {
  return [...Map.groupBy(objects, (object) => object.split(' ')[0])]
    .flatMap(([kind, ofKind]) => ofKind.length > MAX_NAMES ? `${ofKind.length} of the kind ${kind}` : ofKind).join(', ');
}

/** Returns the logs that were read of the pods that a failure names, without credentials and the lines that were shown. */
export function logsOfFailure({ constructs }: Status, { logs }: Snapshot, isShown: (line: string) => boolean): string[] {
  const named = constructs.flatMap(({ diagnoses }) => diagnoses).filter(({ state }) => state === 'failed').map(({ object }) => object);
  const byText = new Map(Object.entries(logs).filter(([key, log]) => log && named.includes(`Pod ${key.split('/')[1]}`))
    .map(([key, log]) => [log, key]));
  return [...byText].flatMap(([log, key]) => {
    const lines = linesOf(log);
    const rest = lines.filter((line) => !isShown(line)).map((line) => `  ${line}`);
    return rest.length === 0 ? [] : [`the end of the log ${key}${rest.length < lines.length ? ', without the lines above' : ''}:`, ...rest];
  });
}
