import { InputError, forTerminal, sizeText, textTable } from '../../terminal';

/** What a path holds: the last line that an engine's backup Job prints for the argument `list`. Times are in UTC. */
export interface Listing {
  readonly path: string;
  readonly backups: {
    readonly name: string;
    readonly finished?: string;
    readonly bytes?: number;
    readonly problem?: string;
    /** The major version that restores it, if the path has several. */
    readonly version?: string;
  }[];
  /** The times to which it can be restored. */
  readonly windows: { readonly from: string; readonly to: string }[];
  readonly problems: string[];
}

/** Returns the listing in a log. Standard error can overtake it, so it is the last line that is one. */
export function parseListing(log: string): Listing {
  const lines = log.split('\n').filter((line) => line.trim() !== '');
  const listing = lines.map(parseLine).filter(Boolean).pop();
  if (listing === undefined) {
    throw new InputError(`the pod has printed no listing: ${lines.slice(-3).join(' | ') || 'its log is empty'}`);
  }
  return listing;
}

function parseLine(line: string): Listing | undefined {
  try {
    const listing = JSON.parse(line);
    const isValid = [listing.backups, listing.windows].every((list) => list.every((item: unknown) => item instanceof Object))
      && Array.isArray(listing.problems);
    return isValid ? listing : undefined;
  } catch {
    return undefined;
  }
}

/** Whether the path has a backup, and everything in it is usable. */
export function isSound({ backups, problems }: Listing): boolean {
  return backups.length > 0 && problems.length === 0 && !backups.some(({ problem }) => problem);
}

/** Returns the tables of a listing. */
export function listingText({ path, backups, windows, problems }: Listing): string {
  const table = (title: string, headings: string[], rows: unknown[][]) => rows.length === 0 ? `${title}: none`
    : textTable({ title, rows: [headings, ...rows.map((row) => row.map((cell) => String(cell ?? '')))] });
  const hasProblem = backups.some(({ problem }) => problem);
  // a path that can't be read isn't known to be empty
  const isUnread = backups.length === 0 && problems.length > 0;
  return [
    ...isUnread ? [] : [
      table(`Backups in ${forTerminal(String(path))}`, ['name', 'finished', 'size', hasProblem ? 'problem' : ''],
        backups.map(({ name, finished, bytes, problem, version }) => [version ? `${name} (version ${version})` : name, finished, sizeText(bytes), problem])),
      table('Times to which it can be restored', ['from', 'to'], windows.map(({ from, to }) => [from, to])),
    ],
    ...problems.length === 0 ? [] : [
      [`Problems of ${path}`, ...problems.map((problem) => `  ${problem}`)].map(forTerminal).join('\n'),
    ],
  ].join('\n\n');
}
