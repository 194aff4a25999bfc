import type * as z from 'zod';
import { KEY_SEPARATOR, type Tables, tableKey } from '../../ports/store/tables.ts';
import { getRow } from '../tables/rows.ts';

/** Returns the payloads of a subject's actions of one type, oldest first. Skips those that do not match the schema. */
export async function loadSubjectActions<T>(
  subject: string,
  { type, schema }: { readonly type: string; readonly schema: z.ZodType<T> },
  tables: Tables,
): Promise<readonly T[]> {
  const keys = await tables.range('agent_actions_subject', { prefix: tableKey(subject, '') });
  return keys
    .map(([key]) => getRow(tables, 'agent_actions', key.slice(key.lastIndexOf(KEY_SEPARATOR) + 1)))
    .flatMap((row) => (row?.action_type === type && schema.safeParse(row.payload).data) || []);
}
