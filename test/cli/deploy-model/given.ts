// Import this before any module that loads the command, because it replaces kubectl.
import { writeFileSync } from 'fs';
import { join } from 'path';
import { folderWith } from '../invoke';
import { Item, objectsOf } from './items';
import { RECORD } from './play';
import { SimulatedWorld } from './simulated-world';

export let mockWorld: SimulatedWorld;
jest.mock('../../../lib/cli/system/process', () =>
  ({ run: async (_: string, args: string[], { input }: any) => mockWorld.call(args, input) }));
beforeEach(() => mockWorld = new SimulatedWorld());

export const app = (name: string, item: Partial<Item> = {}) =>
  objectsOf({ type: 'app', namespace: 'one', name, version: 1, ...item });
export const keys = (version: number) => app('keys', { type: 'Secret', version });
export const settings = (version: number) => app('settings', { type: 'ConfigMap', version });
export const plain = (apiVersion: string, kind: string, fields: object) =>
  [{ apiVersion, kind, metadata: { name: 'plain', namespace: 'one' }, ...fields }];
export const live = (id: string) => mockWorld.cluster.objects.get(id)!;
export const dist = folderWith({});
export const running = async () =>
  (await mockWorld.objects()).map(({ metadata }) => metadata.name).filter((name) => name !== RECORD).sort().join();

export function shop(...objects: object[][]) {
  const list = { apiVersion: 'v1', kind: 'List', items: objects.flat() };
  writeFileSync(join(dist, 'shop.k8s.yaml'), JSON.stringify(list));
  return dist;
}

export async function deploy(source: string, code = 0, message: string | RegExp = '', ...flags: string[]) {
  expect(await mockWorld.deploy([source, ...flags])).toEqual({ code, output: expect.stringMatching(message) });
}
