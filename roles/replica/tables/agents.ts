import { omitUndefined } from '#lib/omit-undefined.ts';
import { compareText } from '#protocols/ids.ts';
import type { TableName } from '#protocols/tables/tables.ts';
import { sortable, type TableOp, tableKey } from '../../ports/store/tables.ts';
import { isNewerRecord, isRowCut } from './nodes.ts';
import { byType, type EntryOf, type Projection, put, type RowReader, remove } from './projection.ts';
import { decodeRow, type Row } from './rows.ts';

/**
 * Conversations, actions and code generations of agents. For a conversation or generation the newest record with its id
 * wins. For an action the first one wins, because the action happens once, however often it is recorded.
 */
export const AGENTS: Projection = {
  name: 'agents',
  version: 5,
  tables: [
    'conversations',
    'conversations_issue_id',
    'conversations_status',
    'conversations_created_at',
    'agent_actions',
    'agent_actions_created_at',
    'agent_actions_subject',
    'code_generations',
    'code_generations_status',
    'code_generations_created_at',
    'agent_rows',
  ],
  // Rows may describe something that stays open longer than any log lasts, and each row holds the full content of its
  // record.
  keeps: (table, _key, row, isCut) => table !== 'agent_rows' || isRowCut(decodeRow('agent_rows', row), isCut),
  project: byType({
    conversation: projectConversation,
    action: projectAction,
    'code-generation': projectGeneration,
    outcomes: projectRenewedActions,
  }),
};

function projectConversation(entry: EntryOf<'conversation'>, rows: RowReader): readonly TableOp[] {
  const {
    conversationId: id,
    issueNumber,
    repoFullName,
    status,
    analysis,
    textHash,
    code,
    createdAt,
    at,
  } = entry.record;
  const metaOp = putRowMeta('conversations', id, entry, rows, { textHash, ...omitUndefined({ code }) });
  if (metaOp === undefined) return [];
  const before = rows.get('conversations', id);
  const row: Row<'conversations'> = {
    id,
    issue_id: id,
    issue_number: issueNumber,
    repo_full_name: repoFullName,
    status,
    analysis: analysis ?? null,
    created_at: createdAt,
    updated_at: at,
  };
  return [
    metaOp,
    put('conversations', id, row),
    ...updateIndex('conversations_issue_id', id, before?.issue_id, row.issue_id),
    ...updateIndex('conversations_status', id, before?.status, row.status),
    ...updateIndex('conversations_created_at', id, createdAtKey(before), createdAtKey(row)),
  ];
}

function projectGeneration(entry: EntryOf<'code-generation'>, rows: RowReader): readonly TableOp[] {
  const { generationId: id, conversationId, prNumber, filesChanged, testsGenerated, status, createdAt } = entry.record;
  const metaOp = putRowMeta('code_generations', id, entry, rows);
  if (metaOp === undefined) return [];
  const before = rows.get('code_generations', id);
  const row: Row<'code_generations'> = {
    id,
    conversation_id: conversationId,
    pr_number: prNumber ?? null,
    files_changed: filesChanged,
    tests_generated: testsGenerated,
    status,
    created_at: createdAt,
  };
  return [
    metaOp,
    put('code_generations', id, row),
    ...updateIndex('code_generations_status', id, before?.status, row.status),
    ...updateIndex('code_generations_created_at', id, createdAtKey(before), createdAtKey(row)),
  ];
}

/** Their rows in `agent_rows` say when they were last renewed. */
function projectRenewedActions({ record, position }: EntryOf<'outcomes'>, rows: RowReader): readonly TableOp[] {
  return (record.actions ?? []).flatMap((action) => [
    ...projectAction({ record: action }, rows),
    ...[
      putRowMeta('agent_actions', action.actionId, { position, record: { ...action, at: record.at } }, rows) ?? [],
    ].flat(),
  ]);
}

function projectAction({ record }: Pick<EntryOf<'action'>, 'record'>, rows: RowReader): readonly TableOp[] {
  const { actionId: id, conversationId, agentType, actionType, payload, at, eventId, slot, actor } = record;
  const row: Row<'agent_actions'> = {
    id,
    conversation_id: conversationId ?? null,
    agent_type: toAgentType(agentType),
    action_type: actionType,
    payload: payload ?? null,
    created_at: at,
  };
  const attribution: Row<'agent_actions_created_at'> = { eventId, slot, actor };
  const before = rows.get('agent_actions', id);
  const previousKey = before && tableKey(sortable(before.created_at), id);
  const previousAttribution = previousKey === undefined ? undefined : rows.get('agent_actions_created_at', previousKey);
  const indexBySubject = (target: Row<'agent_actions'>) =>
    buildSubjectKeys(target).map((key) => put('agent_actions_subject', key, true));
  // A rebuild keeps existing rows. compat: 0.1.0 wrote them without this index.
  if (before !== undefined && !isEarlier([row, attribution], [before, previousAttribution ?? true]))
    return indexBySubject(before);
  return [
    ...buildSubjectKeys(before).map((key) => remove('agent_actions_subject', key)),
    ...indexBySubject(row),
    ...(previousKey === undefined ? [] : [remove('agent_actions_created_at', previousKey)]),
    put('agent_actions', id, row),
    put('agent_actions_created_at', tableKey(sortable(at), id), attribution),
  ];
}

/** Returns the key of an action in the index by subject, if it has a subject. */
export function buildSubjectKeys(row: Row<'agent_actions'> | undefined): string[] {
  if (row === undefined || row.conversation_id === null) return [];
  return [tableKey(row.conversation_id, sortable(row.created_at), row.id)];
}

/** Converts a general's name to an agent type: `product-owner-general` becomes `product_owner`. */
function toAgentType(general: string): string {
  return general.replace(/-general$/, '').replaceAll('-', '_');
}

/** Returns the row that points to the winning record; undefined if this record does not win. */
function putRowMeta(
  table: TableName,
  id: string,
  { position, record }: Omit<EntryOf<'conversation' | 'code-generation' | 'action'>, 'mine'>,
  rows: RowReader,
  extra: Pick<Row<'agent_rows'>, 'textHash' | 'code'> = {},
): TableOp | undefined {
  const { at, eventId, slot } = record;
  const key = tableKey(table, id);
  if (!isNewerRecord(position, at, rows.get('agent_rows', key))) return undefined;
  return put('agent_rows', key, { ...position, at, eventId, slot, ...extra });
}

function updateIndex(table: TableName, id: string, before: string | undefined, after: string): readonly TableOp[] {
  if (before === after) return [];
  return [
    ...(before === undefined ? [] : [remove(table, tableKey(before, id))]),
    put(table, tableKey(after, id), true),
  ];
}

function createdAtKey(row: { readonly created_at: number }): string;
function createdAtKey(row: { readonly created_at: number } | undefined): string | undefined;
function createdAtKey(row: { readonly created_at: number } | undefined): string | undefined {
  return row && sortable(row.created_at);
}

type ActionRows = readonly [row: Row<'agent_actions'>, by: Row<'agent_actions_created_at'>];

/** Two nodes may have acted at the same moment. Every node must make the same choice. */
function isEarlier(a: ActionRows, b: ActionRows): boolean {
  return (a[0].created_at - b[0].created_at || compareText(JSON.stringify(a), JSON.stringify(b))) < 0;
}
