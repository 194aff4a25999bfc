import { sumBy } from '#lib/sum.ts';
import { type Epoch, type LogId, logKey } from '#protocols/ids.ts';
import type { Meter } from '../../ports/runtime.ts';
import type { CommittedRecord } from '../../ports/store/journal.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { COUNTERS, readCount } from '../tables/events.ts';
import type { Heads } from './heads.ts';

export interface ReplicaStats {
  readonly epoch: Epoch;
  readonly logs: number;
  /** Synced records of all logs. */
  readonly records: number;
  /** Synced records of this boot. */
  readonly own: number;
  readonly unreadable: number;
  /** Records whose writers were not authorised to write them. */
  readonly refused: number;
  /** Logs with two signed heads that disagree, as `origin/epoch`. */
  readonly quarantined: readonly string[];
}

export function collectReplicaStats(parts: {
  readonly heads: Heads;
  readonly own: LogId;
  readonly tables: Tables;
}): ReplicaStats {
  const states = parts.heads.all();
  return {
    epoch: parts.own.epoch,
    logs: states.filter(({ committed }) => committed.length > 0).length,
    records: sumBy(states, ({ committed }) => committed.length),
    own: parts.heads.get(parts.own)?.committed.length ?? 0,
    unreadable: readCount(parts.tables, COUNTERS.unreadable),
    refused: readCount(parts.tables, COUNTERS.refused),
    quarantined: states.filter(({ quarantined }) => quarantined).map(({ log }) => logKey(log)),
  };
}

/** @param ms time from forming the group to the end of its sync */
export function measureCommit(meter: Meter, entries: readonly CommittedRecord[], ms: number): void {
  const own = entries.filter((entry) => entry.own).length;
  if (own > 0) meter.count('mindmesh_log_records_total', { from: 'self' }, own);
  if (own < entries.length) meter.count('mindmesh_log_records_total', { from: 'peer' }, entries.length - own);
  const skipped = entries.flatMap(({ decoded }) => (decoded.ok ? [] : [decoded]));
  const refused = skipped.filter(({ isRefused }) => isRefused).length;
  if (skipped.length > refused) meter.count('mindmesh_log_unreadable_total', {}, skipped.length - refused);
  if (refused > 0) meter.count('mindmesh_log_refused_total', {}, refused);
  meter.count('mindmesh_log_commits_total');
  meter.observe('mindmesh_log_commit_records', entries.length);
  meter.observe('mindmesh_log_commit_seconds', ms / 1_000);
}
