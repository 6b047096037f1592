import { spawn } from 'child_process';

/** Runs a line of the shell in a folder, as npm runs a script. Returns its exit code, and the lines of both streams. */
export function runScript(
  script: string, cwd: string, env = process.env,
): Promise<{ code: number; output: string[] }> {
  const child = spawn(script, { cwd, env, shell: true, stdio: ['ignore', 'pipe', 'pipe'] });
  let text = '';
  [child.stdout, child.stderr].forEach((stream) => stream.setEncoding('utf8').on('data', (chunk) => text += chunk));
  return new Promise((resolve, reject) => child.on('error', reject)
    .on('close', (code) => resolve({ code: code ?? -1, output: text.split(/\r?\n/).filter(Boolean) })));
}
