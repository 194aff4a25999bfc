import { isProbed } from '#protocols/api/concern-ids.ts';
import type { Concern } from '#protocols/api/operator.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import type { PostedProblem } from '#protocols/effects/posted-problem.ts';
import { formatNames } from '#roles/policy/format-names.ts';
import { COLOURS, shorten } from './style.ts';

const MAX_CONCERNS = 2;
const MAX_LINE_CHARACTERS = 600;

export function buildHealthNotice(
  { id, state, summary, reminders }: PostedProblem,
  concerns: readonly Concern[],
): Notice {
  if (state === 'closed' && !isProbed(id))
    return {
      title: `No longer reported: ${summary}`,
      text: 'A repair ends this report, but so may a restart, an expiry or a new state of the work.',
      colour: COLOURS.grey,
    };
  if (state === 'closed')
    return { title: `Resolved: ${summary}`, text: '`mindmesh status` no longer reports this.', colour: COLOURS.green };
  const lines = concerns
    .slice(0, MAX_CONCERNS)
    .flatMap(({ problem, fix, nodes }) => [nodes ? `On ${formatNames(nodes)}: ${problem}` : problem, `Fix: ${fix}`]);
  const more =
    concerns.length > MAX_CONCERNS ? [`\`mindmesh status\` lists ${concerns.length - MAX_CONCERNS} more.`] : [];
  return {
    title: `${reminders > 0 ? 'Still open' : `mindmesh ${state}`}: ${summary}`,
    text: [...lines, ...more].map((line) => shorten(line, MAX_LINE_CHARACTERS)).join('\n'),
    colour: state === 'error' ? COLOURS.red : COLOURS.yellow,
  };
}
