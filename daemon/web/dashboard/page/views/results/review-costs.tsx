import type { Cost, ReviewLine } from '#protocols/api/results.ts';
import { REVIEW_STATE_LABELS } from '#protocols/display/results-text.ts';
import { formatAmount, sumCosts } from '#protocols/work/cost.ts';
import { count, formatDollars } from '../../parts/format.ts';
import { Table } from '../../parts/table.tsx';
import { Text } from '../../parts/text.tsx';
import { Ago } from '../../parts/time.tsx';

/** `$0.0120 for 9,000 tokens`. */
export function formatCost(cost: Cost): string {
  const tokens = count(cost.tokens, 'token');
  return cost.tokens === 0 && cost.nanoUsd === 0 ? tokens : `${formatAmount(cost, formatDollars)} for ${tokens}`;
}

interface ReviewCostsProps {
  readonly reviews?: readonly ReviewLine[];
  /** Of the pull request. */
  readonly total: Cost;
}

/** The reviews of one pull request, each with everything that it cost, and the rest of the total. */
export function ReviewCosts({ reviews = [], total }: ReviewCostsProps) {
  if (reviews.length === 0) return null;
  const reviewed = sumCosts(reviews.map(({ cost }) => cost));
  const rest = { ...total, tokens: total.tokens - reviewed.tokens, nanoUsd: total.nanoUsd - reviewed.nanoUsd };
  return (
    <>
      <h2>{count(reviews.length, 'review')}</h2>
      <Table columns={['Commit', 'Requested', 'State', 'Cost']}>
        {reviews.map(({ head, at, state, cost }) => (
          <tr key={head}>
            <td>
              <code>
                <Text>{head.slice(0, 7)}</Text>
              </code>
            </td>
            <td>
              <Ago at={at} />
            </td>
            <td>{REVIEW_STATE_LABELS[state ?? 'none']}</td>
            <td class="review-cost">{formatCost(cost)}</td>
          </tr>
        ))}
        {rest.tokens > 0 && (
          <tr>
            <td colSpan={3}>Answers, expired events and other work</td>
            <td class="review-cost">{formatCost(rest)}</td>
          </tr>
        )}
      </Table>
    </>
  );
}
