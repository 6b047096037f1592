/** `waiting` can end by itself. `failed` needs a change. */
export type State = 'done' | 'waiting' | 'failed';

/** A change that ends a fault. */
export interface Solution {
  /** The prop or method, such as `resources.memory`. A change outside of the code has none. */
  readonly prop?: string;
  /** TypeScript to paste. */
  readonly code?: string;
  readonly advice: string;
  /** Whether it was inferred from a log. */
  readonly isGuess?: boolean;
}

/** A reason why an object isn't done. With the state `done`, it is a remark. */
export interface Diagnosis {
  readonly state: State;
  /** The kind of the reason, such as `out-of-memory`. */
  readonly cause: string;
  readonly message: string;
  /** The object that shows it, such as `Pod web-5d8f7-x2x4z`. */
  readonly object?: string;
  /** Messages of Kubernetes, and lines of the log. */
  readonly evidence?: string[];
  /** The commands that show more evidence. */
  readonly commands?: { readonly shows: string; readonly command: string }[];
  /** After a timeout, all that the NetworkPolicies let the pod connect to. */
  readonly egress?: string[];
  /** Alternatives, the most likely first. */
  readonly solutions?: Solution[];
}

/** Returns the diagnosis of a wait that needs no action. */
export function waiting(cause: string, message: string): Diagnosis {
  return { state: 'waiting', cause, message };
}

/** Returns the state of something that isn't done. */
export function failedIf(isFinal: boolean): State {
  return isFinal ? 'failed' : 'waiting';
}

/** Returns the worst state of the parts. */
export function stateOf(parts: { readonly state: State }[]): State {
  return (['failed', 'waiting'] as const).find((state) => parts.some((part) => part.state === state)) ?? 'done';
}
