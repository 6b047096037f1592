import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { AppConfig, FileSource } from '../../../lib';
import { aChart, aWorker, objectsOf } from '../../given';
import { podOf } from '../given';

const root = mkdtempSync(join(tmpdir(), 'folders-'));
afterAll(() => rmSync(root, { recursive: true }));

function folderWith(text: string) {
  mkdirSync(join(root, text), { recursive: true });
  writeFileSync(join(root, text, 'file'), text);
  return { files: { '/etc/app': FileSource.localFolder(join(root, text)) } };
}

describe.each(['files', 'config'])('folders at one path in %s, a sidecar and an init container', (prop) => {
  test.each(['aaa', 'aab', 'aba', 'abb', 'abc'])('have their own content, and share a volume only if it is the same: %s', (texts) => {
    const [main, sidecar, init] = [...texts].map(folderWith);
    const chart = aChart();
    const { containers, initContainers, volumes } = podOf(aWorker(chart, {
      ...prop === 'files' ? main : { config: [new AppConfig(chart, 'shared', main)] },
      sidecars: [{ name: 'sidecar', command: ['run'], ...sidecar }],
      init: [{ name: 'init', command: ['run'], ...init }],
    }));

    const names = [...containers, ...initContainers].map(({ volumeMounts }) => volumeMounts.find(({ mountPath }: any) => mountPath === '/etc/app').name);
    const contents = names.map((volume) => volumes.find(({ name }: any) => name === volume).configMap)
      .map(({ name, items }) => objectsOf(chart).find(({ metadata }) => metadata.name === name).data[items[0].key]);
    expect(contents.join('')).toBe(texts);
    expect(new Set(names).size).toBe(new Set(texts).size);
  });
});
