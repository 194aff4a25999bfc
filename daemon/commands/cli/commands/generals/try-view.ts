import { plural } from '#lib/plural.ts';
import type { TrialView, WithheldWrite } from '#protocols/api/trial.ts';
import { indent } from '../../output/indent.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { textWidth, wrap } from '../../output/wrap.ts';
import { formatCost } from '../../views/asked-tree.ts';
import { answerLines } from '../../views/task.ts';

export const trialRendering: Rendering<TrialView> = {
  names: ({ id }) => [id],
  table: (view, display) => {
    const { answer, withheld } = view;
    const sections = [
      renderSection('Answer', answerLines(answer, display, textWidth(display)), display),
      ...withheld.map((write) => renderWrite(write, display)),
      renderOutcome(view, display),
    ];
    return sections.join('\n');
  },
};

function renderWrite({ kind, target, text }: WithheldWrite, display: Display): string {
  const title = kind === 'mcp' ? `Would call ${target}, after approval` : `Would post to ${target}: ${kind}`;
  return renderSection(title, wrap(sanitize(text, '\n'), textWidth(display)), display);
}

function renderSection(title: string, lines: readonly string[], { paint }: Display): string {
  return `${paint.bold(sanitize(title))}\n${indent(joinLines(lines))}`;
}

function renderOutcome(view: TrialView, { paint }: Display): string {
  const { event, matches, withheld, notes, toolCalls, usage, endpoint } = view;
  const subject = sanitize(event?.subject ?? '');
  const match = matches
    ? `The general would run for ${/^(.*)@generals\//.exec(subject)?.[1] ?? `this event of ${subject}`}.`
    : paint.yellow(`The general would not run for this event of ${subject}: \`when\` does not match.`);
  const cost = formatCost({ tokens: usage.promptTokens + usage.completionTokens, costUsd: usage.costUsd });
  return joinLines([
    ...notes.map((note) => paint.yellow(sanitize(note))),
    ...(event === undefined ? [] : [match]),
    withheld.length === 0 ? 'A real task would post nothing.' : 'Nothing was posted.',
    endpoint ? `Answered by the service ${sanitize(endpoint)}.` : `${plural(toolCalls.length, 'tool call')}, ${cost}`,
  ]);
}

function joinLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}
