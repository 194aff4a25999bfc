import { loadNotification } from '#agents/investigate/incidents/notifications.ts';
import { getAlertDecision } from '#agents/investigate/incidents/queries.ts';
import { REVERT_BRANCH_PREFIX } from '#agents/runtime/outputs/release/revert-change.ts';
import { describeLimit } from '#protocols/display/alert-text.ts';
import { sharedKey } from '#protocols/effects/effects.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { Result } from '#protocols/work/result.ts';
import { type ForgeCommand, parseForgeCommand, parseOpened } from '#protocols/work/thread-command.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import { buildCommandId, loadAlertIncident } from '../../incidents/commands.ts';
import { listCommands } from '../../incidents/plan.ts';
import { toInline } from '../alerts/shown-alerts.ts';
import type { Message, MessageScope } from '../message.ts';
import { MAX_TEXT_CHARACTERS } from '../messages/result-notice.ts';
import { COLOURS, shorten } from '../messages/style.ts';
import { mayEndRevert } from './recent-events.ts';

/** Returns the line below a diagnosis that names the commands which will work in the thread of an alert, if there are any. */
export async function offerCommands(alertId: EventId, scope: MessageScope): Promise<string[]> {
  const { id = '', askers = [], commands = [], labels } = scope.channel;
  const members = scope.roster.members().map(({ presence }) => presence.card);
  const self = members.find(({ takesMentions, notices }) => takesMentions && notices?.includes(id));
  const alert = self && askers.length > 0 ? (await loadNotification(alertId, scope))?.event : undefined;
  if (self === undefined || alert === undefined) return [];
  const parts = { ...scope, runtime: { wall: () => scope.now } };
  const open = await listCommands(await loadAlertIncident(alert, scope, labels), self, parts);
  const words = commands.flatMap((name) => (open.includes(name) ? `\`${name}\`` : [])).join(', ');
  return words === '' ? [] : [`Mention me here with a question, or with a command: ${words}.`];
}

export function buildCommandNotice({ name, repository }: ForgeCommand, result: Result): Notice {
  const opened = parseOpened(result);
  const text = shorten(result.answer.summary, MAX_TEXT_CHARACTERS);
  if (opened === undefined) return { title: `No ${name} was opened`, text, colour: COLOURS.grey };
  const title = `${name === 'revert' ? 'Revert' : 'Issue'}: ${repository}#${opened.number}`;
  return { title, text, url: opened.url, colour: COLOURS.blue };
}

/** Returns the reply to an `investigate` that the hourly limit has stopped. */
export function listRefusedRequest({ id }: MeshEvent, root: Message | undefined, scope: MessageScope): Message[] {
  const { limit, at = 0 } = getAlertDecision(id, scope.tables) ?? {};
  if (limit === undefined || root === undefined || at < scope.since) return [];
  const text = `Not investigated again, because ${describeLimit(limit)}. Try later, or run \`mindmesh replay ${root.eventId}\`.`;
  const notice = { title: 'Not investigated', text, colour: COLOURS.grey };
  return [{ eventId: id, name: `${scope.channel.name} limit`, notice, root }];
}

/** Returns a message for each thread whose revert an event merges or closes. */
export async function listRevertEnds({ event, receivedAt = 0 }: EventHistory, scope: MessageScope): Promise<Message[]> {
  const pull = event?.data.pullRequest?.head.ref.startsWith(REVERT_BRANCH_PREFIX) ? event.data.pullRequest : undefined;
  if (event === undefined || pull === undefined || !mayEndRevert(event, scope.channel) || receivedAt < scope.since)
    return [];
  const rows = await rangeRows(scope.tables, 'ids', { prefix: buildCommandId('revert', '', true) });
  const messages = new Map<string, Message>();
  for (const [id] of rows) {
    const { event: sent, tasks } = await loadEventHistory(id as EventId, scope);
    const thread = sent?.data.question?.thread;
    const isHere = sent && parseForgeCommand(sent)?.repository.toLowerCase() === event.repository.toLowerCase();
    const opened = tasks.flatMap(({ done }) => (done && parseOpened(done.result)) ?? []);
    if (
      !isHere ||
      thread?.entry === undefined ||
      thread.entry !== scope.channel.id ||
      !opened.some(({ number }) => number === pull.number)
    )
      continue;
    const isMerged = event.kind === 'pr_merged';
    const name = `${scope.channel.name} ${event.kind} ${thread.channel} ${thread.root}`;
    const notice = {
      title: `Revert ${isMerged ? 'merged' : 'closed'}: ${event.repository}#${pull.number}`,
      text: `${toInline(event.actor)} ${isMerged ? 'merged it. It still has to be deployed.' : 'closed it without merging it.'}`,
      url: pull.url,
      colour: isMerged ? COLOURS.green : COLOURS.grey,
    };
    const target = { channel: thread.channel, thread: thread.root };
    messages.set(name, { eventId: event.id, name, key: sharedKey(event.subject, name), notice, target });
  }
  return [...messages.values()];
}
