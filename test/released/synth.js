// Runs programs, and saves the objects of the YAML files that they write as JSON: node synth.js RESULTS ENTRY-POINT…
const { mkdtempSync, readFileSync, readdirSync, statSync, writeFileSync } = require('node:fs');
const { join, resolve } = require('node:path');
const { loadAll } = require('js-yaml');

/** Drops the source code of programs in containers, which is most of a manifest, and is free to change. */
const withoutSourceCode = (key, value) => /\.(py|sh)$/.test(key) ? '' : value;

function run(entryPoint) {
  const outdir = mkdtempSync('dist-');
  process.env.CDK8S_OUTDIR = outdir;
  try {
    require(resolve(entryPoint));
  } catch (error) {
    return { manifests: {}, error: String(error) };
  }
  const objectsOf = (file) => loadAll(readFileSync(join(outdir, file), 'utf8')).filter(Boolean);
  const files = readdirSync(outdir, { recursive: true }).filter((file) => statSync(join(outdir, file)).isFile());
  // the number in front of a file name is only the order of charts
  return { manifests: Object.fromEntries(files.map((file) => [file.replace(/(?<=^|\/)\d+-/, ''), objectsOf(file)])) };
}

const [results, ...entryPoints] = process.argv.slice(2);
writeFileSync(results, JSON.stringify(Object.fromEntries(entryPoints.map((path) => [path, run(path)])), withoutSourceCode));
