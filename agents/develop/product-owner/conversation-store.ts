import * as z from 'zod';
import {
  CONVERSATION_BYTES,
  type ConversationRecord,
  type ConversationState,
} from '#protocols/records/agent-records.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { type IssuePlan, IssuePlanSchema } from '#protocols/work/issue-plan.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { type IssueAnalysis, IssueAnalysisSchema } from './form.ts';
import type { IssueSnapshot } from './issue-snapshot.ts';
import type { IssueScope, StoredConversation } from './machine.ts';
import type { ProductOwnerParts } from './parts.ts';

/** The analysis stored in a conversation record. */
const AnalysisSchema = z.object({
  ...IssueAnalysisSchema.partial().shape,
  engine: z.string().optional(),
  asked: z.array(z.string()).default([]),
  heard: z.string().default(''),
  builds: z.int().optional(),
  resumed: z.int().optional(),
  plan: IssuePlanSchema.optional(),
  partOf: z.string().optional(),
});

/** Returns the stored state; undefined before the first record, or if this version cannot read it. */
export function loadStoredConversation(subject: string, tables: Pick<Tables, 'get'>): StoredConversation | undefined {
  const row = getRow(tables, 'conversations', subject);
  const meta = getRow(tables, 'agent_rows', tableKey('conversations', subject));
  if (row === undefined || meta === undefined) return undefined;
  const { asked, heard, builds, resumed, plan, partOf, engine, needs_clarification, refined_description } =
    AnalysisSchema.safeParse(row.analysis).data ?? AnalysisSchema.parse({});
  return {
    status: row.status,
    textHash: meta.textHash ?? '',
    asked,
    draft: getAnswerer({ engine }).judges && needs_clarification === true ? refined_description : undefined,
    heard,
    code: meta.code,
    builds,
    resumed,
    plan,
    partOf,
  };
}

interface ConversationUpdate {
  readonly status: ConversationState;
  readonly asked: readonly string[];
  readonly analysis?: IssueAnalysis;
  readonly engine?: string;
  /** Code that approves the issue as it is now. */
  readonly code?: string;
  /** Id of the last comment that was read from the forge for this announcement. `code` covers all up to it. */
  readonly covered?: string;
  /** Null: there is none. Default: the known one, while the text is the same. */
  readonly plan?: IssuePlan | null;
  /** Default: as known. */
  readonly partOf?: string;
}

export async function recordConversation(
  update: ConversationUpdate,
  scope: IssueScope,
  { journal, tables, runtime }: ProductOwnerParts,
): Promise<void> {
  const record = buildConversationRecord(update, scope, { tables, now: runtime.wall() });
  if (record !== undefined) await journal.append(record);
}

/** @param now wall-clock milliseconds */
function buildConversationRecord(
  update: ConversationUpdate,
  { context, reading, known }: IssueScope,
  { tables, now }: { readonly tables: Pick<Tables, 'get'>; readonly now: number },
): NewRecord<ConversationRecord> | undefined {
  const { assignment, event } = context;
  if (assignment === undefined) return undefined;
  const row = getRow(tables, 'conversations', event.subject);
  // The newest record wins, even if this node's clock is behind.
  const at = Math.max(0, Math.round(now), (row?.updated_at ?? -1) + 1);
  const same = known?.textHash === reading.textHash ? known : undefined;
  const { status, asked, analysis, engine, code, covered, plan = same?.plan, partOf = known?.partOf } = update;
  const builds = same?.builds ?? 0;
  const stored = {
    ...analysis,
    asked,
    heard: reading.heard ?? known?.heard ?? '',
    ...(code !== undefined && covered && { covered }),
    ...(builds > 0 && { builds }),
    resumed: known?.resumed,
    plan: plan ?? undefined,
    partOf,
    engine,
  };
  const { eventId, slot } = assignment;
  return {
    at,
    type: 'conversation',
    eventId,
    slot,
    conversationId: event.subject,
    issueNumber: reading.number,
    repoFullName: event.repository,
    status,
    analysis: fitToRecord(stored),
    textHash: reading.textHash,
    code,
    ...(status === 'ready_for_dev' && { text: formatIssueText(reading) }),
    createdAt: row?.created_at ?? at,
  };
}

/** JSON may need six bytes for a character, and the record has room for 190 KiB besides the analysis. */
const MAX_TEXT_CHARS = 30_000;

export function formatIssueText({ title, body }: Pick<IssueSnapshot, 'title' | 'body'>): string {
  const text = [title, body].filter(Boolean).join('\n\n');
  if (text.length <= MAX_TEXT_CHARS) return text;
  return `${text.slice(0, MAX_TEXT_CHARS)}\n\n[${text.length - MAX_TEXT_CHARS} more characters are only in the issue]`;
}

/** Drops the oldest questions if the record is too large: nobody is waiting for their answers any more. */
function fitToRecord<T extends { readonly asked: readonly string[] }>(stored: T): T {
  let fitted = stored;
  while (Buffer.byteLength(JSON.stringify(fitted)) > CONVERSATION_BYTES && fitted.asked.length > 0) {
    fitted = { ...fitted, asked: fitted.asked.slice(Math.ceil(fitted.asked.length / 2)) };
  }
  return fitted;
}
