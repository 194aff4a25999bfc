import type * as z from 'zod';
import type { EventId } from '#protocols/ids.ts';
import { KEY_SEPARATOR, sortable, type Tables, tableKey } from '../../ports/store/tables.ts';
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

/** The payload of an action, with its wall-clock time and its event. */
export type Recorded<T> = T & { readonly at: number; readonly eventId?: EventId; readonly actor?: string };

interface ActionKind<T> {
  /** Prefix of the ids of these actions, so that a subject's other actions need not be read. */
  readonly idPrefix: string;
  readonly type: string | readonly string[];
  readonly schema: z.ZodType<T>;
  /** Whether to add the login of the person whose action led to it. */
  readonly hasActor?: true;
}

/** Returns a subject's valid actions of one kind, oldest first: the same order on every node. */
export async function loadRecordedActions<T extends object>(
  subject: string,
  { idPrefix, type, schema, hasActor }: ActionKind<T>,
  tables: Tables,
): Promise<readonly Recorded<T>[]> {
  const index = await tables.range('agent_actions_subject', { prefix: tableKey(subject, '') });
  const types = [type].flat();
  return index.flatMap(([key]): Recorded<T>[] => {
    const id = key.slice(key.lastIndexOf(KEY_SEPARATOR) + 1);
    const row = id.startsWith(idPrefix) ? getRow(tables, 'agent_actions', id) : undefined;
    const payload = row && types.includes(row.action_type) ? schema.safeParse(row.payload).data : undefined;
    if (row === undefined || payload === undefined) return [];
    const by = getRow(tables, 'agent_actions_created_at', tableKey(sortable(row.created_at), id));
    const origin = typeof by === 'object' && { eventId: by.eventId, ...(hasActor && { actor: by.actor }) };
    return [{ ...payload, at: row.created_at, ...origin }];
  });
}
