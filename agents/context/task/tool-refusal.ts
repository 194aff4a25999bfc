/**
 * What a task still needs after a call, to have the data that the call asked for.
 * - nothing: it has the data, or the refusal is the answer, as for a missing file
 * - retry: the same call
 * - correction: another call of this tool
 * - excerpt: some lines of the same file
 * - alternative: data from any tool
 */
export type ReadNeed = 'nothing' | 'retry' | 'correction' | 'excerpt' | 'alternative';

/** Why a call returned nothing, for the model. */
export interface ToolRefusal {
  readonly refusal: string;
  /** Default: retry, so that a new refusal never counts as an answer. */
  readonly needs?: ReadNeed;
}
