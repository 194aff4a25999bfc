import { bySeverityDesc } from '#agents/runtime/rules/signal.ts';
import { truncateGraphemes } from '#lib/truncate.ts';
import { formatOmittedFindings } from '#protocols/display/omitted-findings.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import type { Result } from '#protocols/work/result.ts';
import { describeShortfall, formatFinding, MAX_TEXT_CHARACTERS } from './result-notice.ts';
import { COLOURS, shorten } from './style.ts';

/**
 * Builds the messages of an answer, as many as it takes to post all of it.
 * @param notAsked why other clusters were skipped
 */
export function buildAnswerNotices(result: Result, notAsked: readonly string[] = []): Notice[] {
  const { general, cluster, answer, incomplete, caveats = [] } = result;
  if (incomplete?.state === 'not-done') return [buildNoAnswerNotice(`${general} in ${cluster}`, answer.summary)];
  const lines = [
    ...describeShortfall(result),
    answer.summary,
    ...caveats,
    ...answer.findings.toSorted(bySeverityDesc).map(formatFinding),
    ...answer.recommendations.map((step) => `Next: ${step}`),
    ...(answer.omitted ? [formatOmittedFindings(answer.omitted)] : []),
    ...notAsked.map((sentence) => `${sentence}.`),
  ];
  return splitText(lines.join('\n')).map((text, i, { length }) => ({
    title: `Answer from ${general} in ${cluster}${length > 1 ? ` (${i + 1} of ${length})` : ''}`,
    text,
    colour: COLOURS.blue,
  }));
}

export function buildNoAnswerNotice(from: string, reason: string): Notice {
  return { title: `No answer from ${from}`, text: shorten(reason, MAX_TEXT_CHARACTERS), colour: COLOURS.red };
}

export function buildDelayNotice(cause: string): Notice {
  const text = `The question is waiting, because ${cause}. Its answer will be posted here, so you need not ask again.`;
  return { title: 'No answer yet', text, colour: COLOURS.yellow };
}

/** Splits after a line or a word, if one ends in the second half of a message. */
function splitText(text: string): string[] {
  if (text.length <= MAX_TEXT_CHARACTERS) return [text];
  const head = truncateGraphemes(text, MAX_TEXT_CHARACTERS) || text.slice(0, MAX_TEXT_CHARACTERS);
  const ends = ['\n', ' '].map((separator) => head.lastIndexOf(separator) + 1);
  const end = ends.find((each) => each > head.length / 2) ?? head.length;
  return [text.slice(0, end), ...splitText(text.slice(end))];
}
