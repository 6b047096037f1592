// Removes the type declarations of the command and of its analyses that no entry point imports. Their code is only in bundles.
import { existsSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

const needed = new Set([join('build', 'index.d.ts'), join('build', 'cli', 'jest', 'index.d.ts')]);
for (const file of needed) {
  for (const [, path] of readFileSync(file, 'utf8').matchAll(/(?:from |import\(?) ?['"](\.[^'"]*)['"]/g)) {
    const target = join(dirname(file), path);
    [`${target}.d.ts`, join(target, 'index.d.ts')].filter((one) => existsSync(one)).forEach((one) => needed.add(one));
  }
}

for (const folder of [join('build', 'analysis'), join('build', 'cli')]) {
  const files = readdirSync(folder, { recursive: true }).map((file) => join(folder, file));
  files.filter((file) => file.endsWith('.d.ts') && !needed.has(file)).forEach((file) => rmSync(file));
}
