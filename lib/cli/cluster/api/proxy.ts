import { spawn } from 'child_process';
import { once } from 'events';
import { constants, mkdtempSync } from 'fs';
import { access } from 'fs/promises';
import { Agent, IncomingMessage, get } from 'http';
import type { Socket } from 'net';
import { tmpdir } from 'os';
import { join } from 'path';
import { isatty } from 'tty';

const START_MS = 10_000;
/** The requests at one time. kubectl sends them over one connection. */
const MAX_SOCKETS = 32;
/**
 * Becomes kubectl, beside a process that ends it with its credential plugin, and removes the folder `$0`. That process
 * waits for the end of its pipe, so it also acts when this program is killed.
 */
const WITH_WATCHDOG = `(trap '' HUP TERM; read -r _ <&3; rm -r "$0"; kill $$ $(pgrep -P $$)) > /dev/null 2>&1 &
exec "$@" 3<&-`;

/** How kubectl is started for one context. */
export interface ProxyProps {
  /** Returns the program with its flags, for each start. */
  readonly command: () => string[];
  readonly env: NodeJS.ProcessEnv;
  /** Gets the standard error, which has the messages of a credential plugin. */
  readonly onMessage: (text: string) => void;
}

/**
 * `kubectl proxy`, which logs in as each other call of kubectl does. It passes on only reads, and listens on a socket
 * in a private folder, never on a port.
 */
export class ApiProxy {
  private readonly agent = new Agent({ keepAlive: true, maxSockets: MAX_SOCKETS });
  private socket: Promise<string | undefined>;

  public constructor(private readonly props: ProxyProps) {
    // Node.js can't connect to such a socket on Windows
    this.socket = process.platform === 'win32' ? Promise.resolve(undefined) : this.start().catch(() => undefined);
  }

  /** It doesn't serve if a wrapper runs kubectl on another machine or as another user, or without a folder. */
  public async isServing(): Promise<boolean> {
    return await this.socket !== undefined;
  }

  /** Sends a request, and passes its response to `read`. A stream that may stay open doesn't hold up the others. */
  public async get<T>(
    path: string, options: { accept?: string; signal?: AbortSignal; isStream?: boolean },
    read: (response: IncomingMessage) => Promise<T>,
  ): Promise<T> {
    const { accept = 'application/json, */*', signal, isStream } = options;
    const send = async (socketPath?: string): Promise<T> => {
      const request = get({ socketPath, path, signal, agent: isStream ? false : this.agent, headers: { accept } });
      return read((await once(request, 'response'))[0]);
    };
    const used = this.socket;
    try {
      return await send(await used);
    } catch (error) {
      if (!['ECONNRESET', 'ECONNREFUSED', 'ENOENT', 'EPIPE'].includes((error as NodeJS.ErrnoException).code!)) {
        throw error;
      }
      // Ctrl-C also ends kubectl, and a clean-up still has to read
      if (this.socket === used) {
        this.socket = this.start().then((socket) => socket ?? used);
      }
      return send(await this.socket);
    }
  }

  private async start(): Promise<string | undefined> {
    const { command, env, onMessage } = this.props;
    const folder = mkdtempSync(join(tmpdir(), 'api-'));
    const socket = join(folder, 'socket');
    const args = ['proxy', `--unix-socket=${socket}`, '--append-server-path', '--reject-methods=POST,PUT,PATCH,DELETE'];
    const child = spawn('/bin/sh', ['-c', WITH_WATCHDOG, folder, ...command(), ...args],
      { env, stdio: [isatty(0) ? 'inherit' : 'ignore', 'pipe', 'pipe', 'pipe'] });
    const [, stdout, stderr, watchdog] = child.stdio as unknown as Socket[];
    child.once('exit', () => watchdog.destroy());
    // it prints one line when it listens
    const isServing = await once(stdout, 'readable', { signal: AbortSignal.timeout(START_MS) })
      .then(() => access(socket, constants.W_OK)).then(() => true, () => false);
    if (isServing) {
      stderr.setEncoding('utf8').on('data', onMessage);
    } else {
      watchdog.destroy();
    }
    [child, stdout, stderr, watchdog].forEach((handle) => handle.unref());
    return isServing ? socket : undefined;
  }
}
