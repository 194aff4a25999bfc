import { HOUR_MS } from '#protocols/time.ts';
import { OVERLAP_MS, SETTLE_MS } from '#roles/aggregator/poll/thread-poll.ts';
import type { DatedListing, Feed, ThreadState, ThreadUpdate } from '#roles/ports/forge/feed.ts';

/** Maximum age of the cached list, in case a change did not update the time of its pull request. */
const MAX_AGE_MS = HOUR_MS;

/**
 * The open pull requests of a repository, listed again only if one was updated. The list is large: Gitea is slow to
 * build it.
 */
export class OpenPulls {
  #last: { readonly listing: DatedListing<ThreadState>; readonly updates: readonly ThreadUpdate[] } | undefined;
  /** Stays while nothing is updated, because only a repeated request can be conditional. */
  #probeSince = 0;

  async list(feed: Feed, signal: AbortSignal): Promise<DatedListing<ThreadState>> {
    const last = this.#last;
    const probe = last && (await feed.listUpdated(this.#probeSince, signal));
    const updates = probe?.items.filter(({ isPull }) => isPull) ?? [];
    if (last !== undefined && probe !== undefined && probe.now < last.listing.now + MAX_AGE_MS && !probe.cut) {
      const isListed = ({ number, updatedAt }: ThreadUpdate) =>
        updatedAt < last.listing.now - SETTLE_MS &&
        [...last.updates, ...last.listing.items].some((each) => each.number === number && each.updatedAt === updatedAt);
      if (updates.every(isListed)) return { ...last.listing, now: probe.now };
    }
    const listing = await feed.listOpenPulls(signal);
    if (probe?.items.length !== 0 || listing.now < this.#probeSince) this.#probeSince = listing.now - OVERLAP_MS;
    this.#last = { listing, updates };
    return listing;
  }
}
