import type { Check } from './check';
import { quote } from './quote';

const KUBE_SCORE = 'kube-score/ignore';
const CHECKOV = 'checkov.io/skip';

/**
 * A linter exemption: an intended finding of kube-score or checkov, with its reason. It is rendered as the annotations that these linters read.
 */
export interface Exemption {
  /**
   * The check's name in kube-score.
   *
   * @default - no check of this linter
   */
  readonly kubeScore?: string;
  /**
   * The check's id in checkov.
   *
   * @default - no check of this linter
   */
  readonly checkov?: string;
  /** Why the finding is intended, for auditors. */
  readonly reason: string;
}

/** Returns the annotations for the exemptions, in the format of each linter. */
export function exemptionAnnotations(exemptions: Exemption[]): { [key: string]: string } {
  const annotations: { [key: string]: string } = {};
  const scores = exemptions.map(({ kubeScore }) => kubeScore).filter((score) => score !== undefined);
  if (scores.length > 0) {
    annotations[KUBE_SCORE] = scores.filter((score, i) => scores.indexOf(score) === i).join(',');
  }
  exemptions
    .filter((exemption) => exemption.checkov !== undefined)
    .forEach((exemption, i) => (annotations[`${CHECKOV}${i + 1}`] = `${exemption.checkov}=${exemption.reason}`));
  return annotations;
}

/** Adds exemptions to annotations that may already contain others. */
export function addExemptions(annotations: { [key: string]: string } = {}, exemptions: Exemption[]): { [key: string]: string } {
  const known = Object.entries(annotations).filter(([key]) => key.startsWith(CHECKOV)).map(([, text]) => text.split('=')[0]);
  const scores = annotations[KUBE_SCORE]?.split(',') ?? [];
  const isFirst = ({ checkov }: Exemption, i: number) => exemptions.findIndex((other) => other.checkov === checkov) === i;
  const added = exemptions.filter((exemption, i) => exemption.checkov !== undefined && !known.includes(exemption.checkov) && isFirst(exemption, i));
  const all = [...new Set([...scores, ...exemptions.flatMap(({ kubeScore }) => kubeScore ?? [])])];
  return {
    ...annotations,
    ...(all.length > 0 ? { [KUBE_SCORE]: all.join(',') } : {}),
    ...Object.fromEntries(added.map(({ checkov, reason }, i) => [`${CHECKOV}${known.length + i + 1}`, `${checkov}=${reason}`])),
  };
}

/** Checks the exemptions of a user or an engine. */
export function checkExemptions(check: Check, prop: string, exemptions: Exemption[]): void {
  check.list(prop, exemptions, (item, exemption) => {
    const { reason, ...tools } = check.props(item, exemption);
    check.given(`${item}.reason`, reason, 'explain why the finding is intended');
    checkReason(check, `${item}.reason`, reason);
    check.that(Object.keys(tools).length > 0, `${item} names no linter check: set kubeScore or checkov`);
    Object.entries(tools).forEach(([tool, finding]) => check.string(`${item}.${tool}`, finding));
  });
}

/** The reason is rendered in an annotation. */
const MAX_REASON_LENGTH = 300;

/** Checks the reason for a linter exemption. */
export function checkReason(check: Check, prop: string, reason: string | undefined): void {
  if (reason !== undefined) {
    check.string(prop, reason);
    check.that(reason.trim() !== '' && reason.length <= MAX_REASON_LENGTH && !reason.includes('\n'),
      `${prop} must be a reason of one line and at most ${MAX_REASON_LENGTH} characters, got ${quote(reason)}: say why`);
  }
}
