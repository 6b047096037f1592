import { execFileSync } from 'child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { dirname, join, relative } from 'path';
import * as ts from 'typescript';
import { compilerOptions } from '../../tsconfig.json';
import type { Programs, Results } from './release';

const ROOT = join(__dirname, '..', '..');

/** A temporary folder with the programs of a release, and any version of the library. */
export class Project {
  private readonly folder = mkdtempSync(join(tmpdir(), 'released-'));

  public constructor(private readonly programs: Programs, library = join(ROOT, 'lib')) {
    Object.entries(programs.files).forEach(([path, file]) => this.write(path, 'text' in file ? file.text : Buffer.from(file.base64, 'base64')));
    this.write('lib/index.ts', `export * from ${JSON.stringify(library)};\n`);
    // only for test/given.ts, which acknowledges warnings whether or not a program has them
    this.write('lib/core.ts', `export { Warnings, type WarningId } from ${JSON.stringify(join(library, 'core'))};\n`);
    this.write('tsconfig.json', readFileSync(join(ROOT, 'tsconfig.json')));
    symlinkSync(join(ROOT, 'node_modules'), join(this.folder, 'node_modules'));
  }

  /** The errors of the TypeScript compiler in the programs. */
  public typeErrors(): string[] {
    const { options } = ts.convertCompilerOptionsFromJson({ ...compilerOptions, noUnusedLocals: false, noUnusedParameters: false }, ROOT);
    const program = ts.createProgram(this.programs.entryPoints.map((path) => join(this.folder, path)), { ...options, allowJs: true, checkJs: true });
    return program.getSourceFiles().filter(({ fileName }) => relative(this.folder, fileName) in this.programs.files)
      .flatMap((source) => [...program.getSyntacticDiagnostics(source), ...program.getSemanticDiagnostics(source)])
      .map(({ file, messageText }) => `${relative(this.folder, file!.fileName)}: ${ts.flattenDiagnosticMessageText(messageText, '\n')}`);
  }

  /** Runs all entry points, in one child process. */
  public synth(): Results {
    const file = join(this.folder, 'results.json');
    const args = ['-r', 'cdk8s-plus-28', '-r', 'ts-node/register', join(__dirname, 'synth.js'), file, ...this.programs.entryPoints];
    execFileSync(process.execPath, args, { cwd: this.folder, stdio: 'pipe', maxBuffer: Infinity });
    return JSON.parse(readFileSync(file, 'utf8'));
  }

  public remove(): void {
    rmSync(this.folder, { recursive: true });
  }

  private write(path: string, content: string | Buffer): void {
    mkdirSync(dirname(join(this.folder, path)), { recursive: true });
    writeFileSync(join(this.folder, path), content);
  }
}
