import { truncate } from '#lib/truncate.ts';
import type { AskedTree, ChildLine } from '#protocols/api/ask.ts';
import { formatUsd } from '#protocols/work/cost.ts';
import type { Display } from '../output/rendering.ts';
import { sanitize } from '../output/sanitize.ts';
import { wrapHanging } from '../output/wrap.ts';

/** Longer questions and answers are shown in full by `-o wide`, and by `explain` of the child. */
const MAX_TEXT_CHARS = 300;

/** Renders the questions of a task, each below the one that asked it, and what all of them cost. */
export function listTreeLines(tree: AskedTree, display: Display, width: number): string[] {
  return [...tree.children.flatMap((child) => listChildLines(child, display, width)), `total: ${formatCost(tree)}`];
}

export function formatCost({ tokens, costUsd }: Pick<AskedTree, 'tokens' | 'costUsd'>): string {
  return `${tokens} tokens${costUsd === 0 ? '' : `, ${formatUsd(costUsd)}`}`;
}

function listChildLines(child: ChildLine, { paint, wide }: Display, width: number): string[] {
  const { depth, asked, state, eventId, question, outcome } = child;
  const margin = '  '.repeat(depth - 1);
  const quote = (mark: string, text: string) => {
    const shown = wide ? text : truncate(text, MAX_TEXT_CHARS);
    return wrapHanging(`${margin}  ${mark} `, sanitize(shown), width);
  };
  const cost = child.tokens === 0 ? '' : `, ${formatCost(child)}`;
  return [
    `${margin}asked ${paint.bold(sanitize(asked))}: ${sanitize(state)}${cost} ${paint.dim(`(${eventId})`)}`,
    ...quote('?', question),
    ...(outcome === undefined ? [] : quote('=', outcome)),
  ];
}
