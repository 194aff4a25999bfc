import * as z from 'zod';
import type { MeshEvent } from '#protocols/events/event.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { getRow, type Row } from '../tables/rows.ts';

/** A row of `conversations`, with its additional fields from `agent_rows`. */
export interface ConversationRow extends Row<'conversations'>, Pick<Row<'agent_rows'>, 'eventId' | 'slot'> {
  /** Hash of the text that the conversation is about. */
  readonly textHash: string;
  /** Code that approves the text as it was last announced to be ready. */
  readonly code?: string;
}

const CoveredSchema = z.object({ covered: z.string() });

/** Returns the latest state of the conversation on an issue. @param subject `<repository>#<number>` */
export function getConversation(subject: string, tables: Pick<Tables, 'get'>): ConversationRow | undefined {
  const row = getRow(tables, 'conversations', subject);
  const meta = getRow(tables, 'agent_rows', tableKey('conversations', subject));
  if (row === undefined || meta === undefined) return undefined;
  const { eventId, slot, textHash = '', code } = meta;
  return { ...row, eventId, slot, textHash, code };
}

/**
 * Whether the announced code covers a new comment. The product owner reads the whole issue for each event, so it may
 * have read a comment whose own event is still open.
 */
export function isCoveredByCode({ kind, data }: MeshEvent, { analysis }: ConversationRow): boolean {
  if (kind !== 'issue_commented' || data.action !== 'created' || data.comment === undefined) return false;
  return data.comment.id <= Number(CoveredSchema.safeParse(analysis).data?.covered);
}
