import type { IssueRef } from './forge.ts';

/**
 * Looks up data that a forge's webhooks omit and `Forge` does not provide. Methods throw a `MeshError` with a category.
 */
export interface WebhookLookups {
  /** Returns `OWNER`, `MEMBER`, …, as `Forge` reports it for authors. */
  association(query: { repository: string; login: string }, signal: AbortSignal): Promise<string>;
  /** Returns what happened at `since` or later, oldest first. @param since milliseconds by the forge's clock */
  timeline(ref: IssueRef, since: number, signal: AbortSignal): Promise<readonly TimelineEntry[]>;
}

export interface TimelineEntry {
  readonly id: number;
  readonly actor: string;
  /** RFC 3339. */
  readonly createdAt: string;
  readonly url: string;
  /** Set if a label was added or removed. */
  readonly label?: { readonly name: string; readonly isAdded: boolean };
  /** Set if a review was submitted. */
  readonly reviewId?: string;
}
