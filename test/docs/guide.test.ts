import { readFileSync } from 'fs';
import { join } from 'path';
import { folderWith, invoke } from '../cli/invoke';
import { Project, edited, newProject, stagesOf, typeErrorsOf } from '../cli/new-project';
import { MANUAL } from '../markdown';
import { sampleOf, testIfFull } from '../sweep';

const read = (file: string): string => readFileSync(join(__dirname, '../..', file), 'utf8');
const page = (name: string): string => read(`docs/guide/${name}.md`);
const diffsOf = (name: string): string[] => [...page(name).matchAll(/^```diff\n(.*?)^```/gms)].map(([, diff]) => diff);

/** The pages that begin with `init`, and those that continue with either project. */
const STARTS = ['first-project', 'your-image'];
const LATER = ['failover', 'production', 'restore'];

function patched(project: Project, diff: string): Project {
  const [old, next] = [/^\+.*\n/gm, /^-.*\n/gm].map((other) => diff.replace(other, '').replace(/^./gm, ''));
  return edited(project, old, next);
}

/** The edits that the pages describe in words. */
const IN_WORDS = [
  [' ReplicatedDatabase,', ' RecoveryTarget, ReplicatedDatabase,'],
  ['    expose: publicHost(host),\n', ''],
  ['    metrics,\n', ''],
  ['const backup = { store', 'const backup = { retention: { days: 30 }, store'],
];

/** Returns the project before the restore, and after each of its steps. */
async function projectsFrom(start: string): Promise<Project[]> {
  const written = IN_WORDS.reduce((project, [old, next]) => edited(project, old, next),
    await newProject(/ init \.\.\/myapp (.*)/.exec(page(start))![1], 'myapp'));
  const before = [start, 'failover', 'production'].flatMap(diffsOf).reduce(patched, written);
  return [0, 1, 2].map((edits) => diffsOf('restore').slice(0, edits).reduce(patched, before));
}

/** Synthesises both stages, and returns a folder with the objects of production. */
const synthesized = (project: Project): string => folderWith({ 'production.json': stagesOf(project).production });

describe('the guide', () => {
  test.each(sampleOf(STARTS, 2))('continues from %s to a restore that diff accepts', async (start) => {
    const [before, hibernated, restored] = (await projectsFrom(start)).map(synthesized);

    expect(await invoke('diff', before, hibernated)).toMatchObject({ code: 0 });
    expect(await invoke('diff', hibernated, restored)).toMatchObject({ code: 0 });
  });

  testIfFull('has edits that compile', async () => {
    const projects = await Promise.all(STARTS.map(projectsFrom));

    expect(typeErrorsOf(projects.flatMap((steps) => steps.slice(2)))).toEqual([]);
  });

  test('has no edit that these tests leave out', () => {
    expect(MANUAL.filter((file) => file.startsWith('docs/guide/') && read(file).includes('```diff')))
      .toEqual([...STARTS, ...LATER].map((name) => `docs/guide/${name}.md`).sort());
  });

  test('is linked in one order from the README, from its index, and from page to page', () => {
    const listed = (text: string): string[] =>
      [...text.matchAll(/^\d\. \[.*?\]\((?:docs\/guide\/)?([\w-]+)\.md/gm)].map(([, name]) => name);
    const names = listed(read('README.md'));

    expect(listed(page('README'))).toEqual([...names, 'terms']);
    expect(names.map((name) => /^Next: .*\((.*)\.md/m.exec(page(name))?.[1])).toEqual([...names.slice(1), undefined]);
  });
});
