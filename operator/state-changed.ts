import { omitUndefined } from '#lib/omit-undefined.ts';
import { MeshError } from '#protocols/errors.ts';

interface Decision {
  /** Absent if the mesh decided, or if the record has no name. */
  readonly by?: string;
  /** Such as `denied`. */
  readonly done: string;
  readonly what: string;
  readonly reason?: string;
}

/** Returns `acme/shop#7 was denied by ada (not now)`. */
export function describeDecision({ by, done, what, reason }: Decision): string {
  return `${what} was ${done}${by ? ` by ${by}` : ''}${reason ? ` (${reason})` : ''}`;
}

/**
 * Returns the refusal of a decision about a state that has changed.
 * @param current the `seen` with which the person can decide anyway; undefined if nothing is left to decide
 */
export function stateChangedError(done: string, change: string, current?: string): MeshError {
  const facts = { done, change, ...omitUndefined({ current }) };
  return new MeshError('state-changed', facts);
}
