import type { EventId } from '#protocols/ids.ts';
import type { UsageRecord } from '#protocols/records/agent-records.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { SUMMARY_TABLES } from '#protocols/tables/tables.ts';
import { toCost } from '#protocols/work/cost.ts';
import { FINDING_REOPENED, FINDING_RESOLVED } from '#protocols/work/dismissal.ts';
import { REMARK_PROVED } from '#protocols/work/proof.ts';
import { REMARKS_JUDGED } from '#protocols/work/verdicts.ts';
import { newestFirst, type TableOp, tableKey } from '../../ports/store/tables.ts';
import { getRecordEventId } from './event-history.ts';
import { type Projection, put, type RowChange, type RowReader, remove } from './projection.ts';
import { parseLeadingRepository } from './repository-names.ts';
import type { Row } from './rows.ts';

/**
 * A summary needs the whole history of its event, which is too slow for a commit. So a record only marks what it
 * outdates, and whoever stores the new summary removes the mark in the same write. A summary without a mark is
 * therefore current, also after a crash (L9).
 */
export const SUMMARIES: Projection = {
  name: 'summaries',
  // Also the version of what `summarizeEvent` and `toListedLine` return.
  version: 9,
  tables: SUMMARY_TABLES,
  project: ({ decoded }, rows) => {
    if (!decoded.ok) return [];
    const eventId = getSummarizedEventId(decoded.record);
    const marks = listJudgedSubjects(decoded.record).map((subject) => markStale('stale_subjects', subject, rows));
    const unpriced = decoded.record.type === 'usage' ? countUnpricedCalls([decoded.record], 1, rows) : [];
    return eventId === undefined ? marks : [markStale('stale_events', eventId, rows), ...marks, ...unpriced];
  },
};

export type StaleTable = 'stale_events' | 'stale_subjects' | 'stale_lines';

/** A mark counts its records, so that a record that arrives while a summary is computed is noticed. */
export function markStale(table: StaleTable, key: string, rows: RowReader): TableOp {
  return put(table, key, (rows.get(table, key) ?? 0) + 1);
}

/** @param sign -1 for records that are dropped below a floor */
export function countUnpricedCalls(records: readonly UsageRecord[], sign: 1 | -1, rows: RowReader): TableOp[] {
  const unpriced = records.filter(
    (each) => toCost(each.promptTokens + each.completionTokens, each.costNanoUsd).isUnpriced,
  );
  return [...Map.groupBy(unpriced, ({ eventId }) => eventId)].map(([eventId, { length }]) => {
    const count = (rows.get('unpriced_calls', eventId) ?? 0) + sign * length;
    return count > 0 ? put('unpriced_calls', eventId, count) : remove('unpriced_calls', eventId);
  });
}

/** Returns the event whose summary, or whose subject's line, a record may change. */
export function getSummarizedEventId(record: MeshRecord): EventId | undefined {
  // It names the person who sent the command.
  if (record.type === 'action' && record.actionType === 'investigate') return record.eventId;
  return record.type === 'usage' || record.type === 'session-order' ? record.eventId : getRecordEventId(record);
}

/** Returns the subjects whose remarks a record may change, although it is in the history of no event. */
function listJudgedSubjects(record: MeshRecord): readonly string[] {
  if (record.type === 'outcomes') {
    const renewed = (record.actions ?? []).flatMap(listJudgedSubjects);
    return [...new Set([...record.remarks.map(({ subject }) => subject), ...renewed])];
  }
  if (record.type === 'override') return [record.subject];
  if (record.type !== 'action' || record.conversationId === undefined) return [];
  return isAboutRemarks(record.actionType) ? [record.conversationId] : [];
}

function isAboutRemarks(actionType: string): boolean {
  return [REMARKS_JUDGED, REMARK_PROVED, FINDING_RESOLVED, FINDING_REOPENED].includes(actionType);
}

/** Returns the subject that the expiry of a verdict, a proof or a change of a thread outdates. */
export function getJudgedSubject(action: Row<'agent_actions'> | undefined): string | undefined {
  return action?.conversation_id && isAboutRemarks(action.action_type) ? action.conversation_id : undefined;
}

/** Counts when it is written: an earlier count could equal one that a summary in progress has read. */
export function markSubjects(subjects: readonly string[]): RowChange {
  return (rows) => subjects.map((subject) => markStale('stale_subjects', subject, rows));
}

/** First parts of the keys of `event_index`. */
export const FACETS = {
  kind: (kind: string) => `kind:${kind}`,
  repository: (name: string) => `repository:${name.toLowerCase()}`,
  /** Events that first found a remark of this subject, or may have. */
  remarks: (subject: string) => `remarks:${subject}`,
} as const;

export interface SummaryRows {
  readonly summary: object;
  /** Undefined if the event counts for no figure. */
  readonly counted: object | undefined;
  readonly hasRemarks: boolean;
  /** It says nothing about its subject, like the report of a check. */
  readonly isInert: boolean;
}

/** Returns the changes that replace the summary of an event. */
export function putSummary(
  event: Row<'events'>,
  { summary, counted, hasRemarks, isInert }: SummaryRows,
  rows: RowReader,
) {
  const { eventId, at, kind, subject, repository } = event;
  const key = tableKey(newestFirst(at), eventId);
  // Another copy of the event, with another time, may have been summarised before.
  const before = rows.get('summarized', eventId);
  const place = { at, kind, subject, repository, hasRemarks };
  const isLineSame =
    isInert &&
    before === undefined &&
    rows.get('line_keys', subject)?.isRoutine === false &&
    rows.get('stale_lines', subject) === undefined;
  return [
    ...(before === undefined ? [] : removeSummary(eventId, before, rows)),
    ...(isLineSame ? [] : [markStale('stale_lines', subject, rows)]),
    put('summarized', eventId, place),
    put('summaries', key, summary),
    ...(counted === undefined ? [] : [put('counted_summaries', key, counted)]),
    ...listFacets(place).map((facet) => put('event_index', tableKey(facet, key), true)),
  ];
}

/** Returns the deletions of the rows that are keyed by the time of an event, and the mark of its subject's line. */
function removeSummary(eventId: EventId, place: Row<'summarized'>, rows: RowReader): TableOp[] {
  const key = tableKey(newestFirst(place.at), eventId);
  return [
    markStale('stale_lines', place.subject, rows),
    remove('summaries', key),
    // A needless deletion would outdate the remembered overview.
    ...(rows.get('counted_summaries', key) === undefined ? [] : [remove('counted_summaries', key)]),
    ...listFacets(place).map((facet) => remove('event_index', tableKey(facet, key))),
  ];
}

/** Returns what changes when events expire. Their remarks then belong to the next review that found them. */
export function expireSummaries(ids: readonly EventId[]): RowChange {
  return (rows) =>
    ids.flatMap((eventId) => {
      const place = rows.get('summarized', eventId);
      if (place === undefined) return [];
      const marks = place.hasRemarks ? [markStale('stale_subjects', place.subject, rows)] : [];
      return [...removeSummary(eventId, place, rows), ...marks];
    });
}

/** First parts of the keys of `subject_lines`. `severe` has only the subjects with a severity, such as that of a finding. */
export type LineList = 'all' | 'severe';

interface StoredLine {
  readonly key: string;
  readonly isRoutine: boolean;
  readonly isSevere: boolean;
}

/** Returns the changes that replace the line of a subject, or delete it. */
export function putLine(subject: string, line: StoredLine | undefined, rows: RowReader): TableOp[] {
  const before = rows.get('line_keys', subject);
  const oldKeys = before === undefined ? [] : ['all', 'severe'].map((list) => tableKey(list, before.key));
  const removals = oldKeys.map((key) => remove('subject_lines', key));
  if (line === undefined) return [...removals, remove('line_keys', subject)];
  const { key, isRoutine, isSevere } = line;
  const lists: LineList[] = isSevere ? ['all', 'severe'] : ['all'];
  return [
    ...removals,
    put('line_keys', subject, { key, isRoutine }),
    ...lists.map((list) => put('subject_lines', tableKey(list, key), line)),
  ];
}

function listFacets({ kind, subject, repository, hasRemarks }: Row<'summarized'>): string[] {
  const names = [repository, parseLeadingRepository(subject) ?? repository].map(FACETS.repository);
  return [FACETS.kind(kind), ...new Set(names), ...(hasRemarks ? [FACETS.remarks(subject)] : [])];
}
