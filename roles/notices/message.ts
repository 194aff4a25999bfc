import { type EffectKey, effectKey } from '../../protocols/effects/effects.ts';
import type { Notice } from '../../protocols/effects/notice.ts';
import { buildSlotId, type EventId } from '../../protocols/ids.ts';
import { HOUR_MS } from '../../protocols/time.ts';
import type { NoticeChannel } from '../ports/notice-channel.ts';
import { type Tables, tableKey } from '../ports/store/tables.ts';
import type { EventHistoryParts } from '../replica/queries/event-histories.ts';
import { getRow, type Row } from '../replica/tables/rows.ts';

/** Older news is dropped: what could not be sent, and what a node finds after a long downtime. */
export const MAX_NOTICE_AGE_MS = HOUR_MS;

export const NOTICE_SLOT = buildSlotId('notice');

/** Something that a channel is told once. */
export interface Message {
  readonly eventId: EventId;
  /** Name of its effect, which begins with that of the channel. */
  readonly name: string;
  /** Set if several events may lead to the same message. */
  readonly key?: EffectKey;
  readonly notice: Notice;
  /** The message that it replies to. */
  readonly root?: Message;
  /** What the root says from now on. */
  readonly rootUpdate?: Notice;
}

/** What is needed to find the messages that a channel is owed. */
export interface MessageScope extends EventHistoryParts {
  readonly channel: NoticeChannel;
  /** Wall clock of the oldest news that is still told. */
  readonly since: number;
  /** Whether development in a repository requires approval. */
  readonly needsApproval: (repository: string) => boolean;
}

type MessageName = Pick<Message, 'eventId' | 'name' | 'key'>;

export function deriveMessageKey({ eventId, name, key }: MessageName): EffectKey {
  return key ?? effectKey(eventId, NOTICE_SLOT, name);
}

/** Returns what the records say about a message; undefined if no node has tried to post it. */
export function getMessageRow(message: MessageName, tables: Pick<Tables, 'get'>): Row<'effects'> | undefined {
  return getRow(tables, 'effects', tableKey(message.eventId, NOTICE_SLOT, deriveMessageKey(message)));
}
