import { plural } from '#lib/plural.ts';
import type { Severity } from '../events/event.ts';
import { isAtLeast } from '../events/event-constants.ts';
import type { Dismissal } from '../work/dismissal.ts';

/** Shared by the summary, the check, the CLI and the dashboard. Loads no schema, and escapes nothing. */

const MAX_NAMES = 3;

const ACTIONS: Readonly<Record<Dismissal['how'], string>> = {
  override: 'with an override',
  resolved: 'with a resolved thread',
  withdrawn: 'with an objection that mindmesh accepted',
};

/** `1 serious finding dismissed by alice`, or `3 findings (1 serious) dismissed by alice, bob`. */
export function formatDismissed(findings: readonly { readonly severity: Severity; readonly by: string }[]): string {
  const serious = findings.filter(({ severity }) => isAtLeast(severity, 'high'));
  const count = plural(findings.length, serious.length === findings.length ? 'serious finding' : 'finding');
  const share = serious.length === 0 || serious.length === findings.length ? '' : ` (${serious.length} serious)`;
  return `${count}${share} dismissed by ${formatLogins([...serious, ...findings].map(({ by }) => by))}`;
}

/** `alice, bob, carol and 2 more`, without repeats. */
export function formatLogins(logins: readonly string[]): string {
  const all = [...new Set(logins)];
  const more = all.length > MAX_NAMES ? ` and ${all.length - MAX_NAMES} more` : '';
  return `${all.slice(0, MAX_NAMES).join(', ')}${more}`;
}

/** `dismissed by alice with an override: only tests call it`. */
export function describeDismissal({ how, by, reason, pull }: Dismissal): string {
  return `dismissed by ${by}${pull ? ` in pull request ${pull}` : ''} ${ACTIONS[how]}${reason ? `: ${reason}` : ''}`;
}

/** `1a2b3c4 overridden by alice: hotfix`. */
export function describeHeadOverride({ head, by, reason }: Readonly<Record<'head' | 'by' | 'reason', string>>): string {
  return `${head.slice(0, 7)} overridden by ${by}: ${reason}`;
}

/** `finding 1a2b3c overridden by alice: only tests call it`. */
export function describeFindingOverride({
  remark,
  by,
  reason,
}: Readonly<Record<'remark' | 'by' | 'reason', string>>): string {
  return `finding ${remark} overridden by ${by}: ${reason}`;
}
