import type { SeverityCounts } from '../api/operator.ts';
import type { FindingProof, SubjectFinding, SubjectLine } from '../api/results.ts';
import type { Severity } from '../events/event.ts';
import { SEVERITIES } from '../events/event-constants.ts';
import { labelProof } from './proof-text.ts';

/** Shared by the node, the CLI and the dashboard. Loads no schema. */

export const REVIEW_STATE_LABELS = {
  done: 'complete',
  partial: 'partial',
  notDone: 'not done',
  none: 'unfinished',
} as const;

export const UNKNOWN_FINDINGS = 'unknown, because a review has expired here: see the pull request';

const PASSED_WITH = { suggestion: 'with the suggestion', fix: 'with a fix', base: 'without this change' } as const;

export function isUnfixed({ state }: Pick<SubjectFinding, 'state'>): boolean {
  return state === 'open' || state === 'reported';
}

/** Whether it turned out to be wrong. */
export function isRefuted({ state }: Pick<SubjectFinding, 'state'>): boolean {
  return state === 'rejected' || state === 'withdrawn';
}

/** `Proof at 1a2b3c4: not reproduced. The test passes.` */
export function describeProof(proof: FindingProof): string {
  const { head, reason, passedWith } = proof;
  const evidence = passedWith && `A new test fails, and passes ${PASSED_WITH[passedWith]}.`;
  return [`Proof at ${head.slice(0, 7)}: ${labelProof(proof)}.`, evidence, reason].filter(Boolean).join(' ');
}

export function countBySeverity(findings: readonly Pick<SubjectFinding, 'severity'>[]): SeverityCounts {
  const counts: SeverityCounts = {};
  for (const { severity } of findings) counts[severity] = (counts[severity] ?? 0) + 1;
  return counts;
}

export function countSerious({ critical = 0, high = 0 }: SeverityCounts): number {
  return critical + high;
}

export function hasUnknownSerious({ unknownUpTo }: Pick<SubjectLine, 'unknownUpTo'>): boolean {
  return unknownUpTo === 'critical';
}

/** Returns the counts above zero, the most severe first. */
export function listSeverityCounts(counts: SeverityCounts = {}): (readonly [Severity, number])[] {
  return SEVERITIES.toReversed().flatMap((severity) => {
    const count = counts[severity] ?? 0;
    return count > 0 ? [[severity, count] as const] : [];
  });
}

/** `1 high, 2 low`. */
export function formatSeverityCounts(counts: SeverityCounts | undefined): string {
  return listSeverityCounts(counts)
    .map(([severity, count]) => `${count} ${severity}`)
    .join(', ');
}
