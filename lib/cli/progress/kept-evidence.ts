import { ConstructStatus, Diagnosis, Status, isError } from './diagnosis';

const explains = ({ evidence = [], solutions = [] }: Diagnosis): boolean =>
  solutions.length > 0 || evidence.some((line) => !line.startsWith('(') && isError(line));
const keyOf = ({ namespace, name }: ConstructStatus): string => `${namespace}/${name}`;

/** The logs of a wait. A log is lost when its container starts again, or when a Job's deadline deletes its pod. */
export class KeptEvidence {
  private readonly crashes = new Map<string, Diagnosis>();
  private readonly runs = new Map<string, Diagnosis>();

  public note({ constructs }: Status): void {
    for (const construct of constructs) {
      for (const diagnosis of construct.diagnoses) {
        if (diagnosis.cause === 'crash' && explains(diagnosis)) {
          this.crashes.set(keyOf(construct) + diagnosis.message, diagnosis);
        } else if (diagnosis.cause === 'running') {
          this.runs.set(keyOf(construct), diagnosis);
        }
      }
    }
  }

  /** Returns the status with the earlier evidence where it has none of its own. */
  public complete(status: Status): Status {
    const constructs = status.constructs.map((construct) =>
      ({ ...construct, diagnoses: construct.diagnoses.map((one) => this.completed(keyOf(construct), one)) }));
    return { ...status, constructs };
  }

  private completed(construct: string, diagnosis: Diagnosis): Diagnosis {
    const crash = this.crashes.get(construct + diagnosis.message);
    if (crash !== undefined && !explains(diagnosis)) {
      return { ...crash, state: diagnosis.state, commands: diagnosis.commands };
    }
    const run = this.runs.get(construct);
    if (run === undefined || diagnosis.cause !== 'job-failed' || diagnosis.object !== undefined) {
      return diagnosis;
    }
    const evidence = [...diagnosis.evidence ?? [], ...run.evidence ?? []];
    const solutions = run.solutions?.length ? run.solutions : diagnosis.solutions;
    return { ...diagnosis, evidence, solutions, egress: run.egress };
  }
}
