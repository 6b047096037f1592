import { createHash } from 'crypto';
import type { KubeObject } from '../../../lib/analysis/objects';
import { Item, objectsOf } from './items';

const LENGTHS = [4, 5, 5, 8];
/** The calls of kubectl at which a run is killed. */
const KILLS = ['before apply 1', 'after apply 1', 'after apply 1', 'after apply 2', 'before delete 1'];

/** A subfolder of a project, with one file. */
interface Part {
  readonly id: string;
  readonly namespace: string;
  file: string;
  items: Item[];
}

export interface Step {
  readonly action: 'deploy' | 'apply' | 'delete' | 'forget';
  readonly edits: string[];
  /** The folder of the project, its files, and the folder in it that is the source. */
  readonly project: string;
  readonly files: { [path: string]: KubeObject[] };
  readonly source: string;
  /** What the user means to run, by subfolder. */
  readonly wanted: { [part: string]: KubeObject[] };
  readonly flags: string[];
  readonly kill?: string;
  /** Whether the first read after the apply fails. */
  readonly losesRead?: boolean;
}

/** Returns the steps of two or three projects, of charts or plain files, that share two namespaces. */
export function sequenceOf(seed: number, namespaces: string[]): Step[] {
  return new Author(seed, namespaces).steps();
}

class Author {
  private readonly projects: Part[][];
  private counter = 0;
  private version = 1;
  private draws = 0;

  constructor(private readonly seed: number, private readonly namespaces: string[]) {
    this.projects = ['a', 'b', 'c'].slice(0, this.pick([2, 2, 3])).map((name) => {
      const [isPlain, namespace] = [this.chance(0.5), namespaces[Number(this.chance(0.25))]];
      return ['api', 'web'].slice(0, this.pick([1, 2])).map((folder) => ({
        id: `${name}/${folder}`,
        namespace,
        file: isPlain ? 'deployment.yaml' : `${name}-${folder}.k8s.yaml`,
        items: [this.item(this.pick(['app', 'app', 'volume']), namespace)],
      }));
    });
    this.projects.flat().filter(() => this.chance(0.4)).forEach((part) => this.add(part));
  }

  public steps(): Step[] {
    let project = this.projects[0];
    const seen = new Set<Part[]>();
    return Array.from({ length: this.pick(LENGTHS) }, () => {
      project = this.chance(0.65) ? project : this.pick(this.projects);
      const isCalm = !seen.has(project) && this.chance(0.8);
      seen.add(project);
      return this.step(project, isCalm);
    });
  }

  private step(project: Part[], isCalm: boolean): Step {
    const chance = (share: number) => !isCalm && this.chance(share);
    const part = this.pick(project);
    const stale = chance(0.05) ? { [`${part.id}/${part.file}`]: part.items.flatMap(objectsOf) } : undefined;
    const edits = Object.entries({
      'release': () => chance(0.8) && this.release(project),
      'add': () => chance(0.25) && this.add(part),
      'remove': () => chance(0.25) && this.take(part),
      'move': () => chance(0.2) && this.move(part),
      'rename': () => chance(0.1) && this.rename(part),
      'rename chart': () => chance(0.05) && (part.file = `x${part.file}`),
      'stale file': () => stale && (part.file = `0${999 - this.counter++}-${part.file.replace(/^\d+-/, '')}`),
      'break': () => chance(0.45) && this.break(part),
    }).filter(([, edit]) => edit()).map(([name]) => name);
    const isSubset = chance(0.25);
    const byPart = (parts: Part[], keyOf: (one: Part) => string) =>
      Object.fromEntries(parts.map((one) => [keyOf(one), one.items.flatMap(objectsOf)]));
    return {
      action: chance(0.18) ? this.pick(['apply', 'apply', 'apply', 'delete', 'forget']) : 'deploy',
      edits,
      project: part.id[0],
      files: { ...stale, ...byPart(project, ({ id, file }) => `${id}/${file}`) },
      source: isSubset ? part.id : part.id[0],
      wanted: byPart(isSubset ? [part] : project, ({ id }) => id),
      flags: [chance(0.12) && '--take-over', chance(0.05) && '--no-rollback', chance(0.5) && '--allow=key-removed']
        .flatMap((flag) => flag || []),
      kill: chance(0.2) ? this.pick(KILLS) : undefined,
      losesRead: chance(0.05),
    };
  }

  private release(project: Part[]): boolean {
    this.version += 1;
    for (const item of project.flatMap(({ items }) => items)) {
      if (['app', 'volume'].includes(item.type) || this.chance(0.1)) {
        Object.assign(item, { version: this.version, fault: undefined, converts: item.converts || this.chance(0.5) });
      }
    }
    return true;
  }

  private break({ items }: Part): boolean {
    const workloads = items.filter(({ type }) => ['app', 'volume'].includes(type));
    this.pick(workloads).fault = this.pick(['crash', 'missing image']);
    return true;
  }

  /** Projects choose the same names for their settings. */
  private add(part: Part): boolean {
    const type = this.pick<Item['type']>(['app', 'app', 'Secret', 'ConfigMap']);
    const item = this.item(type, this.chance(0.85) ? part.namespace : this.pick(this.namespaces));
    return this.put(part, type === 'app' ? item : { ...item, name: 'keys', version: this.pick([0, 0, 1]) });
  }

  private move(part: Part): boolean {
    const item = this.take(part);
    return item !== undefined && this.put(this.pick(this.projects.flat()), item);
  }

  private rename({ items }: Part): boolean {
    this.pick(items).name += `-${this.counter++}`;
    return true;
  }

  private take({ items }: Part): Item | undefined {
    return items.length > 1 ? items.pop() : undefined;
  }

  private put({ items }: Part, item: Item): boolean {
    return !items.some(({ type, name }) => type === item.type && name === item.name) && items.push(item) > 0;
  }

  private item(type: Item['type'], namespace: string): Item {
    return { type, namespace, name: `${type}${this.counter++}`, version: this.version };
  }

  private chance(share: number): boolean {
    return this.random() < share;
  }

  private pick<T>(choices: T[]): T {
    return choices[Math.floor(this.random() * choices.length)];
  }

  private random(): number {
    return createHash('sha256').update(`${this.seed}/${this.draws++}`).digest().readUInt32BE() / 2 ** 32;
  }
}
