import type { Definitions } from '../../../protocols/definitions/definitions.ts';
import { formatSetStamp, type SetStamp } from '../../../protocols/definitions/set-stamp.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { hasTrait, resolveGeneralName } from '../../../protocols/generals.ts';
import type { EventId } from '../../../protocols/ids.ts';
import { matchesRule, toOpening } from '../../../roles/policy/definitions/rule.ts';
import { getTrustLevel } from '../../../roles/policy/trust.ts';
import type { SetHistory } from '../../../roles/ports/applied-definitions.ts';
import { type EventHistoryParts, loadEventHistory } from '../../../roles/replica/queries/event-histories.ts';
import type { HeadReview } from '../queries/review-state.ts';
import { renderTitle, toTitle } from './verdict-text.ts';

/** Reviewers that the set routes a head to, and that its owner did not ask because it did not follow the set. */
export interface MissedReviewers {
  readonly stamp: SetStamp;
  readonly generals: readonly string[];
}

/** Compares a head with the set that was current when it arrived, because an apply repeats no review. */
export async function loadMissedReviewers(
  { commit }: Pick<HeadReview, 'commit'>,
  sets: SetHistory | undefined,
  parts: EventHistoryParts,
): Promise<MissedReviewers | undefined> {
  const asked = commit?.generals;
  if (commit === undefined || asked === undefined) return undefined;
  const requests = Object.entries<number>(commit.requests).sort((a, b) => a[1] - b[1]);
  const set = sets?.findAt(requests[0]?.[1] ?? commit.at);
  if (set === undefined || (commit.definedReview?.definitions?.version ?? 0) >= set.stamp.version) return undefined;
  const { stamp, definitions } = set;
  for (const [id] of requests) {
    const { event } = await loadEventHistory(id as EventId, parts);
    if (event?.data.pullRequest === undefined) continue;
    const generals = listReviewers(definitions, event).filter((name) => !asked.includes(name));
    return generals.length === 0 ? undefined : { stamp, generals };
  }
  return undefined;
}

export function describeMissedReviewers(missed?: MissedReviewers): { readonly title: string; readonly text: string } {
  if (missed === undefined) return { title: '', text: '' };
  const names = missed.generals.map(toTitle).join(', ');
  const problem = `The orchestrator that routed this commit did not follow definitions ${formatSetStamp(missed.stamp)}, so it did not ask ${names}.`;
  const fix =
    'That matters unless the change is outside their `paths`. Upgrade or opt in the orchestrator that `mindmesh routes` names, if any, and comment `/mindmesh review`.';
  return { title: `not sent to ${names}`, text: `${renderTitle(problem)} ${fix}` };
}

function listReviewers({ generals, routes }: Definitions, event: MeshEvent): string[] {
  const [opening, standing] = [toOpening(event), { trust: getTrustLevel(event) }];
  const reviewers = generals.filter(({ manifest: { output } }) => output === 'review' || output === 'check-run');
  const own = reviewers.flatMap((each) => (routes.some(({ name }) => name === each.file) ? [] : each.routes));
  const names = [...routes, ...own]
    .filter((rule) => rule.enabled !== false && matchesRule({ ...rule, match: rule.match ?? {} }, opening, standing))
    .flatMap((rule) => (rule.generals ?? []).map(resolveGeneralName));
  return [...new Set(names)].filter(
    (name) => hasTrait(name, 'reviews-commits') || reviewers.some(({ manifest }) => manifest.name === name),
  );
}
