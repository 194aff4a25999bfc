import type { Severity } from '#protocols/events/event.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import type { Dismissal } from '#protocols/work/dismissal.ts';

/** How much a finding weighs. Any defect weighs more than a suggested test. */
export interface Weight {
  readonly severity: Severity;
  readonly isWish?: true;
}

/** A dismissal of the remark with this id or alias. */
export interface Dismissed {
  readonly remark: string;
  readonly outcome: 'dismissed';
  readonly dismissal: Dismissal;
  /** The remark as the person knew it: a worse finding is not dismissed with it. Absent if that is no longer known. */
  readonly known?: Weight;
}

export function isWorse(finding: Weight, other: Weight): boolean {
  return finding.isWish === other.isWish ? !isAtLeast(other.severity, finding.severity) : other.isWish === true;
}

/** Returns the first dismissal of one of these ids that covers a finding. */
export function findDismissal(
  ids: readonly string[],
  finding: Weight,
  dismissed: readonly Dismissed[],
): Dismissal | undefined {
  return dismissed.find(({ remark, known }) => ids.includes(remark) && !(known && isWorse(finding, known)))?.dismissal;
}

/** Whether a finding is worse than what people dismissed under these ids, so that it must be a remark of its own. */
export function exceedsDismissal(ids: readonly string[], finding: Weight, dismissed: readonly Dismissed[]): boolean {
  return dismissed.some(({ remark }) => ids.includes(remark)) && findDismissal(ids, finding, dismissed) === undefined;
}
