// Prints the Python examples of the site as JSON, each with the YAML that its TypeScript original renders. examples.py compares them.
import cdk8s from 'cdk8s';
import ts from 'typescript';
import library from '../../build/index.js';
import { translatedExamples } from '../../docs/site/examples.mjs';

const { DatabaseEngine, PatternApp, PostgresVersion, ReplicatedDatabase, StatelessWebApp } = library;

function render(source) {
  const app = new PatternApp();
  const chart = new cdk8s.Chart(app, 'shop', { namespace: 'shop' });
  const engine = DatabaseEngine.postgresql({ version: PostgresVersion.V17 });
  const orders = new ReplicatedDatabase(chart, 'orders', { engine, storage: { size: cdk8s.Size.gibibytes(50) } });
  const api = new StatelessWebApp(chart, 'api', { image: 'ghcr.io/acme/api:1.4.2', port: 8080 });
  const known = { ...cdk8s, ...library, chart, orders, api, console: { log() {} } };
  new Function(...Object.keys(known), ts.transpile(source, { target: ts.ScriptTarget.ES2022 }))(...Object.values(known));
  return app.synthYaml();
}

console.log(JSON.stringify(translatedExamples().map(({ page, python, typescript }) => ({ page: page.file, python, yaml: render(typescript) }))));
