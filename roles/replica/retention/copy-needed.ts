import { errorMessage, hasCode } from '#protocols/errors.ts';
import type { LogId, PeerId, Position } from '#protocols/ids.ts';
import { isKeepable, type KeptRecord, type MeshRecord } from '#protocols/records/record.ts';
import { withVersion } from '#protocols/records/version.ts';
import { timestamp } from '#protocols/time.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { type CheckedRecord, checkRecord } from '../log/checked-record.ts';
import type { Replica } from '../replica.ts';
import { getRecordEventId } from '../tables/event-history.ts';
import { getRow } from '../tables/rows.ts';
import { findCopyBlocker, isOrchestrator, type MeshState, type RetentionHold } from './holds.ts';
import type { OpenSubjects } from './open-subjects.ts';
import { type RetentionVerdict, unwrapKept, type WaitingItem } from './verdicts.ts';

export interface ClassifiedRecord {
  readonly position: Position;
  readonly record: MeshRecord;
  readonly verdict: RetentionVerdict;
}

export interface CopyOptions {
  readonly self: PeerId;
  readonly log: LogId & { readonly hasEnded: boolean };
  /** The writer of a needed record from before this time should have copied it long ago; wall-clock milliseconds. */
  readonly overdueAt: number;
  readonly carried: OpenSubjects['events'];
}

export interface CopyParts {
  readonly replica: Pick<Replica, 'append' | 'floors' | 'writers' | 'epoch'>;
  readonly tables: Pick<Tables, 'get'>;
  readonly runtime: Pick<Runtime, 'wall'>;
  readonly isMember?: (peer: PeerId) => boolean;
  readonly mesh?: MeshState;
  /** Yields the old records of the log from where its floor has stopped, batch by batch. */
  readonly oldRecords: () => AsyncGenerator<readonly ClassifiedRecord[]>;
}

/**
 * Copies the old records of a log that are still needed to the end of this node's log, so that the floor can pass them
 * (L10). Each node copies its own, and orchestrators those of removed nodes. Returns what blocks this.
 */
export async function copyNeededRecords(options: CopyOptions, parts: CopyParts): Promise<readonly RetentionHold[]> {
  const { self, log, overdueAt } = options;
  const isOurs = log.origin === self || (parts.isMember?.(log.origin) === false && isOrchestrator(self, parts.mesh));
  // compat: 0.1.0 has dropped its records of dead letters, and 0.5.0 those of open subjects. After its upgrade, a node
  // cannot copy them.
  const adopted = isOrchestrator(self, parts.mesh) ? ['dead-letter', 'open-subject'] : ['dead-letter'];
  const isOrphaned = ({ record, verdict }: ClassifiedRecord) =>
    verdict.is === 'needed' && adopted.includes(verdict.item?.kind ?? '') && record.at <= overdueAt;
  const isDue = (each: ClassifiedRecord) => (isOurs ? each.verdict.is === 'needed' : isOrphaned(each));
  const wouldFree = await canFreeRecords(parts);
  // An idle log would only repeat itself. One that has ended can be forgotten afterwards.
  const hasEnded = log.hasEnded || (log.origin === self && log.epoch !== parts.replica.epoch);
  if (!wouldFree && !hasEnded) return [];
  for await (const batch of parts.oldRecords()) {
    const copies: CheckedRecord[] = [];
    let refusal: CopyRefusal | undefined;
    for (const needed of batch.filter(isDue)) {
      const copy = buildCopy(needed, options, parts);
      if ('holds' in copy) {
        refusal = copy;
        break;
      }
      copies.push(copy);
    }
    await Promise.all(copies.map(({ record, encoded }) => parts.replica.append(record, encoded)));
    if (refusal !== undefined) return wouldFree ? refusal.holds : [];
  }
  return [];
}

async function canFreeRecords({ oldRecords }: CopyParts): Promise<boolean> {
  for await (const batch of oldRecords()) {
    if (batch.some(({ record, verdict }) => verdict.is === 'over' && record.type !== 'card')) return true;
  }
  return false;
}

/** Has no holds if it is transient. */
interface CopyRefusal {
  readonly holds: readonly RetentionHold[];
}

function buildCopy(
  { position, record: stored, verdict }: ClassifiedRecord,
  { self, carried }: CopyOptions,
  parts: CopyParts,
): CheckedRecord | CopyRefusal {
  const { replica, runtime, mesh } = parts;
  const { of, record } = unwrapKept(position, stored);
  const item = verdict.is === 'needed' ? verdict.item : undefined;
  const refuse = (hold: (item: WaitingItem) => RetentionHold): CopyRefusal => ({
    holds: item === undefined ? [] : [hold(item)],
  });
  const refuseWithProblem = (problem: string) => refuse((item) => ({ by: 'refusal', item, problem }));
  const obstacle = findCopyBlocker(mesh);
  // The newest record of a conversation wins wherever it is, so it is simply repeated, which every version can read.
  const isRepeated = !isKeepable(record);
  const isHarmless = isRepeated && position.origin === self;
  if (obstacle !== undefined && !isHarmless) return refuse((item) => ({ ...obstacle, item }));
  if (item?.kind === 'open-event' && replica.floors.isDisputed(item.eventId)) {
    return refuseWithProblem('one peer reports that the event has ended, but no other peer has confirmed it');
  }
  // Of two records with the same time the higher position wins, which in the log of another node need not be ours.
  const repeated = { ...record, at: record.at + (position.origin === self ? 0 : 1) };
  const at = timestamp(runtime);
  const marks = {
    ...getSettledEnd(record, parts.tables),
    ...(carried.has(getRecordEventId(record) ?? '') && { isCurrent: true as const }),
  };
  const copy: MeshRecord = isRepeated
    ? repeated
    : withVersion({
        type: 'kept',
        at,
        of,
        record: item?.kind === 'open-subject' ? omitBody(record) : record,
        ...marks,
      });
  const problem = replica.writers.ownProblem(copy, { origin: self, epoch: replica.epoch });
  if (problem !== undefined) return refuseWithProblem(problem);
  try {
    return checkRecord(copy);
  } catch (error) {
    if (hasCode(error, 'record-too-large')) return refuseWithProblem(errorMessage(error));
    throw error;
  }
}

/** The full body of a webhook expires with the retention, so a copy must not send nodes looking for it. */
function omitBody(record: KeptRecord['record']): KeptRecord['record'] {
  if (record.type !== 'event') return record;
  const { dataref: _dataref, ...event } = record.event;
  return { ...record, event };
}

function getSettledEnd(record: MeshRecord, tables: Pick<Tables, 'get'>): Pick<KeptRecord, 'end'> {
  const row = record.type === 'event' ? getRow(tables, 'settled', record.event.id) : undefined;
  if (row === undefined) return {};
  const { event: _event, ...end } = row;
  return { end };
}
