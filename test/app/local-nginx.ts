import { ChildProcess, spawn } from 'child_process';
import { once } from 'events';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'fs';
import { IncomingHttpHeaders, get } from 'http';
import { AddressInfo, createServer } from 'net';
import { tmpdir } from 'os';
import { dirname, join } from 'path';
import { buffer } from 'stream/consumers';
import { setTimeout } from 'timers/promises';
import { StaticSite, StaticSiteProps } from '../../lib';
import { aChart, objectOf } from '../given';

export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** The program that `NGINX_PROGRAM` names, with the configuration of a StaticSite. Only its paths, its port and its host name are replaced. */
export class LocalNginx {
  private static readonly running: LocalNginx[] = [];

  /** `edit` changes the configuration, to simulate another machine. */
  public static async start(
    props: Partial<StaticSiteProps>, files: { [path: string]: string }, pod = 'site-5d8f7c9b6d-x2k4q', edit = (text: string) => text,
  ): Promise<LocalNginx> {
    const nginx = new LocalNginx(mkdtempSync(join(tmpdir(), 'nginx-')), await freePort());
    const { root, port } = nginx;
    LocalNginx.running.push(nginx);
    chmodSync(root, 0o755);
    const { data } = objectOf(new StaticSite(aChart(), 'site', { image: 'ghcr.io/acme/site:1.4.2', ...props }), 'ConfigMap', 'site-files');
    for (const [key, text] of Object.entries<string>(data)) {
      writeFileSync(join(root, key.replace(/.*_/, '')), edit(text).replace(/\/tmp|\/etc\/static-site|\/usr\/share\/nginx|\/dev(?=\/stdout)/g, root)
        .replace('listen 8080', 'listen 127.0.0.1:8080').replace('[::]', '[::1]').replace(/:8080/g, `:${port}`).replace(/\$hostname/g, pod));
    }
    Object.entries(files).forEach(([path, text]) => nginx.write(path, text));
    await nginx.run();
    return nginx;
  }

  public static async stopAll(): Promise<void> {
    for (const { child, root } of LocalNginx.running.splice(0)) {
      if (child?.kill()) {
        await once(child, 'exit');
      }
      rmSync(root, { recursive: true });
    }
  }

  public errorLog = '';
  private child?: ChildProcess;

  private constructor(private readonly root: string, private readonly port: number) {}

  public get accessLog(): string {
    return readFileSync(join(this.root, 'stdout'), 'utf8');
  }

  /** Writes a file of the site, with the fixed time of a reproducible build. */
  public write(path: string, text: string): void {
    const file = join(this.root, 'html', path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
    utimesSync(file, 1, 1);
  }

  public async get(path: string, headers: { [name: string]: string | undefined } = {}, host = '127.0.0.1'): Promise<Answer> {
    const [response] = await once(get({ host, port: this.port, path, headers, agent: false }), 'response');
    return { status: response.statusCode, headers: response.headers, body: String(await buffer(response)) };
  }

  private async run(): Promise<void> {
    const child = this.child = spawn(process.env.NGINX_PROGRAM!, ['-e', 'stderr', '-c', join(this.root, 'nginx.conf'), '-g', 'daemon off;']);
    child.stderr.on('data', (text) => this.errorLog += text);
    while (await this.get('/healthz').then(() => false, () => true)) {
      await setTimeout(20);
      if (child.exitCode !== null) {
        throw new Error(`nginx didn't start: ${this.errorLog}`);
      }
    }
  }
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}
