import { hasCode } from '#protocols/errors.ts';
import { LIMITS } from '#protocols/names.ts';
import type { AuditLine } from '#protocols/records/audit-line.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { computeFirstKeptDay } from '#roles/replica/retention/expire-usage.ts';
import { remove, type Sweep } from '#roles/replica/tables/projection.ts';
import { decodeRows, eachPage } from '#roles/replica/tables/rows.ts';
import { toUtcDay } from '#roles/replica/tables/usage.ts';

const PAGE_SIZE = 512;

/**
 * Expires decisions with the outcomes of their day. Records the others again once their records are old, so that new
 * nodes and backups get them from the logs (L10).
 */
export async function retainDecisions({ cutoff, now, tables, replica, journal }: Sweep): Promise<void> {
  const first = computeFirstKeptDay(cutoff, now);
  for await (const page of eachPage(tables, 'people_decisions', { limit: PAGE_SIZE })) {
    const rows = decodeRows('people_decisions', page);
    const isExpired = (line: AuditLine) => toUtcDay(line.at) < first;
    const expired = rows.filter(([, { line }]) => isExpired(line));
    if (expired.length > 0) await replica.note(expired.map(([key]) => remove('people_decisions', key)));
    const due = rows.flatMap(([, { line, at }]) => (at <= cutoff && !isExpired(line) ? [line] : []));
    if (journal !== undefined) await appendDecisions(due, now, journal);
  }
}

/** Appends as many records as these lines need. */
export async function appendDecisions(
  lines: readonly AuditLine[],
  at: number,
  journal: Pick<Journal, 'append'>,
): Promise<void> {
  try {
    for (const decisions of splitIntoRecords(lines))
      await journal.append({ type: 'outcomes', at, remarks: [], decisions });
  } catch (error) {
    // This node has no valid credential, which is reported as a separate concern.
    if (!hasCode(error, 'record-refused')) throw error;
  }
}

function* splitIntoRecords(lines: readonly AuditLine[]): Generator<AuditLine[]> {
  const part: AuditLine[] = [];
  let bytes = 0;
  for (const line of lines) {
    part.push(line);
    bytes += Buffer.byteLength(JSON.stringify(line));
    // The other half leaves room for the line that crossed the mark.
    if (bytes < LIMITS.recordBytes / 2) continue;
    yield part.splice(0);
    bytes = 0;
  }
  if (part.length > 0) yield part;
}
