import type { MeshEvent } from '#protocols/events/event.ts';
import type { Result, ReviewNote } from '#protocols/work/result.ts';

/** A published answer of a partner about a pull request. */
export interface PartnerReview {
  readonly event: MeshEvent;
  /** The name of the partner's general in this org. */
  readonly general: string;
  readonly note: ReviewNote;
  readonly result: Pick<Result, 'answer' | 'engine' | 'agent' | 'incomplete' | 'read'>;
  readonly signal: AbortSignal;
}

/** The earlier remarks that an answer repeats, and those that are fixed. */
export type RemarkLinks = Pick<ReviewNote, 'repeats' | 'settled'>;
