import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'fs';
import { join } from 'path';
import { ModuleKind, ScriptTarget, transpile } from 'typescript';

export const ROOT = join(__dirname, '..');

/** One line of the result. */
export interface Row {
  readonly what: string;
  readonly details: string;
  readonly ratio: number;
  /** The aim for the ratio. Undefined for lines that are only information. */
  readonly limit?: number;
}

export function median(values: number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  return sorted.length % 2 === 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
}

/** Runs `work` in a temporary folder of the checkout, where 'cdk8s-patterns' resolves to the built package. */
export function inFolder<T>(work: (folder: string) => T): T {
  mkdirSync(join(ROOT, 'dist'), { recursive: true });
  const folder = mkdtempSync(join(ROOT, 'dist', 'bench-'));
  try {
    return work(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Compiles a program of this folder, so that no TypeScript compiler is measured. Returns its path. */
export function writeProgram(folder: string, name: string): string {
  const source = readFileSync(join(__dirname, `${name}.ts`), 'utf8').replace('\'../lib\'', '\'cdk8s-patterns\'');
  const program = join(folder, `${name}.js`);
  writeFileSync(program, transpile(source, { module: ModuleKind.CommonJS, target: ScriptTarget.ES2020 }));
  return program;
}

export function print({ what, details, ratio, limit }: Row): void {
  const verdict = limit === undefined ? 'no aim' : `at most ${limit}: ${ratio <= limit ? 'ok' : 'OVER'}`;
  console.log(`${what}\n  ${ratio.toFixed(2)} times (${details}), ${verdict}`);
}
