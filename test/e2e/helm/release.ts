import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CommandResult, NAMESPACE, run } from '../helpers/cluster';

export const HELM = process.env.HELM_PROGRAM;
const RELEASE = 'e2e';
/** For Helm's own work, beyond its timeout. */
const MARGIN_SECONDS = 180;

/** Runs a command of Helm for the release, with `--wait`. */
export function helm(command: string, args: string[], seconds: number): Promise<CommandResult> {
  const options = [`--namespace=${NAMESPACE}`, '--wait', `--timeout=${seconds}s`];
  return run(HELM!, [command, RELEASE, ...args, ...options], { seconds: seconds + MARGIN_SECONDS });
}

/** Installs or upgrades the release, with a chart of these objects. */
export async function release(objects: object[], seconds: number): Promise<CommandResult> {
  const chart = mkdtempSync(join(tmpdir(), 'chart-'));
  try {
    mkdirSync(join(chart, 'templates'));
    writeFileSync(join(chart, 'Chart.yaml'), `apiVersion: v2\nname: ${RELEASE}\nversion: 1.0.0\n`);
    writeFileSync(join(chart, 'objects.yaml'), objects.map((object) => JSON.stringify(object)).join('\n---\n'));
    writeFileSync(join(chart, 'templates/all.yaml'), '{{ .Files.Get "objects.yaml" }}');
    return await helm('upgrade', [chart, '--install'], seconds);
  } finally {
    rmSync(chart, { recursive: true });
  }
}
