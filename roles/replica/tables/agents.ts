import { compareText } from '../../../protocols/ids.ts';
import { sortable, type TableName, type TableOp, tableKey } from '../../ports/tables.ts';
import { isNewer, isOfCut } from './nodes.ts';
import { byType, type EntryOf, type Projection, put, type RowReader, remove } from './projection.ts';
import { decodeRow, type Row } from './rows.ts';

/**
 * Conversations, actions and code generations of agents. Of a conversation or generation the newest record with its id
 * counts. Of an action the first one counts, because the action happens once, however often it is recorded.
 */
export const AGENTS: Projection = {
  name: 'agents',
  version: 4,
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
  // Rows may describe something that stays open longer than any log lasts, and each row holds everything its record
  // said.
  keeps: (table, _key, row, isCut) => table !== 'agent_rows' || isOfCut(decodeRow('agent_rows', row), isCut),
  project: byType({ conversation, action, 'code-generation': generation }),
};

function conversation(entry: EntryOf<'conversation'>, rows: RowReader): readonly TableOp[] {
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
  const where = whereOf('conversations', id, entry, rows, { textHash, ...(code !== undefined && { code }) });
  if (where === undefined) return [];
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
    where,
    put('conversations', id, row),
    ...index('conversations_issue_id', id, before?.issue_id, row.issue_id),
    ...index('conversations_status', id, before?.status, row.status),
    ...index('conversations_created_at', id, timeOf(before), timeOf(row)),
  ];
}

function generation(entry: EntryOf<'code-generation'>, rows: RowReader): readonly TableOp[] {
  const { generationId: id, conversationId, prNumber, filesChanged, testsGenerated, status, createdAt } = entry.record;
  const where = whereOf('code_generations', id, entry, rows);
  if (where === undefined) return [];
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
    where,
    put('code_generations', id, row),
    ...index('code_generations_status', id, before?.status, row.status),
    ...index('code_generations_created_at', id, timeOf(before), timeOf(row)),
  ];
}

function action({ record }: EntryOf<'action'>, rows: RowReader): readonly TableOp[] {
  const { actionId: id, conversationId, agentType, actionType, payload, at, eventId, slot, actor } = record;
  const row: Row<'agent_actions'> = {
    id,
    conversation_id: conversationId ?? null,
    agent_type: agentTypeOf(agentType),
    action_type: actionType,
    payload: payload ?? null,
    created_at: at,
  };
  const by: Row<'agent_actions_created_at'> = { eventId, slot, actor };
  const before = rows.get('agent_actions', id);
  const keyBefore = before && tableKey(sortable(before.created_at), id);
  const byBefore = keyBefore === undefined ? undefined : rows.get('agent_actions_created_at', keyBefore);
  const indexed = (of: Row<'agent_actions'>) => subjectKeysOf(of).map((key) => put('agent_actions_subject', key, true));
  // A rebuild keeps the rows of an older build, which had no such index.
  if (before !== undefined && !isEarlier([row, by], [before, byBefore ?? true])) return indexed(before);
  return [
    ...subjectKeysOf(before).map((key) => remove('agent_actions_subject', key)),
    ...indexed(row),
    ...(keyBefore === undefined ? [] : [remove('agent_actions_created_at', keyBefore)]),
    put('agent_actions', id, row),
    put('agent_actions_created_at', tableKey(sortable(at), id), by),
  ];
}

/** Returns the key of an action in the index by subject, if it has a subject. */
export function subjectKeysOf(row: Row<'agent_actions'> | undefined): string[] {
  if (row === undefined || row.conversation_id === null) return [];
  return [tableKey(row.conversation_id, sortable(row.created_at), row.id)];
}

/** Converts a general's name to an agent type: `product-owner-general` becomes `product_owner`. */
function agentTypeOf(general: string): string {
  return general.replace(/-general$/, '').replaceAll('-', '_');
}

/** Returns the row that names the record that counts; undefined if this record does not. */
function whereOf(
  table: TableName,
  id: string,
  { position, record }: EntryOf<'conversation'> | EntryOf<'code-generation'>,
  rows: RowReader,
  more: Pick<Row<'agent_rows'>, 'textHash' | 'code'> = {},
): TableOp | undefined {
  const { at, eventId, slot } = record;
  const key = tableKey(table, id);
  if (!isNewer(position, at, rows.get('agent_rows', key))) return undefined;
  return put('agent_rows', key, { ...position, at, eventId, slot, ...more });
}

function index(table: TableName, id: string, before: string | undefined, now: string): readonly TableOp[] {
  if (before === now) return [];
  return [...(before === undefined ? [] : [remove(table, tableKey(before, id))]), put(table, tableKey(now, id), true)];
}

function timeOf(row: { readonly created_at: number }): string;
function timeOf(row: { readonly created_at: number } | undefined): string | undefined;
function timeOf(row: { readonly created_at: number } | undefined): string | undefined {
  return row && sortable(row.created_at);
}

type Acted = readonly [row: Row<'agent_actions'>, by: Row<'agent_actions_created_at'>];

/** Two nodes may have acted at the same moment. Every node must make the same choice. */
function isEarlier(a: Acted, b: Acted): boolean {
  return (a[0].created_at - b[0].created_at || compareText(JSON.stringify(a), JSON.stringify(b))) < 0;
}
