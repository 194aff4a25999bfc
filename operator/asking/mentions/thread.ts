import { isInvestigation } from '#agents/investigate/diagnosis.ts';
import { plural } from '#lib/plural.ts';
import { truncate } from '#lib/truncate.ts';
import type { EventId } from '#protocols/ids.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { Quote } from '#protocols/work/question.ts';
import { listAlertClusters } from '#roles/policy/alerts.ts';
import type { ChatMentions, Mention, ThreadMessage } from '#roles/ports/chat-mentions.ts';
import { newestFirst, tableKey } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { loadAlertIncident } from '../../incidents/commands.ts';
import { deriveMessageKey, NOTICE_SLOT } from '../../notices/message.ts';
import { CONVERSATION_LIMITS, type DatedQuote, fitQuotes, loadConversation, quoteEvent } from '../conversation.ts';
import { readAlertClusters } from './alert-cluster.ts';

/** What a mention continues. */
export interface Thread {
  /** Masked. What is attached to the mention comes last. */
  readonly earlier: readonly Quote[];
  /** What `earlier` omits; undefined if nothing. */
  readonly unread?: string[];
  /** The alert of the first message. */
  readonly about?: EventId;
  /** Who got the last question there. */
  readonly general?: string;
  /** Returns the clusters that answer unless the asker names others; none for the default. */
  readonly chooseClusters: (served: readonly string[]) => string[];
}

interface ThreadParts extends EventHistoryParts {
  readonly chat: ChatMentions;
  readonly redact: Redact;
  /** Of the notice channel that posts in the thread. */
  readonly channelName: string;
  readonly labels?: readonly string[];
  readonly clusterLabel?: string;
}

/** An alert is stored shortly before its message is posted, by a clock that may differ from the chat's. */
const CLOCK_SLACK_MS = MINUTE_MS;
const MAX_SEARCHED_EVENTS = 1_000;
export const UNREAD_LIMITS = { names: 5, chars: 80 } as const;
const UNREADABLE_NOTE = 'Some messages of this thread could not be read. Say so if the question refers to them.';

/** Takes the mesh's own questions and answers from its records, where they are whole, and the rest from the chat. */
export async function loadThread(
  mention: Mention,
  conversation: string,
  parts: ThreadParts,
  signal: AbortSignal,
): Promise<Thread> {
  const { chat, redact, channelName, clusterLabel } = parts;
  const isReply = mention.id !== mention.root;
  const [{ messages, isWhole }, questions, alert] = isReply
    ? await Promise.all([
        readMessages(mention, chat, signal),
        loadConversation(conversation, parts),
        findAlert(mention, parts),
      ])
    : [{ messages: [], isWhole: true }, []];
  const diagnosed = alert ? await loadDiagnosed(alert, parts) : [];
  const investigations = diagnosed.flatMap(({ tasks }) => tasks);
  const diagnoses = diagnosed.flatMap(({ eventId, tasks }) =>
    tasks.map(({ slot }) => deriveMessageKey({ eventId, name: `${channelName} result ${slot}` })),
  );
  const posts = [
    ...questions.flatMap(({ effects = [] }) => effects),
    ...diagnosed.flatMap(({ effects = [] }) => effects).filter(({ key }) => diagnoses.includes(key)),
  ].map(({ done }) => done?.ref.id);
  const asked = [mention.id, ...questions.map(({ event }) => event?.data.question?.thread?.message)];
  const shown = [...messages.filter(({ id }) => !posts.includes(id)), { ...mention, author: 'the asker' }];
  const quotes = [
    ...questions.flatMap(quoteEvent),
    ...diagnosed.flatMap(quoteEvent),
    ...(isWhole ? [] : [{ at: mention.at, author: 'mindmesh', text: UNREADABLE_NOTE }]),
    ...shown.flatMap((message) => quoteMessage(message, asked.includes(message.id))),
  ];
  // Nobody who wrote in the thread has chosen to give their text to the mesh's records.
  const earlier = fitQuotes(quotes.map((quote) => ({ ...quote, text: redact(quote.text) })));
  const names = shown.toReversed().flatMap(({ unread }) => unread.map(redact));
  const unread = listUnread(names, earlier, isWhole);

  const { generals: [general] = [], clusters } = questions.at(-1)?.event?.data.asked ?? {};
  const chooseClusters = (served: readonly string[]) => {
    const [forwarded] = readAlertClusters(mention.relayed, served, clusterLabel);
    if (forwarded !== undefined) return [forwarded];
    const named = alert?.event
      ? listAlertClusters(alert.event, clusterLabel)
      : readAlertClusters(messages[0]?.relayed ?? '', served, clusterLabel);
    const ofAlert = [...named, ...investigations.flatMap(({ done }) => done?.result.cluster ?? [])];
    return [...(clusters ?? ofAlert.filter((cluster) => served.includes(cluster)).slice(0, 1))];
  };
  return { earlier, unread: unread.length > 0 ? unread : undefined, general, chooseClusters, about: alert?.eventId };
}

/** Returns the investigations of the current diagnoses that the channel gets. */
async function loadDiagnosed({ event }: EventHistory, parts: ThreadParts): Promise<EventHistory[]> {
  const { diagnoses = [] } = event ? await loadAlertIncident(event, parts, parts.labels) : {};
  const histories = new Set(diagnoses.map(({ investigation }) => investigation));
  return [...histories].map((history) => ({ ...history, tasks: history.tasks.filter(isInvestigation) }));
}

/** A question is still asked if its thread cannot be read in time. */
async function readMessages(
  mention: Mention,
  chat: ChatMentions,
  signal: AbortSignal,
): Promise<{ readonly messages: readonly ThreadMessage[]; readonly isWhole: boolean }> {
  const messages: ThreadMessage[] = [];
  try {
    for await (const message of chat.readThread(mention, signal)) messages.push(message);
    return { messages, isWhole: true };
  } catch {
    return { messages, isWhole: false };
  }
}

/** @param isQuestion whether its typed text is already in a record */
function quoteMessage({ at, author, text, attached, unread }: ThreadMessage, isQuestion: boolean): DatedQuote[] {
  // First, so that it survives a truncation.
  const note = unread.length > 0 ? `[Attached, but not read: ${unread.join(', ')}]` : '';
  const all = [note, isQuestion ? '' : text, attached].filter(Boolean).join('\n');
  return all === '' ? [] : [{ at, author: isQuestion ? `${author}, attached to the question` : author, text: all }];
}

function listUnread(files: readonly string[], earlier: readonly Quote[], isWhole: boolean): string[] {
  const names = [...new Set(files)].map((name) => truncate(name, UNREAD_LIMITS.chars));
  const more = names.length - UNREAD_LIMITS.names;
  const omitted = earlier[1]?.omitted;
  const truncated = earlier.filter(({ text }) => text.length > CONVERSATION_LIMITS.messageChars).length;
  return [
    ...names.slice(0, UNREAD_LIMITS.names),
    ...(more > 0 ? [plural(more, 'more file')] : []),
    ...(omitted ? [plural(omitted, 'older message')] : []),
    ...(truncated > 0 ? [`the end of ${plural(truncated, 'long message')}`] : []),
    ...(isWhole ? [] : ['the messages of this thread that Slack did not return']),
  ];
}

/** Returns the alert whose notice is the first message of the thread. */
export async function findAlert({ root }: Mention, parts: EventHistoryParts): Promise<EventHistory | undefined> {
  const after = newestFirst(Math.floor(Number(root) * 1_000) + CLOCK_SLACK_MS);
  const events = await rangeRows(parts.tables, 'events', { after, limit: MAX_SEARCHED_EVENTS });
  for (const [, { eventId }] of events.filter(([, line]) => isMonitoringAlert(line))) {
    const notices = await rangeRows(parts.tables, 'effects', { prefix: tableKey(eventId, NOTICE_SLOT, '') });
    if (notices.some(([, { done }]) => done?.ref.id === root)) return loadEventHistory(eventId, parts);
  }
  return undefined;
}
