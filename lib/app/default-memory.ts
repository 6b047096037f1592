import { Chart, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { Slot, atSynthesis, quote, warnNow } from '../core';
import type { ContainerOptions } from '../pod';

/** The smallest memory limit that was chosen for each image of a chart. */
const CHOSEN = new Slot<Map<string, Size>>('chosen-memory');
const JVM_VARIABLE = /^(JAVA_(TOOL_)?OPT|JDK_JAVA_OPTIONS|CATALINA_OPTS|SPRING_)/;
/** The JVM takes a quarter of the limit for its heap, and needs about 150 MiB beside it. */
const JVM_KIBIBYTES = 512 * 1024;

/** At synthesis, warns of containers that have the library's memory limit, although the props show that they need more. */
export function checkDefaultMemory(scope: Construct, containers: ContainerOptions[]): void {
  const chosen = CHOSEN.ensure(Chart.of(scope), () => new Map());
  for (const container of containers) {
    const { name, image, resources: { memory, isMemoryChosen } } = container;
    if (isMemoryChosen) {
      const other = chosen.get(image) ?? memory;
      chosen.set(image, other.toKibibytes() < memory.toKibibytes() ? other : memory);
      continue;
    }
    atSynthesis(scope, () => {
      const need = needOf(container, chosen.get(image));
      if (need !== undefined) {
        warnNow(scope, 'default-memory-limit',
          `the container '${name}' is OOM-killed above the default limit of ${quote(memory)}, and ${need}: set its resources.memory`);
      }
    });
  }
}

function needOf({ command = [], args = [], env = [], resources }: ContainerOptions, elsewhere: Size | undefined): string | undefined {
  const limit = resources.memory.toKibibytes();
  if (elsewhere !== undefined && elsewhere.toKibibytes() > limit) {
    return `another container of its image has ${quote(elsewhere)}`;
  }
  const isJvm = /(^|[\s/])java\s/.test([...command, ...args].join(' ')) || env.some(({ name }) => JVM_VARIABLE.test(name));
  const hasHeap = [...command, ...args, ...env.map(({ value = '' }) => value)].some((text) => text.includes('-Xmx'));
  return isJvm && !hasHeap && limit < JVM_KIBIBYTES ? 'a JVM usually needs more' : undefined;
}
