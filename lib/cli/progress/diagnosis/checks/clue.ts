import type { Solution } from '../diagnosis';
import type { ContainerContext } from '../pods/pod-state';

/** A line of a container's log. */
export interface Clue {
  readonly line: string;
  /** The line with its neighbours, because many errors have several lines. */
  readonly nearby: string[];
}

/** Compares a line with the manifests. It has solutions only if they explain the line. */
export type Check = (context: ContainerContext, clue: Clue) => Solution[];
