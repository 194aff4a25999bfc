import type { Position } from '#protocols/ids.ts';
import { KEY_SEPARATOR, sortable, type TableOp, type Tables, tableKey } from '../../ports/store/tables.ts';
import type { ExpireParts } from '../tables/projection.ts';
import { remove } from '../tables/projection.ts';
import { eachPage, getRow, rangeRows } from '../tables/rows.ts';
import { hasOpenConversation } from './in-force.ts';

/** Rows read at a time. */
const PAGE_SIZE = 512;

/**
 * Expires conversations completed before the cutoff together with their results, and verdicts on texts that nothing open
 * refers to. Whatever is open stays, regardless of its age.
 */
export async function expireAgents(cutoff: number, parts: ExpireParts): Promise<void> {
  const isCut = (row: Position | undefined) => row === undefined || row.seq < (parts.replica.floorOf(row)?.length ?? 0);
  await dropConversations(cutoff, isCut, parts);
  await dropGenerations(cutoff, isCut, parts);
  await dropApprovals(cutoff, isCut, parts);
}

type CutPredicate = (row: Position | undefined) => boolean;

async function dropConversations(cutoff: number, isCut: CutPredicate, { tables, replica }: ExpireParts): Promise<void> {
  for await (const ids of iterateExpiredIds('conversations_created_at', cutoff, tables)) {
    const expired: TableOp[] = ids.flatMap(({ key, id }) => {
      const row = getRow(tables, 'conversations', id);
      const metaKey = tableKey('conversations', id);
      if (row?.status !== 'completed' || row.updated_at > cutoff || !isCut(getRow(tables, 'agent_rows', metaKey)))
        return [];
      return [
        remove('conversations_created_at', key),
        remove('conversations_issue_id', tableKey(row.issue_id, id)),
        remove('conversations_status', tableKey(row.status, id)),
        remove('conversations', id),
        remove('agent_rows', metaKey),
      ];
    });
    if (expired.length > 0) await replica.note(expired);
  }
}

async function dropGenerations(cutoff: number, isCut: CutPredicate, { tables, replica }: ExpireParts): Promise<void> {
  for await (const ids of iterateExpiredIds('code_generations_created_at', cutoff, tables)) {
    const expired: TableOp[] = ids.flatMap(({ key, id }) => {
      const row = getRow(tables, 'code_generations', id);
      const metaKey = tableKey('code_generations', id);
      const meta = getRow(tables, 'agent_rows', metaKey);
      if (row === undefined || !isCut(meta) || (meta?.at ?? 0) > cutoff) return [];
      if (getRow(tables, 'conversations', row.conversation_id) !== undefined) return [];
      return [
        remove('code_generations_created_at', key),
        remove('code_generations_status', tableKey(row.status, id)),
        remove('code_generations', id),
        remove('agent_rows', metaKey),
      ];
    });
    if (expired.length > 0) await replica.note(expired);
  }
}

async function dropApprovals(cutoff: number, isCut: CutPredicate, { tables, replica }: ExpireParts): Promise<void> {
  const requested = new Set(
    (await rangeRows(tables, 'approvals_asked')).map(([, row]) => tableKey(row.subject, row.textHash)),
  );
  const rows = await rangeRows(tables, 'approvals');
  const expired = rows.filter(([key, row]) => {
    const [subject = '', textHash = ''] = key.split(KEY_SEPARATOR);
    return row.at <= cutoff && isCut(row) && !requested.has(key) && !hasOpenConversation(subject, textHash, tables);
  });
  if (expired.length > 0) await replica.note(expired.map(([key]) => remove('approvals', key)));
}

/** Yields the ids of a time index up to the cutoff, page by page. Each page is read before it is changed. */
export async function* iterateExpiredIds(
  table: 'agent_actions_created_at' | 'conversations_created_at' | 'code_generations_created_at',
  cutoff: number,
  tables: Tables,
): AsyncGenerator<readonly { readonly key: string; readonly id: string }[]> {
  for await (const rows of eachPage(tables, table, { limit: PAGE_SIZE })) {
    const keys = rows.map(([key]) => key).filter((key) => key < sortable(cutoff + 1));
    if (keys.length > 0) yield keys.map((key) => ({ key, id: key.slice(key.indexOf(KEY_SEPARATOR) + 1) }));
    if (keys.length < rows.length) return;
  }
}
