import type { AskedTree } from '#protocols/api/ask.ts';
import { formatUsd } from '#protocols/work/cost.ts';
import { buildEventHref } from '../router.ts';
import { count } from './format.ts';
import { Markdown } from './markdown.tsx';
import { State } from './state.tsx';
import { Text } from './text.tsx';

/** The questions of a task, as a tree. */
export function AskedQuestions({ tree }: { readonly tree: AskedTree }) {
  return (
    <>
      <ul class="plain asked">
        {tree.children.map((child) => (
          <li key={child.eventId} style={{ '--depth': child.depth - 1 }}>
            asked <a href={buildEventHref(child.eventId)}>{child.asked}</a> <State is={child.state} />{' '}
            <span class="quiet">· {formatCost(child)}</span>
            <q>
              <Text>{child.question}</Text>
            </q>
            {child.outcome && <Markdown>{child.outcome}</Markdown>}
          </li>
        ))}
      </ul>
      <p class="quiet">Total including these questions: {formatCost(tree)}</p>
    </>
  );
}

function formatCost({ tokens, costUsd }: Pick<AskedTree, 'tokens' | 'costUsd'>): string {
  return `${count(tokens, 'token')}${costUsd === 0 ? '' : `, ${formatUsd(costUsd)}`}`;
}
