import { type EffectKey, effectKey } from '#protocols/effects/effects.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import { buildSlotId, type EventId } from '#protocols/ids.ts';
import { DAY_MS, HOUR_MS } from '#protocols/time.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { NoticeChannel } from '#roles/ports/notice-channel.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { getRow, type Row } from '#roles/replica/tables/rows.ts';

/** Older notices are dropped, for example after failed sends or a long downtime. */
export const MAX_NOTICE_AGE_MS = HOUR_MS;

/** How much further back events are searched for late results and alerts: the default deadline of a task. */
export const LOOKBACK_MS = DAY_MS;

export const NOTICE_SLOT = buildSlotId('notice');

/** A message that is posted to a channel once. */
export interface Message {
  readonly eventId: EventId;
  /** Name of its effect, which starts with the channel's name. */
  readonly name: string;
  /** Set if several events may lead to the same message. */
  readonly key?: EffectKey;
  readonly notice: Notice;
  /** The message that it replies to. */
  readonly root?: Message;
  /** The thread of a person's message, in place of the channel and `root`. */
  readonly target?: { readonly channel: string; readonly thread: string };
  /** Recorded when it is posted. */
  readonly says?: string;
  /** Whether it is edited whenever its notice changes. */
  readonly isLive?: boolean;
}

/** What an event makes due in a channel. */
export interface DueMessages {
  /** In order. Some may already have been posted. */
  readonly messages: readonly Message[];
  /** The threads of alerts that the event changes. */
  readonly threads?: readonly EventId[];
  /** Set while the event waits for the decision about its incident, which may end the wait earlier. */
  readonly waitMs?: number;
  /** Time after which another message is due, unless new records prevent that. */
  readonly nextDueMs?: number;
}

/** The context for finding the messages that are due in a channel. */
export interface MessageScope extends EventHistoryParts {
  readonly channel: NoticeChannel;
  /** Wall-clock time of the oldest change that is still posted. */
  readonly since: number;
  readonly now: number;
  /** Wall-clock time at which this process started. */
  readonly startedAt: number;
  /** Whether development in a repository requires approval. */
  readonly needsApproval: (repository: string) => boolean;
  readonly dashboardUrl?: string;
  readonly clusterLabel?: string;
  readonly roster: Pick<Roster, 'members'>;
  /** Whether a live orchestrator decides about incidents. */
  readonly expectsDecisions: boolean;
}

type MessageName = Pick<Message, 'eventId' | 'name' | 'key'>;

export function deriveMessageKey({ eventId, name, key }: MessageName): EffectKey {
  return key ?? effectKey(eventId, NOTICE_SLOT, name);
}

/** Returns the recorded state of a message; undefined if no node has tried to post it. */
export function getMessageRow(message: MessageName, tables: Pick<Tables, 'get'>): Row<'effects'> | undefined {
  return getRow(tables, 'effects', tableKey(message.eventId, NOTICE_SLOT, deriveMessageKey(message)));
}
