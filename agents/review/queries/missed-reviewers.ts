import type { Definitions } from '#protocols/definitions/definitions.ts';
import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait, resolveGeneralName } from '#protocols/generals.ts';
import type { EventId } from '#protocols/ids.ts';
import type { Manifest } from '#protocols/manifest.ts';
import { matchesRule, toOpening } from '#roles/policy/definitions/rule.ts';
import { getTrustLevel } from '#roles/policy/trust.ts';
import type { SetHistory } from '#roles/ports/applied-definitions.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { isPathSelected } from '#roles/text/patterns/selection.ts';
import type { ChangedPath } from '../../context/gate/list-paths.ts';
import { loadFirstEvent } from './history.ts';
import type { HeadReview } from './review-state.ts';

/** Reviewers that the set routes a head to, and that its owner did not ask because it did not follow the set. */
export interface MissedReviewers {
  readonly stamp: SetStamp;
  readonly generals: readonly Pick<Manifest, 'name' | 'appliesTo'>[];
}

/**
 * Compares a head with the set that was current when it arrived, because an apply repeats no review. A reviewer that was
 * removed since is not missed.
 */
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
  const current = sets?.findAt(Number.POSITIVE_INFINITY)?.definitions ?? set.definitions;
  const ids = requests.map(([id]) => id as EventId);
  const event = await loadFirstEvent(ids, parts, ({ data }) => data.pullRequest !== undefined);
  const names = listReviewers(set.definitions, event)
    .intersection(listReviewers(current, event))
    .difference(new Set(asked));
  const generals = [...names].map((name) => ({
    name,
    appliesTo: current.generals.find(({ manifest }) => manifest.name === name)?.manifest.appliesTo,
  }));
  return generals.length === 0 ? undefined : { stamp: set.stamp, generals };
}

/** Omits the reviewers that would have skipped the change. @param files undefined if unknown */
export function selectApplicable(missed: MissedReviewers, files?: readonly ChangedPath[]): MissedReviewers | undefined {
  const paths = files?.flatMap(({ path, previousPath = path }) => [path, previousPath]);
  const generals = missed.generals.filter(
    ({ appliesTo }) => !appliesTo || !paths || paths.some((path) => isPathSelected(appliesTo.paths, path)),
  );
  return generals.length === 0 ? undefined : { ...missed, generals };
}

/** @param event undefined if it has expired: any route may have matched, until reconciliation describes the head again */
function listReviewers({ generals, routes }: Definitions, event: MeshEvent | undefined): Set<string> {
  const reviewers = generals.filter(({ manifest: { output } }) => output === 'review' || output === 'check-run');
  const own = reviewers.flatMap((each) => (routes.some(({ name }) => name === each.file) ? [] : each.routes));
  const names = [...routes, ...own]
    .filter((rule) => rule.enabled !== false)
    .filter(
      (rule) =>
        !event || matchesRule({ ...rule, match: rule.match ?? {} }, toOpening(event), { trust: getTrustLevel(event) }),
    )
    .flatMap((rule) => (rule.generals ?? []).map(resolveGeneralName));
  return new Set(
    names.filter(
      (name) => hasTrait(name, 'reviews-commits') || reviewers.some(({ manifest }) => manifest.name === name),
    ),
  );
}
