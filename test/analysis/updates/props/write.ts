// npm run prop-effects [-- PATTERN]: updates docs/prop-effects.json. With a pattern, it updates only new props, and rows that match it.
import { readFileSync, writeFileSync } from 'fs';
import { TABLE, UNKNOWN, allProps, effectOf } from './effects';

// many generated values cause warnings
console.warn = () => {};

const [pattern, known] = [new RegExp(process.argv[2] ?? ''), JSON.parse(readFileSync(TABLE, 'utf8'))];
const rows = allProps().map((prop) => [prop.path, !known[prop.path] || pattern.test(`${prop.path}: ${known[prop.path]}`) ? effectOf(prop) : known[prop.path]]);
writeFileSync(TABLE, `${JSON.stringify(Object.fromEntries(rows.sort()), undefined, 2)}\n`);

const unknown = rows.filter(([, effect]) => effect === UNKNOWN).map(([path]) => path);
console.log(`${rows.length} props, of which ${unknown.length} have no effect with the values of test/analysis/updates/props: ${unknown.join(' ')}`);
