// Replaces the compiled modules in build/ by one file for each entry point, which loads several times faster. Writes the SBOM and the licences of
// the packages that these files include.
import { readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { build } from 'esbuild';

const readPackage = (folder) => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
const own = readPackage('.');
const relativePath = (entry, path) => `./${relative(dirname(entry), path).replaceAll('\\', '/')}`;

/** Modules that the library loads with `require`, because most apps don't need them. */
const ON_DEMAND = ['build/analysis/diagram/index.js', 'build/analysis/topology/index.js'];

/**
 * Error messages contain the names of classes, and esbuild renames each class that refers to itself. Its option
 * `keepNames` also names each closure, which makes a synthesis about a third slower.
 */
const withClassNames = (source) => source + [...source.matchAll(/^(?:export )?class (\w+).* {$/gm)]
  .map(([, name]) => `Object.defineProperty(${name}, "name", { value: "${name}" });\n`).join('');

/** Modules read programs relative to their own folder, and all entry points share one copy of the library. */
const keepPaths = (entry) => ({
  name: 'keep-paths',
  setup({ onLoad, onResolve }) {
    onLoad({ filter: /\.js$/ }, ({ path }) => path.startsWith(resolve('build')) ? {
      contents: withClassNames(readFileSync(path, 'utf8'))
        .replace(/\b__dirname\b/g, `require("path").resolve(__dirname, "${relativePath(entry, dirname(path))}")`),
    } : undefined);
    onResolve({ filter: /^\./ }, ({ path, resolveDir, kind }) => {
      const file = relative('.', resolve(resolveDir, path.replace(/\/index$/, ''), 'index.js')).replaceAll('\\', '/');
      const isSeparate = file === own.main || (kind === 'require-call' && ON_DEMAND.includes(file));
      return isSeparate ? { path: relativePath(entry, file), external: true } : undefined;
    });
  },
});

const bundle = (entry) => build({
  entryPoints: [entry],
  outfile: entry,
  bundle: true,
  platform: 'node',
  target: 'node26',
  external: [...Object.keys(own.peerDependencies), 'esbuild'],
  plugins: [keepPaths(entry)],
  metafile: true,
  write: false,
  allowOverwrite: true,
});

/** Node.js caches the compiled code only of those files that are loaded after the cache is enabled. */
function writeProgram(path, text) {
  writeFileSync(join(dirname(path), 'program.js'), text.replace(/.*\n/, ''));
  const start = '#!/usr/bin/env node\nrequire("module").enableCompileCache();\nrequire("./program.js");\n';
  writeFileSync(path, start, { mode: 0o755 });
}

function writeLicences(folders) {
  const licences = folders.map((folder) => {
    const { name, version, license } = readPackage(folder);
    const file = readdirSync(folder).find((one) => /^licen[cs]e/i.test(one));
    return `${name} ${version} (${license})\n\n${readFileSync(join(folder, file), 'utf8')}`;
  });
  writeFileSync('build/THIRD-PARTY-LICENSES.txt', licences.join('\n\n'));
}

function writeSbom(folders) {
  const component = ({ name, version, license }) => ({
    type: 'library', name, version, purl: `pkg:npm/${name.replace('@', '%40')}@${version}`, licenses: [{ license: { id: license } }],
  });
  const components = folders.map(readPackage).map(component);
  const sbom = { bomFormat: 'CycloneDX', specVersion: '1.6', version: 1, metadata: { component: component(own) }, components };
  writeFileSync('build/sbom.cdx.json', `${JSON.stringify(sbom, null, 2)}\n`);
}

const entries = [...Object.values(own.bin ?? {}), ...Object.values(own.exports).flatMap((target) => target.default ?? []), ...ON_DEMAND];
const results = await Promise.all([...new Set(entries)].map(bundle));
readdirSync('build', { recursive: true }).filter((file) => file.endsWith('.js')).forEach((file) => rmSync(join('build', file)));
for (const { path, text } of results.flatMap(({ outputFiles }) => outputFiles)) {
  (text.startsWith('#!') ? writeProgram : writeFileSync)(path, text);
}

const inputs = results.flatMap(({ metafile }) => Object.keys(metafile.inputs));
const included = new Set(inputs.flatMap((file) => file.match(/^.*node_modules\/(?:@[^/]+\/)?[^/]+/) ?? []));
// dagre is published as a bundle that contains its dependency
[...included].filter((folder) => folder.endsWith('@dagrejs/dagre')).forEach((folder) => included.add(join(folder, '../graphlib')));
writeLicences([...included].sort());
writeSbom([...included].sort());
