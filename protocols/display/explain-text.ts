import type { ExplainView } from '../api/operator.ts';
import type { AuthorPermission } from '../repositories/permission.ts';
import { REPOSITORY_PAUSED } from '../work/pause.ts';
import type { Result } from '../work/result.ts';
import type { Withheld } from '../work/triggers.ts';
import { describeSkippedAlert, isSkippedAlert } from './alert-text.ts';
import { CAMPAIGN_RULE, CAMPAIGN_SKIPS } from './campaign-rules.ts';

/** Explains why an event goes to no general. */
export function explainNoGeneral(view: ExplainView): string {
  const { reviewedFor = [], keptHome, isCommandIgnored, alert, rule, notStarted } = view;
  if (rule === CAMPAIGN_RULE) return 'each repository of a campaign has its own event';
  for (const [skip, reason] of Object.entries(CAMPAIGN_SKIPS)) if (rule === skip) return reason;
  if (rule === REPOSITORY_PAUSED) return 'the applied routes.yaml paused this repository when the event arrived';
  if (alert !== undefined && isSkippedAlert(alert)) return `this alert is ${describeSkippedAlert(alert)}`;
  if (notStarted !== undefined) return notStarted.map(explainWithheld).join('; ');
  if (reviewedFor.length > 0) return 'the same commit is already reviewed for another event';
  if (keptHome !== undefined) return 'the rule lists only partners, and orgs.yaml does not share this event with them';
  return isCommandIgnored
    ? 'the command was ignored: the author has no permission to request reviews, or is the mesh’s own account'
    : 'the matching rule lists no generals';
}

/** Completes "was not started, because". */
export function formatWithheldReason({ reason, limit }: Withheld): string {
  if (reason === 'limit') return `it has reached the limit of ${limit} starts per hour in this repository`;
  if (reason === 'loop') return 'the event comes from the account or the work of mindmesh';
  if (reason === 'command') return 'the comment has only commands';
  return reason === 'permission' ? 'its command requires write permission' : `of the rule ${reason}`;
}

export function explainWithheld(withheld: Withheld): string {
  return `${withheld.general} was not started, because ${formatWithheldReason(withheld)}`;
}

/**
 * The actor's trust level for display. An operator's approval has no forge account, so it is recorded as untrusted.
 */
export function formatTrust({
  type,
  trust,
  author,
}: Pick<ExplainView, 'type' | 'trust' | 'author'>): string | undefined {
  if (type === 'dev.mindmesh.approval') return 'operator';
  return author === undefined ? trust : `${trust} (${formatAuthorPermission(author)})`;
}

export function formatAuthorPermission({ login, permission, problem }: AuthorPermission): string {
  if (permission === undefined) return `the permission of ${login} is unknown: ${problem}`;
  return `${login} has ${permission === 'none' ? 'no' : permission} permission`;
}

export function describeLargestFiles({ largest }: Pick<Result, 'largest'>): string[] {
  const files = largest?.map(({ path, bytes }) => `${path} (${Math.round(bytes / 1_000)} kB)`).join(', ');
  return files ? [`files that cost most: ${files}; exclude one with "!PATH" in reviews.paths of .mindmesh.yaml`] : [];
}
