import type { SeverityCounts } from '../api/operator.ts';
import type { SubjectFinding } from '../api/results.ts';
import type { Severity } from '../events/event.ts';
import { SEVERITIES } from '../events/event-constants.ts';

/** Shared by the node, the CLI and the dashboard. Loads no schema. */

export const SUBJECT_STATUSES = ['open', 'draft', 'merged', 'closed', 'firing', 'resolved'] as const;

export function isUnfixed({ state }: Pick<SubjectFinding, 'state'>): boolean {
  return state === 'open' || state === 'reported';
}

export function isDismissed({ state }: Pick<SubjectFinding, 'state'>): boolean {
  return state === 'rejected' || state === 'withdrawn';
}

export function countBySeverity(findings: readonly Pick<SubjectFinding, 'severity'>[]): SeverityCounts {
  const counts: SeverityCounts = {};
  for (const { severity } of findings) counts[severity] = (counts[severity] ?? 0) + 1;
  return counts;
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
