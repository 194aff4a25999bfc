import { type LogId, logKey, type PeerId } from '#protocols/ids.ts';
import { DAY_MS } from '#protocols/time.ts';
import type { StoredLengths } from '#protocols/wire/log-sync.ts';
import type { Runtime } from '../../ports/runtime.ts';

/** A peer that has been unreachable, or has made no progress on a log, for this long does not block retention (L10). */
export const MAX_PEER_HOLD_MS = DAY_MS;

export interface PeerProgressParts extends Pick<Runtime, 'monotonic'> {
  /** Returns the length of a log here; 0 if it is unknown or forgotten. Claims about those are not kept. */
  lengthOf(log: LogId): number;
}

interface PeerReport {
  at: number;
  readonly ends: Map<string, { readonly log: LogId; readonly length: number }>;
  /** By log of which the peer lacks records: how many it had when that was first noticed, and when. */
  readonly stuck: Map<string, { readonly length: number; readonly since: number }>;
}

/** What each peer last reported to have. */
export class PeerProgress {
  readonly #parts: PeerProgressParts;
  readonly #reports = new Map<PeerId, PeerReport>();

  constructor(parts: PeerProgressParts) {
    this.#parts = parts;
  }

  /** @param isAll true if the peer listed every log it has */
  recordReport(peer: PeerId, stored: StoredLengths, isAll: boolean): void {
    const report: PeerReport = this.#reports.get(peer) ?? { at: 0, ends: new Map(), stuck: new Map() };
    report.at = this.#parts.monotonic();
    if (isAll) this.#keepCompleteLogs(report, stored);
    for (const [origin, epoch, length] of stored) {
      const log = { origin, epoch };
      if (this.#parts.lengthOf(log) > 0) report.ends.set(logKey(log), { log, length });
    }
    this.#reports.set(peer, report);
  }

  /** Returns how much of a log every peer seen within a day has; infinite without such peers. */
  lowestOf(log: LogId): number {
    const now = this.#parts.monotonic();
    const key = logKey(log);
    let lowest = Number.POSITIVE_INFINITY;
    for (const [peer, report] of this.#reports) {
      if (now - report.at > MAX_PEER_HOLD_MS) this.#reports.delete(peer);
      else if (!this.#isStuck(report, log, now)) lowest = Math.min(lowest, report.ends.get(key)?.length ?? 0);
    }
    return lowest;
  }

  /** Returns the peers that keep `lowestOf` below a length. */
  lacking(log: LogId, length: number): readonly PeerId[] {
    if (this.lowestOf(log) >= length) return [];
    const now = this.#parts.monotonic();
    const lacks = (report: PeerReport) =>
      (report.ends.get(logKey(log))?.length ?? 0) < length && !this.#isStuck(report, log, now);
    return [...this.#reports].flatMap(([peer, report]) => (lacks(report) ? [peer] : []));
  }

  /**
   * A peer that had all of a log and no longer lists it has forgotten it (L10). If it counted as lacking the log, the
   * last node to drop it would wait for a moment at which no peer has. A peer that lists none of its earlier logs has lost
   * its disk.
   */
  #keepCompleteLogs({ ends }: PeerReport, listed: StoredLengths): void {
    if (!listed.some(([origin, epoch]) => ends.has(logKey({ origin, epoch })))) ends.clear();
    for (const [key, { log, length }] of ends) if (length !== this.#parts.lengthOf(log)) ends.delete(key);
  }

  /**
   * True if the peer has lacked records for a day without progress. It could otherwise fill the disks of all others.
   */
  #isStuck({ ends, stuck }: PeerReport, log: LogId, now: number): boolean {
    const key = logKey(log);
    const length = ends.get(key)?.length ?? 0;
    const known = stuck.get(key);
    if (length >= this.#parts.lengthOf(log)) stuck.delete(key);
    else if (known?.length === length) return now - known.since > MAX_PEER_HOLD_MS;
    else stuck.set(key, { length, since: now });
    return false;
  }
}
