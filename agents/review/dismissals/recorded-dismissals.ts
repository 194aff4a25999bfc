import type { EventId } from '#protocols/ids.ts';
import type { Dismissal, ThreadChange } from '#protocols/work/dismissal.ts';
import type { Recorded } from '#roles/replica/queries/subject-actions.ts';
import type { FindingOverride } from '../overrides/overrides.ts';
import type { RecordedReview } from '../queries/history.ts';
import type { RecordedJudgement } from '../queries/judgements.ts';
import { collectRemarks, hasId } from '../remarks/remarks.ts';
import { selectVerdicts } from '../remarks/verdicts.ts';
import type { Dismissed } from './dismissed.ts';

/** The records of one pull request from which its dismissals follow. */
export interface DismissalRecords {
  readonly reviews: readonly RecordedReview[];
  readonly judgements: readonly RecordedJudgement[];
  readonly overrides: readonly FindingOverride[];
  readonly threadChanges: readonly Recorded<ThreadChange>[];
}

/** When, and with which event, a person decided about a finding or a head. */
export interface DecisionTime {
  readonly at: number;
  readonly eventId?: EventId;
}

type TimedDismissal = Pick<Dismissed, 'remark' | 'dismissal'> & DecisionTime;

/**
 * Returns the overrides of findings and the withdrawals, oldest first, then the resolved threads, and last the
 * dismissals on other pull requests.
 */
export function listRecordedDismissals(records: DismissalRecords): readonly Dismissed[] {
  const { reviews, judgements, overrides, threadChanges } = records;
  const overridden = overrides.map(
    ({ remark, by, reason, at }): TimedDismissal => ({ remark, dismissal: { how: 'override', by, reason }, at }),
  );
  const dismissed = threadChanges.flatMap(({ remark, by, severity }): Dismissed[] =>
    by === undefined ? [] : [{ remark, outcome: 'dismissed', dismissal: { how: 'resolved', by }, known: { severity } }],
  );
  const resolved = dismissed.length;
  for (const { at, remark, dismissal } of [...overridden, ...listWithdrawals(judgements)].sort((a, b) => a.at - b.at)) {
    const before = reviews.flatMap((each) => (each.at <= at ? each.review : []));
    const verdicts = [...selectVerdicts(judgements.filter((each) => each.at <= at)), ...dismissed];
    const then = collectRemarks(before, [], verdicts).find((each) => hasId(each, remark));
    const known = then && { severity: then.severity, isWish: then.isWish };
    dismissed.push({ remark, outcome: 'dismissed', dismissal, known });
  }
  const carried = reviews
    .flatMap(({ review }) => review.note.dismissals ?? [])
    .map((each): Dismissed => ({ ...each, outcome: 'dismissed' }));
  return [...dismissed.slice(resolved), ...dismissed.slice(0, resolved), ...carried];
}

export function listWithdrawals(judgements: readonly RecordedJudgement[]): readonly TimedDismissal[] {
  return judgements.flatMap(({ verdicts, actor = 'an unknown user', at, eventId }) => {
    const dismissal: Dismissal = { how: 'withdrawn', by: actor };
    return verdicts.flatMap(({ remark, outcome }) =>
      outcome === 'withdrawn' ? { remark, dismissal, at, eventId } : [],
    );
  });
}
