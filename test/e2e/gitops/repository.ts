import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { IncomingMessage, ServerResponse, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';

/** Controllers in the pods of kind need this machine's address in kind's network. */
const ADDRESS = process.env.E2E_GIT_ADDRESS ?? '127.0.0.1';
const SETTINGS = ['user.name=test', 'user.email=test@example.com', 'commit.gpgsign=false'];

/** A Git repository with the folder `dist/production`, which is served read-only by Git's smart HTTP protocol. */
export class Repository {
  public readonly folder = mkdtempSync(join(tmpdir(), 'gitops-'));
  public readonly dist = join(this.folder, 'dist/production');
  public revision = '';
  private readonly server = createServer((request, response) => {
    this.respond(request, response).catch((error) => response.writeHead(500).end(String(error)));
  });

  public get url(): string {
    return `http://${ADDRESS}:${(this.server.address() as AddressInfo).port}/deployments.git`;
  }

  public async start(): Promise<void> {
    this.git(['init', '--quiet', '--initial-branch=main']);
    await once(this.server.listen(0, ADDRESS), 'listening');
  }

  public commit(write: (dist: string) => void): void {
    rmSync(this.dist, { recursive: true, force: true });
    mkdirSync(this.dist, { recursive: true });
    write(this.dist);
    this.git(['add', '--all', '--force']);
    this.git(['commit', '--quiet', '--allow-empty', '--no-verify', '--message=change']);
    this.revision = String(this.git(['rev-parse', 'HEAD'])).trim();
  }

  /** The files of a commit, which are also served as `<url>/<revision>.tar.gz`. */
  public archive(revision: string): Buffer {
    return this.git(['archive', '--format=tar.gz', revision]);
  }

  public stop(): void {
    this.server.close();
    rmSync(this.folder, { recursive: true });
  }

  private async respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [, revision] = /([0-9a-f]{40})\.tar\.gz$/.exec(request.url!) ?? [];
    const upload = ['upload-pack', '--stateless-rpc'];
    if (revision) {
      response.end(this.archive(revision));
    } else if (request.method === 'GET') {
      response.setHeader('content-type', 'application/x-git-upload-pack-advertisement');
      response.end(`001e# service=git-upload-pack\n0000${this.git([...upload, '--advertise-refs', '.'])}`);
    } else {
      const body = await buffer(request);
      response.setHeader('content-type', 'application/x-git-upload-pack-result');
      response.end(this.git([...upload, '.'], request.headers['content-encoding'] ? gunzipSync(body) : body));
    }
  }

  private git(args: string[], input?: Buffer): Buffer {
    const options = { cwd: this.folder, input, maxBuffer: Infinity };
    return execFileSync('git', [...SETTINGS.flatMap((setting) => ['-c', setting]), ...args], options);
  }
}
