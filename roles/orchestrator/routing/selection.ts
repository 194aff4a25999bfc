import type { Candidate } from '#protocols/records/record.ts';

/** Where the work of one general for one event goes: one part for each target that must do it once. */
export interface Selection {
  readonly parts: readonly {
    /** Set if the strategy picks one node in each cluster. */
    readonly cluster?: string;
    /** All nodes that were considered. Those with a rank get offers in that order. */
    readonly candidates: readonly Candidate[];
  }[];
}
