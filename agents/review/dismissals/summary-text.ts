import { truncate } from '#lib/truncate.ts';
import { describeDismissal, formatDismissed } from '#protocols/display/dismissal-text.ts';
import { formatFindingId } from '#protocols/work/finding-id.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode, renderInline } from '../../context/markdown/outgoing.ts';
import type { Override } from '../overrides/overrides.ts';
import type { RemarkAtForge } from '../publishing/plan.ts';
import { type DismissedRemark, isDismissedRemark, isSeriousRemark, type Remark } from '../remarks/remarks.ts';

/** What a pull request shows of people's decisions. */

const MAX_LISTED_DISMISSALS = 20;
const MAX_TITLE_CHARS = 120;

/** No item starts with a bold severity, which marks an open remark. */
export function formatDismissedList(dismissed: readonly DismissedRemark[], redact: Redact): string {
  const items = dismissed.slice(0, MAX_LISTED_DISMISSALS).map(({ id, severity, isWish, title, dismissal }) => {
    const name = `${renderCode(formatFindingId(id), redact)} (${isWish ? 'suggested test' : severity})`;
    const subject = renderInline(truncate(redact(title), MAX_TITLE_CHARS), redact);
    return `- ${name} ${subject} · ${renderInline(describeDismissal(dismissal), redact)}`;
  });
  const more = dismissed.length - items.length;
  return items.length === 0 ? '' : ['Dismissed:\n', ...items, ...(more > 0 ? [`- and ${more} more`] : [])].join('\n');
}

export function formatOverrideNote({ by, reason }: Pick<Override, 'by' | 'reason'>, redact: Redact): string {
  return `> ${renderInline(by, redact)} overrode the check of this commit: ${renderInline(reason, redact)}`;
}

/** Says why a review no longer requests changes. @param remarks those for which it did */
export function formatLiftedRequest(
  remarks: readonly Remark[],
  override: Pick<Override, 'by'> | undefined,
  redact: Redact,
): string {
  if (remarks.every(({ isSettled }) => isSettled)) return 'The requested changes have been made.';
  const dismissed = remarks.filter(isDismissedRemark).map(({ severity, dismissal: { by } }) => ({ severity, by }));
  const cause = override === undefined ? formatDismissed(dismissed) : `${override.by} overrode the check`;
  return `This review no longer requests changes: ${renderInline(cause, redact)}.`;
}

/** Says how to clear the open serious findings, because the one line of a commit status cannot. */
export function formatNextSteps(
  open: readonly RemarkAtForge[],
  {
    isStandalone,
    isMerged,
    redact,
  }: { readonly isStandalone?: boolean; readonly isMerged?: boolean; readonly redact: Redact },
): string {
  const serious = open.filter(isSeriousRemark);
  const [first] = serious;
  if (first === undefined) return '';
  if (isMerged) return 'Fix each serious finding in a new pull request.';
  const command = `\`/mindmesh override ${formatFindingId(first.id)} REASON\``;
  const unnamed = serious.filter(({ isResolvedByNobody }) => isResolvedByNobody);
  const ids = unnamed.slice(0, MAX_LISTED_DISMISSALS).map(({ id }) => renderCode(formatFindingId(id), redact));
  return [
    'Push a fix for each serious finding.',
    serious.some(({ posted }) => posted === 'on its line') &&
      'If an inline comment is wrong, a team member can resolve its thread.',
    !isStandalone && `A maintainer can dismiss a finding with ${command}.`,
    ids.length > 0 &&
      `Still open, because an external contributor, a bot, a deleted user or the account of mindmesh resolved the thread: ${ids.join(', ')}.`,
  ]
    .filter(Boolean)
    .join(' ');
}
