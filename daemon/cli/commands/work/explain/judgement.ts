import type { Judgement, Verdict } from '../../../../../protocols/work/verdicts.ts';
import { plural } from '../../../output/humanize.ts';
import { indent } from '../../../output/indent.ts';
import type { Display } from '../../../output/rendering.ts';
import { sanitize } from '../../../output/sanitize.ts';

/** Renders a check of findings with what it rejected or merged and why, or the withdrawal of a remark. */
export function renderJudgement({ remarks, verdicts, unchecked, model, usage }: Judgement, { paint }: Display): string {
  const cost = [
    ...(usage === undefined ? [] : [`${usage.promptTokens}+${usage.completionTokens} tokens`]),
    ...(usage?.costUsd ? [`$${usage.costUsd.toFixed(4)}`] : []),
  ];
  const checked = plural(remarks.length - (unchecked?.count ?? 0), 'finding');
  const lines = [
    ...(model === undefined ? [] : [[`${checked} checked by model ${model}`, ...cost].join(', ')]),
    ...(unchecked === undefined ? [] : [`${plural(unchecked.count, 'finding')} not checked: ${unchecked.problem}`]),
    ...verdicts.map(formatVerdict),
  ];
  const heading = remarks.length === 0 ? 'Remarks' : 'Check of the findings';
  return `${paint.bold(heading)}\n${indent(lines.map((line) => `${sanitize(line)}\n`).join(''))}`;
}

function formatVerdict({ remark, outcome, into, title, reason }: Verdict): string {
  const what = outcome === 'merged' ? `merged into ${into}` : outcome === 'wrong-fix' ? 'fix dropped' : outcome;
  return `${remark} ${what}: ${title}${reason === '' ? '' : ` (${reason})`}`;
}
