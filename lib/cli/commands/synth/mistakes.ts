import { readFileSync } from 'fs';
import { isAbsolute, relative, resolve } from 'path';
import { fileURLToPath } from 'url';
import { PACKAGE_FOLDER } from '../../system';

/** A line of a user's file. */
interface Place {
  readonly file: string;
  readonly line: number;
}

const FRAME = /^\s+at (?:.*?\()?(.+?):(\d+):\d+\)?$/;
/** The path of a construct at the start of a problem, and in the errors with which cdk8s wraps one. */
const CONSTRUCT_PATH = /^\[([^\]]*)\]|construct at path '([^']*)'/;
const HEADING = 'Validation failed with the following errors:';
/** The sources of the library are no dependency when it runs from a checkout. */
const OF_LIBRARY = ['build', 'lib'].map((folder) => resolve(PACKAGE_FOLDER, folder));

/** Returns the report of an error: each problem with its place in the user's files, and the code there. */
export function describeMistakes(error: Error): string[] {
  const placesOf = (one: Error): Place[] => placesIn(one.stack ?? '');
  const frames = placesOf(error);
  // other errors are bugs of a dependency, whose stack is needed
  if (error.name !== 'Error' && !(frames[0] && isOfUser(frames[0]))) {
    return (error.stack ?? error.message).split('\n');
  }
  const problems = error.message.split('\n').map((line) => line.trim()).filter((line) => line && line !== HEADING);
  const places = problems.map((problem) => placesOf(originOf(problem, error) ?? error).find(isOfUser));
  return problems.flatMap((problem, i) => {
    const [place, next] = [places[i], places[i + 1]];
    if (place === undefined) {
      return [`error: ${problem}`];
    }
    const isLastHere = place.file !== next?.file || place.line !== next.line;
    const code = isLastHere ? [`  | ${readFileSync(place.file, 'utf8').split('\n')[place.line - 1].trim()}`] : [];
    return [`${relative('.', place.file)}:${place.line}: error: ${problem}`, ...code];
  });
}

/** Returns the origin of the nearest construct around the one that a problem names. */
function originOf(problem: string, error: object): Error | undefined {
  // the library records where each construct was created, by its path
  const origins: Map<string, Error> = Reflect.get(error, Symbol.for('cdk8s-patterns.origins')) ?? new Map();
  const [, bracketed, quoted] = CONSTRUCT_PATH.exec(problem) ?? [];
  const ids = (bracketed ?? quoted ?? '').split('/');
  return ids.map((_, i) => origins.get(ids.slice(0, ids.length - i).join('/'))).find(Boolean);
}

function placesIn(stack: string): Place[] {
  return stack.split('\n').flatMap((text) => {
    const [, file, line] = FRAME.exec(text) ?? [];
    return file === undefined ? []
      : { file: file.startsWith('file:') ? fileURLToPath(file) : file, line: Number(line) };
  });
}

function isOfUser({ file }: Place): boolean {
  return isAbsolute(file) && !/[\\/]node_modules[\\/]/.test(file)
    && OF_LIBRARY.every((folder) => relative(folder, file).startsWith('..') || isAbsolute(relative(folder, file)));
}
