import type { Position } from '#protocols/ids.ts';
import { isSamePosition } from '#protocols/ids.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { getConversation } from '../queries/conversation.ts';
import { getRow } from '../tables/rows.ts';

/**
 * True if a record is the current state of something that may stay open longer than its event: a conversation that is
 * not completed, or a person's verdict on the text it is about. The floor does not pass such a record, so that
 * nodes that join later learn of it (L10).
 */
export function isInForce(record: MeshRecord, position: Position, tables: Pick<Tables, 'get'>): boolean {
  if (record.type === 'conversation') {
    const metaKey = tableKey('conversations', record.conversationId);
    return record.status !== 'completed' && isSamePosition(getRow(tables, 'agent_rows', metaKey), position);
  }
  if (record.type !== 'approval') return false;
  const { subject, textHash } = record;
  return (
    isSamePosition(getRow(tables, 'approvals', tableKey(subject, textHash)), position) &&
    hasOpenConversation(subject, textHash, tables)
  );
}

/** True if an open conversation is about exactly this text. */
export function hasOpenConversation(subject: string, textHash: string, tables: Pick<Tables, 'get'>): boolean {
  const conversation = getConversation(subject, tables);
  return conversation !== undefined && conversation.status !== 'completed' && conversation.textHash === textHash;
}
