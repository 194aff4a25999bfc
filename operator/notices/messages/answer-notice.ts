import { escapeControls } from '#lib/control-characters.ts';
import { formatCommand } from '#protocols/display/event-text.ts';
import { formatOmittedFindings } from '#protocols/display/omitted-findings.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { Result } from '#protocols/work/result.ts';
import { parseForgeCommand } from '#protocols/work/thread-command.ts';
import { closeBlocks, splitIntoParts } from '#roles/text/markdown/passages.ts';
import { toInline } from '../alerts/shown-alerts.ts';
import { describeDoubt, describeShortfall, formatFindings, formatStep } from './answer-text.ts';
import { MAX_TEXT_CHARACTERS } from './result-notice.ts';
import { COLOURS, MAX_PREVIEW_CHARACTERS, shorten } from './style.ts';

/**
 * Builds the messages of an answer, as many as it takes to post all of it.
 * @param notAsked why other clusters were skipped
 * @param unread what the general did not get of the thread
 */
export function buildAnswerNotices(
  result: Result,
  notAsked: readonly string[] = [],
  unread: readonly string[] = [],
): Notice[] {
  const { general, cluster, answer, incomplete, caveats = [] } = result;
  if (incomplete?.state === 'not-done') return [buildNoAnswerNotice(`${general} in ${cluster}`, answer.summary)];
  const lines = [
    ...describeShortfall(result),
    closeBlocks(answer.summary),
    ...describeDoubt(result),
    ...caveats,
    ...answer.recommendations.map((step) => formatStep(step, result, false)),
    ...formatFindings(answer),
    ...(answer.omitted ? [formatOmittedFindings(answer.omitted)] : []),
    ...notAsked.map((sentence) => `${sentence}.`),
    ...(unread.length > 0 ? [`Not read: ${unread.map(toInline).join(', ')}.`] : []),
  ];
  return splitIntoParts(escapeControls(lines.join('\n')), MAX_TEXT_CHARACTERS).map((text, i, { length }) => ({
    title: `Answer from ${general} in ${cluster}${length > 1 ? ` (${i + 1} of ${length})` : ''}`,
    text,
    colour: COLOURS.blue,
  }));
}

export function buildNoAnswerNotice(from: string, reason: string): Notice {
  return { title: `No answer from ${from}`, text: shorten(reason, MAX_TEXT_CHARACTERS), colour: COLOURS.red };
}

export function buildDelayNotice(cause: string, event: MeshEvent): Notice {
  const text = parseForgeCommand(event)
    ? `The command is waiting, because ${cause}. Its result will be posted here, so you need not send it again.`
    : `The question is waiting, because ${cause}. Its answer will be posted here, so you need not ask again.`;
  return { title: 'No answer yet', text, colour: COLOURS.yellow };
}

/**
 * Begins a reply with its question or command, because several may be open in a thread. The name is text, and notifies
 * nobody.
 */
export function withRequest(notice: Notice, event: MeshEvent): Notice {
  const by = toInline(event.actor.replace(/ \(Slack \w+\)$/, ''));
  const command = parseForgeCommand(event);
  const request = command
    ? formatCommand(command.name, by).replace(/^./, (letter) => letter.toUpperCase())
    : `${by} asked: “${toInline(event.data.question?.text ?? '')}”`;
  return { ...notice, text: `${request}\n${notice.text}`, preview: shorten(notice.text, MAX_PREVIEW_CHARACTERS) };
}
