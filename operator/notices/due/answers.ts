import type { Notice } from '#protocols/effects/notice.ts';
import { isFromSlack, type QuestionThread } from '#protocols/work/question.ts';
import type { Result } from '#protocols/work/result.ts';
import { parseForgeCommand } from '#protocols/work/thread-command.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { type DueMessages, getMessageRow, type Message, type MessageScope } from '../message.ts';
import { buildAnswerNotices, buildDelayNotice, buildNoAnswerNotice, withRequest } from '../messages/answer-notice.ts';
import { withDetails } from '../messages/details.ts';
import { MAX_TEXT_CHARACTERS } from '../messages/result-notice.ts';
import { buildCommandNotice } from './commands.ts';
import { findDelay } from './delay.ts';

const RECHECK_MS = 5_000;

/** Returns the messages that are due in the thread of a question. No other channel or thread gets them (T15). */
export function listAnswers(history: EventHistory, thread: QuestionThread, scope: MessageScope): DueMessages {
  const { eventId, event, tasks, receivedAt = 0, settled } = history;
  const { channel, since, now, dashboardUrl, tables } = scope;
  // Whoever replays a question reads its answer with `mindmesh explain`.
  if (thread.entry !== channel.id || !isFromSlack(eventId) || event === undefined) return { messages: [] };
  const target = { channel: thread.channel, thread: thread.root };
  const toMessage = (name: string, notice: Notice, isLast = true): Message => ({
    eventId,
    name: `${channel.name} ${name}`,
    notice: withRequest(isLast ? withDetails(notice, eventId, dashboardUrl) : notice, event),
    target,
  });
  const messages = tasks.flatMap(({ slot, state, done, dead, round }, at) => {
    if (done !== undefined && done.at >= since) {
      const command = parseForgeCommand(event);
      // compat: 0.5.0 posts the outcome as an answer, under this name.
      if (command !== undefined) return toMessage(`answer ${slot} 0`, buildCommandNotice(command, done.result));
      const parts = buildAnswerNotices(done.result, at === 0 ? thread.notAsked : [], thread.unread);
      const all = parts.map((notice, i) => ({
        ...toMessage(`answer ${slot} ${i}`, notice, i === parts.length - 1),
        says: `${i + 1} of ${parts.length}`,
      }));
      return wasPostedInFewerParts(all, done.result, scope) ? [] : all;
    }
    if (state !== 'dead' || dead === undefined || dead.at < since) return [];
    return toMessage(`dead ${slot} ${round}`, buildNoAnswerNotice(slot.replace('@', ' in '), dead.reason));
  });

  const isDelayReported = getMessageRow({ eventId, name: `${channel.name} delayed` }, tables)?.done !== undefined;
  if (settled !== undefined || receivedAt < since) return { messages };
  const cause = isDelayReported ? undefined : findDelay(history, now - receivedAt, scope.roster.members());
  if (cause === undefined) return { messages, nextDueMs: RECHECK_MS };
  return { messages: [...messages, toMessage('delayed', buildDelayNotice(cause, event))], nextDueMs: RECHECK_MS };
}

/** compat: 0.5.0 records no `says`, and fills each message, so its last part may have a lower number. */
function wasPostedInFewerParts(parts: readonly Message[], { answer }: Result, { tables }: MessageScope): boolean {
  const posted = parts.flatMap((part) => getMessageRow(part, tables)?.done ?? []);
  const texts = [answer.summary, ...answer.recommendations, ...answer.findings.map((each) => each.title + each.detail)];
  return posted.every(({ says }) => says === undefined) && posted.length * MAX_TEXT_CHARACTERS >= texts.join('').length;
}
