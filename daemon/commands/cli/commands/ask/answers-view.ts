import { sumBy } from '#lib/sum.ts';
import type { AnswerLine, AnswersView } from '#protocols/api/answers.ts';
import { indent } from '../../output/indent.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { textWidth, wrap } from '../../output/wrap.ts';
import { formatCost } from '../../views/asked-tree.ts';
import { answerLines } from '../../views/task.ts';

export const answersRendering: Rendering<AnswersView> = {
  names: ({ eventId }) => [eventId],
  table: (view, display) =>
    [...view.answers.map((line) => renderAnswer(line, display)), renderOutcome(view, display)].join('\n'),
};

function renderAnswer({ from, state, answer, problem, children = [] }: AnswerLine, display: Display): string {
  const { paint } = display;
  const width = textWidth(display);
  const others = children.map((child) => `${child.asked}${child.state === 'done' ? '' : ` (${child.state})`}`);
  const lines = [
    ...(answer === undefined ? [] : answerLines(answer, display, width)),
    ...(problem === undefined ? [] : wrap(sanitize(problem), width)),
    ...(others.length === 0 ? [] : wrap(sanitize(`Also asked: ${others.join(', ')}.`), width)),
  ];
  const head = `${paint.bold(sanitize(from))}${state === 'done' ? '' : ` ${paint.yellow(sanitize(state))}`}`;
  return `${head}\n${indent(lines.map((line) => `${line}\n`).join(''))}`;
}

function renderOutcome({ eventId, state, answers, asked, notAsked }: AnswersView, { paint }: Display): string {
  const answered = answers.filter(({ answer }) => answer !== undefined).length;
  const cost = formatCost({
    tokens: sumBy(answers, (each) => each.tokens),
    costUsd: sumBy(answers, (each) => each.costUsd),
  });
  const count = `${answered} of ${asked.length + notAsked.length} answered`;
  const explain = `\`mindmesh explain ${eventId}\``;
  const outcome =
    state === 'open'
      ? `${count} so far. The work continues. Follow it with ${explain}.`
      : `${count}, for ${cost}. Details: ${explain}`;
  return [...notAsked.map((why) => paint.yellow(`${sanitize(why)}.`)), outcome].map((line) => `${line}\n`).join('');
}
