import { compareText } from '#protocols/ids.ts';
import type { AuditLine } from '#protocols/records/audit-line.ts';
import { formatUtcDay } from '#protocols/time.ts';
import { sortable, type TableOp, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { isValidTime } from '#roles/replica/tables/nodes.ts';
import { byType, type Projection, put, type RowReader, remove } from '#roles/replica/tables/projection.ts';
import { eachRow } from '#roles/replica/tables/rows.ts';
import { buildAuditRecord } from '../override-lookups.ts';
import { isPersonsDecision, toApprovalLine, toAuditLine } from './lines.ts';

/**
 * The lines of the audit that say what a person decided. They are kept as long as outcomes, in a table of their own,
 * so that the work on a pull request does not see old actions again when they are copied forward (L10).
 */
export const PEOPLE_DECISIONS: Projection = {
  name: 'people-decisions',
  version: 1,
  tables: ['people_decisions'],
  keeps: () => true,
  lasting: {
    field: 'decisions',
    async *iterate({ firstKeptDay, tables }) {
      for await (const [key, { line, at }] of eachRow(tables, 'people_decisions')) {
        if (formatUtcDay(line.at) >= firstKeptDay) yield { item: line, recordedAt: at };
        else yield { deletions: [remove('people_decisions', key)] };
      }
    },
  },
  project: byType({
    action: ({ record }, rows) => (isPersonsDecision(record) ? putLine(toAuditLine(record), record.at, rows) : []),
    approval: ({ record }, rows) => putLine(toApprovalLine(record), record.at, rows),
    override: ({ record }, rows) =>
      putLine(toAuditLine(buildAuditRecord({ ...record, at: record.decidedAt })), record.at, rows),
    outcomes: ({ record: { decisions = [], at } }, rows) => decisions.flatMap((line) => putLine(line, at, rows)),
  }),
};

/** Returns the decisions from a wall-clock time on, oldest first. Of several records of one decision, the first counts. */
export async function loadDecisions(since: number, tables: Tables): Promise<AuditLine[]> {
  const lines = new Map<string, AuditLine>();
  for await (const [, { line }] of eachRow(tables, 'people_decisions', { after: sortable(since) })) {
    lines.getOrInsert(line.id, line);
  }
  return [...lines.values()];
}

/** @param at time of the record that holds the line */
function putLine(line: AuditLine | undefined, at: number, rows: RowReader): TableOp[] {
  if (line === undefined || line.at < 0 || !isValidTime(line.at)) return [];
  const key = tableKey(sortable(line.at), line.id);
  const known = rows.get('people_decisions', key) ?? { line, at };
  // Two nodes may have recorded it at the same moment. Every node must make the same choice.
  const first = compareText(JSON.stringify(line), JSON.stringify(known.line)) < 0 ? line : known.line;
  return [put('people_decisions', key, { line: first, at: Math.max(at, known.at) })];
}
