import type { AskedTree } from '../../../../protocols/api/ask.ts';
import { buildHref } from '../router.ts';
import { count } from './format.ts';
import { State } from './state.tsx';
import { Table } from './table.tsx';
import { Text } from './text.tsx';

/** The questions of a task, each below the one that asked it. */
export function AskedQuestions({ tree }: { readonly tree: AskedTree }) {
  return (
    <>
      <Table>
        <thead>
          <tr>
            <th>Asked</th>
            <th>Question</th>
            <th>Answer</th>
            <th>Cost</th>
          </tr>
        </thead>
        <tbody>
          {tree.children.map((child) => (
            <tr key={child.eventId}>
              <td>
                {'↳ '.repeat(child.depth - 1)}
                <a href={buildHref('events', child.eventId)}>{child.asked}</a> <State is={child.state} />
              </td>
              <td>
                <Text>{child.question}</Text>
              </td>
              <td>
                <Text>{child.outcome ?? ''}</Text>
              </td>
              <td>{formatCost(child)}</td>
            </tr>
          ))}
        </tbody>
      </Table>
      <p class="quiet">With these questions: {formatCost(tree)}</p>
    </>
  );
}

function formatCost({ tokens, costUsd }: Pick<AskedTree, 'tokens' | 'costUsd'>): string {
  return `${count(tokens, 'token')}${costUsd === 0 ? '' : `, $${costUsd.toFixed(4)}`}`;
}
