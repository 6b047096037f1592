const MAX_LINE = 500;
/** The logs of kubectl, and the lines in which it repeats a patch, which may have the values of a Secret. */
const NOISE = [
  /^([EWI]\d{4} |\{"|to:$|Resource: |Name: |No resources found|$)/,
  /error when (applying patch|retrieving current configuration of):$/,
];
const NOISE_IN_LINE = /((from server )?for: |error when \w+ )"STDIN": |patch: Invalid value: "(\\.|[^"\\])*": /g;
/** The starts of the errors that only kubectl writes. */
const OF_KUBECTL = [
  /^(Error from server|Unable to connect to the server|The connection to the server|The .* is invalid)/,
  /^(error: )?(error (when|validating) |resource mapping not found|unable to (recognize|decode)|Apply failed with)/,
];
/** kubectl's advice after a conflict, which has ten lines. */
const CONFLICT_ADVICE = /^Please review the fields above[^]*?server-side-apply\/#conflicts$/gm;

/** The standard error of kubectl, by its author. */
export interface Messages {
  /** Why kubectl has failed. */
  readonly errors: string[];
  /** The warnings of kubectl and of the API server. */
  readonly warnings: string[];
  /** The lines of a credential plugin or of a wrapper. */
  readonly others: string[];
}

/** Divides the standard error. kubectl writes its errors last, when a credential plugin has ended. */
export function messagesIn(stderr: string, hasFailed: boolean): Messages {
  const all = stderr.replace(CONFLICT_ADVICE, '').split(/\r?\n/);
  const isWarning = (line: string): boolean => line.startsWith('Warning:');
  const lines = all.filter((line) => !isWarning(line));
  const starts = [
    lines.findIndex((line) => OF_KUBECTL.some((pattern) => pattern.test(line))),
    hasFailed ? lines.map((line) => line.startsWith('error: ')).lastIndexOf(true) : lines.length,
  ];
  const start = starts.find((index) => index >= 0) ?? 0;
  return {
    errors: hasFailed ? cleaned(lines.slice(start)) : [],
    warnings: [...new Set(all.filter(isWarning))],
    others: cleaned(lines.slice(0, start), Infinity),
  };
}

function cleaned(lines: string[], length = MAX_LINE): string[] {
  const relevant = lines.filter((line) => !NOISE.some((pattern) => pattern.test(line)));
  return [...new Set(relevant.map((line) => line.replace(NOISE_IN_LINE, '').slice(0, length)))];
}
