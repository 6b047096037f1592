import { KubeObject, ObjectSet, displayName, idOf } from '../../../lib/analysis/objects';
import { IMAGES, containerOf, contentOf, isBroken, versionOf } from './items';
import type { Outcome } from './play';
import type { Step } from './sequence';

/** Checks each step by what the users have done and seen. It reads no record and no mark. */
export class Referee {
  /** The subfolders whose last deploy has left an object in the cluster, by its UID. */
  private readonly holders = new Map<string, Set<string>>();
  /** `PROJECT OBJECT` for all that a project has ever given to `deploy`. */
  private readonly offered = new Set<string>();

  /** Returns the rules that a step has broken. */
  public judge(step: Step, outcome: Outcome, before: ObjectSet, after: ObjectSet): string[] {
    if (step.action === 'forget') {
      // only the record distinguishes the plain files of one project
      this.holders.forEach((parts, uid) => this.holders.set(uid, new Set([...parts].map((part) => part[0]))));
    }
    if (step.action !== 'deploy') return [];
    const read = Object.entries(step.files).filter(([path]) => path.startsWith(step.source));
    const declared = new ObjectSet(read.flatMap(([, objects]) => objects));
    declared.all.forEach((object) => this.offered.add(`${step.project} ${idOf(object)}`));
    const violations = [
      ...before.all.flatMap((old) =>
        broken(idOf(old), this.rulesFor(old, after.get(idOf(old)), declared, step, outcome))),
      ...Object.values(step.wanted).flat().flatMap((object) => broken(idOf(object), {
        'exit 0, but the source doesn\'t run': outcome.code === 0
          && (isBroken(object) || contentOf(object) !== contentOf(after.get(idOf(object)))),
      })),
      ...broken('the run', {
        'no result, and no reason': outcome.code === 2 && !/with --take-over$/.test(outcome.output.trimEnd()),
        'a sound source has failed': /^(Failed|Still waiting)/m.test(outcome.output) && !declared.all.some(isBroken),
        'a rollback has failed': outcome.output.includes('hasn\'t succeeded either'),
      }),
    ];
    this.note(step, outcome, declared, after);
    return violations;
  }

  private rulesFor(old: KubeObject, now: KubeObject | undefined, declared: ObjectSet, step: Step, outcome: Outcome) {
    const { code, output } = outcome;
    const given = declared.get(idOf(old));
    const isGone = now?.metadata.uid !== old.metadata.uid;
    const isChanged = !isGone && contentOf(now) !== contentOf(old);
    const isUnwanted = isChanged && contentOf(now) !== contentOf(given);
    const holders = [...this.holders.get(old.metadata.uid) ?? []];
    const isForeign = holders.some((part) => part !== step.project && !(part in step.wanted))
      && !(given && step.flags.includes('--take-over'));
    const isRolledBack = output.includes('rolling back');
    const hasConverted = [old, isRolledBack ? given : old].some((one) => containerOf(one)?.image === IMAGES[1]);
    return {
      'deleted, although another source has it': isGone
        && (isForeign || !this.offered.has(`${step.project} ${idOf(old)}`)),
      'overwritten, although another source has it': isChanged && isForeign,
      'deleted without a plan or a success': isGone && (Boolean(code) || !output.includes(`  - ${displayName(old)}\n`)),
      'its data is gone': isGone && ['PersistentVolumeClaim', 'Secret'].includes(old.kind),
      'an older version runs': isUnwanted && old.kind === 'Deployment' && versionOf(now!) < versionOf(old),
      'neither as before nor as declared': isUnwanted,
      'an old image runs on converted data': hasConverted && containerOf(now)?.image === IMAGES[0]
        && contentOf(now) !== contentOf(given),
      'rolled back, although its new version has served': isRolledBack && containerOf(given) !== undefined
        && !isBroken(given!) && contentOf(given) !== contentOf(old),
      'rolled back, but not as before': output.includes('and rolled back') && isChanged,
      'rolled back to a broken version': isRolledBack && given !== undefined && isBroken(old),
    };
  }

  private note({ wanted, flags }: Step, { code, output }: Outcome, declared: ObjectSet, after: ObjectSet): void {
    if (code === 2 || output.includes('Nothing was changed')) return;
    for (const object of after.all) {
      const isTaken = flags.includes('--take-over') && declared.get(idOf(object));
      const parts = new Set(isTaken ? [] : this.holders.get(object.metadata.uid));
      for (const [part, objects] of Object.entries(wanted)) {
        if (!objects.map(idOf).includes(idOf(object))) {
          [part, part[0]].forEach((one) => output.includes('and rolled back') || parts.delete(one));
        } else if (code === 0 || output.includes('not rolled back')) {
          parts.add(part);
        }
      }
      this.holders.set(object.metadata.uid, parts);
    }
  }
}

function broken(subject: string, rules: { [rule: string]: boolean }): string[] {
  return Object.keys(rules).filter((rule) => rules[rule]).map((rule) => `${subject}: ${rule}`);
}
