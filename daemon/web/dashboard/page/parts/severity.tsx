import { sumBy } from '#lib/sum.ts';
import type { SeverityCounts } from '#protocols/api/operator.ts';
import { listSeverityCounts } from '#protocols/display/results-text.ts';
import type { Severity } from '#protocols/events/event.ts';

export function SeverityTag({ is, count }: { readonly is: Severity; readonly count?: number }) {
  return <span class={`severity ${is}`}>{count === undefined ? is : `${count} ${is}`}</span>;
}

/** The most severe findings, and how many others there are: more would not fit in a row. */
export function WorstFindings({ counts }: { readonly counts: SeverityCounts | undefined }) {
  const [worst, ...others] = listSeverityCounts(counts);
  if (worst === undefined) return null;
  const more = sumBy(others, ([, count]) => count);
  return (
    <>
      <SeverityTag is={worst[0]} count={worst[1]} /> {more > 0 && <small class="quiet">+{more} </small>}
    </>
  );
}

/** The filters of *Results* for pull requests with an open finding of high or critical severity. */
export const SERIOUS = { type: 'pull-request', severity: 'high', unfixed: 'true' } as const;
