const MAIN = ['postgresql-18', 'mysql-9.7', 'rabbitmq-4.3', 'valkey-9.1'];
/** The series of engines that scenarios run with, in the order of a round. */
export const TARGETS = [
  ...MAIN, 'postgresql-17', 'postgresql-16', 'mysql-8.4', 'rabbitmq-4.2', 'rabbitmq-4.4', 'valkey-9.2', 'nats-2.15',
];
const GROUPS = new Map([['main', MAIN], ['all', TARGETS]]);

/** When a file runs: with the very code of each release, once for each release, or after a change of its subject. */
export const LEVELS = ['smoke', 'round', 'subject'] as const;
export type Level = typeof LEVELS[number];

/** What a file of scenarios says about itself, in lines such as `// @needs s3`. ../README.md describes them. */
export interface Declaration {
  /** Each series that the file runs with, and the arguments for .ci/provide, of which the series is the first. */
  readonly needs: Map<string, string[]>;
  /** The module below test/e2e that runs first, instead of the start of the shared app. */
  readonly setUp?: string;
  readonly levelOf: (target: string) => Level;
  /** The files below test/e2e whose checks this one proves, by switching their guarantee off. */
  readonly mutates: string[];
}

export function declarationOf(file: string, source: string): Declaration {
  const lines = [...source.matchAll(/^\/\/ @(?!ts-)(.*)$/gm)].map(([, line]) => line.trim().split(/\s+/));
  const valuesOf = (tag: string): string[] => lines.filter(([first]) => first === tag)
    .flatMap((words) => words.slice(1))
    .flatMap((word) => GROUPS.get(word) ?? [word]);

  const targets = valuesOf('engines');
  if (targets.length === 0 || targets.some((target) => !TARGETS.includes(target))) {
    throw new Error(`${file} must have a line "// @engines" with some of main, all, ${TARGETS.join(', ')}`);
  }
  const withSeries = (tag: string): string[] => [tag, ...targets.map((target) => `${tag}(${target})`)];
  const tags = ['engines', ...withSeries('needs'), 'set-up', ...withSeries('level'), 'mutates'];
  const unknown = lines.find(([tag]) => !tags.includes(tag));
  if (unknown) throw new Error(`${file} has the unknown tag @${unknown[0]}: use ${tags.join(', ')}`);

  const needsOf = (target: string): string[] => [target, ...valuesOf('needs'), ...valuesOf(`needs(${target})`)];
  const levelOf = (target: string): Level => {
    const [word = 'subject'] = [...valuesOf(`level(${target})`), ...valuesOf('level')];
    const level = LEVELS.find((one) => one === word);
    if (!level) throw new Error(`${file} has the unknown level '${word}': use ${LEVELS.join(', ')}`);
    return level;
  };
  return {
    needs: new Map(targets.map((target) => [target, [...new Set(needsOf(target))]])),
    setUp: valuesOf('set-up')[0],
    levelOf,
    mutates: valuesOf('mutates').map((name) => `${name}.test.ts`),
  };
}
