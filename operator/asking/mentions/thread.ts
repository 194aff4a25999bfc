import { isMonitoringAlert } from '#protocols/node-tools.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { listAlertClusters } from '#roles/policy/alerts.ts';
import type { ChatMentions, Mention, ThreadMessage } from '#roles/ports/chat-mentions.ts';
import { newestFirst, tableKey } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import { isInvestigation } from '../../notices/alerts/investigations.ts';
import { NOTICE_SLOT } from '../../notices/message.ts';
import { type DatedQuote, loadConversation, quoteEvent } from '../conversation.ts';

/** What a mention continues. */
export interface Thread {
  readonly quotes: readonly DatedQuote[];
  /** Who got the last question there. */
  readonly general?: string;
  readonly clusters?: readonly string[];
  /** The clusters that the thread's alert names, and then the one that investigated it. */
  readonly alertClusters: readonly string[];
}

interface ThreadParts extends EventHistoryParts {
  readonly chat: ChatMentions;
  readonly clusterLabel?: string;
}

/** An alert is stored shortly before its message is posted, by a clock that may differ from the chat's. */
const CLOCK_SLACK_MS = MINUTE_MS;
const MAX_SEARCHED_EVENTS = 1_000;

/** Takes the mesh's own questions and answers from its records, where they are whole, and the rest from the chat. */
export async function loadThread(
  mention: Mention,
  conversation: string,
  parts: ThreadParts,
  signal: AbortSignal,
): Promise<Thread> {
  if (mention.id === mention.root) return { quotes: [], alertClusters: [] };
  const [messages, questions, alert] = await Promise.all([
    readMessages(mention, parts.chat, signal),
    loadConversation(conversation, parts),
    findAlert(mention, parts),
  ]);
  const recorded = questions.flatMap(({ event, effects = [] }) => [
    event?.data.question?.thread?.message,
    ...effects.map(({ done }) => done?.ref.id),
  ]);
  const investigations = alert?.tasks.filter(isInvestigation) ?? [];
  const { generals: [general] = [], clusters } = questions.at(-1)?.event?.data.asked ?? {};
  return {
    quotes: [
      ...messages.filter(({ id }) => !recorded.includes(id)),
      ...questions.flatMap(quoteEvent),
      ...(alert ? quoteEvent({ ...alert, tasks: investigations }) : []),
    ],
    general,
    clusters,
    alertClusters: [
      ...(alert?.event ? listAlertClusters(alert.event, parts.clusterLabel) : []),
      ...investigations.flatMap(({ done }) => done?.result.cluster ?? []),
    ],
  };
}

/** A question is still asked if its thread cannot be read in time, and a note for the model says so. */
async function readMessages(mention: Mention, chat: ChatMentions, signal: AbortSignal): Promise<ThreadMessage[]> {
  const messages: ThreadMessage[] = [];
  try {
    for await (const message of chat.readThread(mention, signal)) messages.push(message);
  } catch {
    const text = 'Some messages of this thread could not be read. Say so if the question refers to them.';
    messages.push({ id: mention.id, at: mention.at, author: 'mindmesh', text });
  }
  return messages;
}

/** Returns the alert whose notice is the first message of the thread. */
async function findAlert({ root }: Mention, parts: EventHistoryParts): Promise<EventHistory | undefined> {
  const after = newestFirst(Math.floor(Number(root) * 1_000) + CLOCK_SLACK_MS);
  const events = await rangeRows(parts.tables, 'events', { after, limit: MAX_SEARCHED_EVENTS });
  for (const [, { eventId }] of events.filter(([, line]) => isMonitoringAlert(line))) {
    const notices = await rangeRows(parts.tables, 'effects', { prefix: tableKey(eventId, NOTICE_SLOT, '') });
    if (notices.some(([, { done }]) => done?.ref.id === root)) return loadEventHistory(eventId, parts);
  }
  return undefined;
}
