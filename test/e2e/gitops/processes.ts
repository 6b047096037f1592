import { ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, openSync } from 'node:fs';
import { AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { NAMESPACE } from '../helpers/cluster';

const LOGS = join(__dirname, '../../../dist/e2e');
const children: ChildProcess[] = [];

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** Starts a program on this machine, with its log in dist/e2e. */
export function startProgram(name: string, [program, ...args]: string[], env = {}): void {
  mkdirSync(LOGS, { recursive: true });
  const log = openSync(join(LOGS, `${NAMESPACE}-${name}.log`), 'w');
  children.push(spawn(program, args, { env: { ...process.env, ...env }, stdio: ['ignore', log, log] }));
}

/** Passes on the lines of a kubectl that follows something, and starts it again when it ends. */
export function follow(args: string[], onLine: (line: string) => void): void {
  const child = spawn(process.env.KUBECTL ?? 'kubectl', args, { stdio: ['ignore', 'pipe', 'ignore'] });
  children.push(child);
  createInterface(child.stdout).on('line', onLine);
  child.on('close', () => setTimeout(() => children.includes(child) && follow(args, onLine), 5000).unref());
}

export function stopPrograms(): void {
  children.splice(0).forEach((child) => child.kill('SIGKILL'));
}
