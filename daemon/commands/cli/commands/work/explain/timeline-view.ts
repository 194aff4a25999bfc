import { plural } from '#lib/plural.ts';
import type { Cost } from '#protocols/api/results.ts';
import type { TimelineEntry, TimelineTask } from '#protocols/api/timeline.ts';
import { splitLabel } from '#protocols/display/alert-text.ts';
import { formatAmount, formatNanoUsd } from '#protocols/work/cost.ts';
import { formatElapsed, formatTimestamp } from '../../../output/humanize.ts';
import type { Display } from '../../../output/rendering.ts';
import { sanitize } from '../../../output/sanitize.ts';
import { textWidth, wrap } from '../../../output/wrap.ts';
import { listTreeLines } from '../../../views/asked-tree.ts';
import { effectLine, paintState } from '../../../views/task.ts';

/** The work on a subject or an incident, and its cost. */

export function formatCost(cost: Cost): string {
  const tokens = plural(cost.tokens, 'token');
  if (cost.nanoUsd === 0 && !cost.isUnpriced) return tokens;
  return `${formatAmount(cost, formatNanoUsd)}, ${tokens}`;
}

export function formatEntry(entry: TimelineEntry, display: Display): string[] {
  const { at, kind, actor, eventId, tasks, effects } = entry;
  const { label = kind, text: whole, isLong } = splitLabel(entry);
  const text = isLong && !display.wide ? 'Add -o wide to see the text of this notification.' : whole;
  const { bold, dim } = display.paint;
  const head = `${formatTimestamp(at)}  ${bold(sanitize(label))}${actor && ` by ${sanitize(actor)}`}  ${dim(eventId)}`;
  const written = effects.map((effect) => effectLine({ ...effect, intended: [], doneBy: undefined }, {}));
  const lines = text?.split('\n').filter(Boolean) ?? [];
  const said = lines.flatMap((line) => wrap(sanitize(line), textWidth(display, 4))).map((line) => `> ${line}`);
  const gaps = (entry.notAsked ?? []).flatMap((reason) => wrap(sanitize(`${reason}.`), textWidth(display, 2)));
  return [head, ...indentLines([...said, ...gaps, ...tasks.flatMap((task) => formatTask(task, display)), ...written])];
}

function formatTask(task: TimelineTask, display: Display): string[] {
  const { general, state, node, startedAt, endedAt, attempts, problem, summary, tree } = task;
  const width = textWidth(display, 4);
  const took =
    startedAt === undefined || endedAt === undefined ? '' : ` in ${formatElapsed(Math.max(0, endedAt - startedAt))}`;
  const tried = attempts === undefined ? '' : `, ${attempts} attempts`;
  const head = `${sanitize(general)} ${paintState(state, display.paint)(sanitize(state))}${node ? ` on ${sanitize(node)}` : ''}${took}${tried}`;
  const texts = [problem, summary].flatMap((text) => (text ? wrap(sanitize(text), width) : []));
  return [head, ...indentLines([...texts, ...(tree ? listTreeLines(tree, display, width) : [])])];
}

export function indentLines(lines: readonly string[]): string[] {
  return lines.map((line) => `  ${line}`.trimEnd());
}
