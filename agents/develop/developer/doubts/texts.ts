import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode } from '../../../context/markdown/outgoing.ts';
import { type Doubt, describeSyntaxProblem } from '../../../repository/code/syntax-errors.ts';
import type { DeveloperState, UnconfirmedLines } from '../state.ts';

/** Further problems of a file usually follow from its first ones. */
const MAX_PLACES = 10;
const MAX_FILES = 20;

export const DOUBT_NOTE =
  'The change is applied, but a parser cannot read these lines. The parser may be older than the language: fix real mistakes, and keep valid code as it is.';

/** Lists doubts for the model. The text quotes code. */
export function listDoubts(doubts: readonly Doubt[]): string {
  return [...Map.groupBy(doubts, ({ path }) => path)]
    .slice(0, MAX_FILES)
    .flatMap(([path, own]) => own.slice(0, MAX_PLACES).map((doubt) => `${path}: ${describeSyntaxProblem(doubt)}`))
    .join('\n');
}

export function formatDoubtFeedback(doubts: readonly Doubt[]): string {
  return `${DOUBT_NOTE} If all of it is valid, give no files, and the tests run next.\n${listDoubts(doubts)}`;
}

/** Returns a warning for the pull request; empty if all lines are confirmed. */
export function formatUnconfirmed({ unconfirmed = [] }: DeveloperState, redact: Redact): string {
  if (unconfirmed.length === 0) return '';
  const files = [...Map.groupBy(unconfirmed, ({ path }) => path)].map(([path, own]) => {
    const outer = own.filter((a) => !own.some((b) => b.line <= a.line && a.endLine <= b.endLine && span(b) > span(a)));
    const ranges = [
      ...new Set(outer.map(({ line, endLine }) => (line === endLine ? `${line}` : `${line}-${endLine}`))),
    ];
    const noun = ranges.length === 1 && outer.every((each) => span(each) === 0) ? 'line' : 'lines';
    return `${renderCode(path, redact)}, ${noun} ${shorten(ranges, MAX_PLACES).join(', ')}`;
  });
  return [
    '**The syntax of these lines is not confirmed.** mindmesh cannot parse them, and no test run shows that they are valid. They have an error, or use syntax that mindmesh does not know:',
    '',
    ...shorten(files, MAX_FILES).map((item) => `- ${item}`),
  ].join('\n');
}

function span({ line, endLine }: UnconfirmedLines): number {
  return endLine - line;
}

function shorten(items: readonly string[], limit: number): readonly string[] {
  return items.length > limit ? [...items.slice(0, limit), `and ${items.length - limit} more`] : items;
}
