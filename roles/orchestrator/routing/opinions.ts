// A partner stands in for a reviewer only if its findings are published. Otherwise the author of the pull request could
// not see what decides the check, so the partner gives a second opinion, and the general of this org reviews as well.
import { isBorrowedName } from '#protocols/orgs/lent-work.ts';
import type { OfferedGeneral } from '#protocols/presence.ts';
import { SELF } from '#protocols/work/route.ts';
import { getOwnName, parsePartner } from '../../policy/asking/directory.ts';
import type { ShareDecision } from '../../ports/orgs/org-policy.ts';
import type { Demand } from './demand.ts';
import { chooseLender } from './distribution.ts';
import type { MeshView } from './mesh-view.ts';

/** Whether the findings of a partner's general about the event are shown on the pull request. */
export type IsPublished = (org: string, general: string) => boolean;

/** An owner whose policy does not name the org has no decision, and relies on the nodes that forward work to it. */
export function isPublishedBy(
  decision: ShareDecision | undefined,
  offers: readonly Pick<OfferedGeneral, 'published'>[],
): boolean {
  if (decision !== undefined) return decision.allowed && decision.publish === true;
  return offers.length > 0 && offers.every(({ published }) => published);
}

interface OpinionContext {
  readonly view: MeshView;
  readonly isPublished: IsPublished;
}

interface RoutedReview extends OpinionContext {
  readonly subject: string;
  readonly isReviewer: (general: string) => boolean;
}

/** Splits the demands for a review. Only the partner that would have got the task is asked for its opinion. */
export function separateOpinions(demands: readonly Demand[], context: RoutedReview): readonly Demand[] {
  const { view, subject, isReviewer } = context;
  const reviewing = demands.filter(
    ({ general, team, partner }) => partner === undefined && (team !== undefined || isReviewer(general)),
  );
  const opinions = new Map(
    reviewing.map((each) => [each, findUnpublished(chooseLender(each, demands, subject, view), context)]),
  );
  const hasOtherReviewer = [...opinions.values()].includes(undefined);
  return demands.flatMap((demand) => {
    const opinion = opinions.get(demand);
    if (opinion === undefined) return demand;
    const { orgs: _, ...common } = demand;
    const general = opinion.besides;
    const isDemanded = demands.some((each) => each !== demand && each.general === general);
    // A general that only the partner has would wait forever. Without any reviewer, the check has to wait.
    const isMissing = view.offerings(general).length === 0 && hasOtherReviewer;
    return [...(isDemanded || isMissing ? [] : [{ ...common, general }]), { ...common, ...opinion }];
  });
}

/**
 * Applies the same rule when a decision is made again.
 * @param reviewers the generals that the first decision asked for a review
 */
export function restoreOpinions(
  demands: readonly Demand[],
  reviewers: readonly string[],
  context: OpinionContext,
): readonly Demand[] {
  const marked = demands.map((each) =>
    reviewers.includes(each.general) && each.partner === undefined
      ? { ...each, ...findUnpublished(each.general, context) }
      : each,
  );
  return marked.map((demand) => {
    const { general, orgs } = demand;
    if (orgs === undefined || !reviewers.includes(general)) return demand;
    // The rule sends the event to one partner at most.
    const isSent = marked.some(({ besides }) => besides === general);
    return { ...demand, orgs: orgs.filter((org) => org === SELF || (!isSent && context.isPublished(org, general))) };
  });
}

/** Describes the second opinion of a general; undefined if it belongs to this org, or its findings are published. */
function findUnpublished(general: string, { view, isPublished }: OpinionContext) {
  if (!isBorrowedName(general) || view.offerings(general).some(({ own }) => own)) return undefined;
  const partner = parsePartner(general);
  const besides = getOwnName({ general, partner });
  return isPublished(partner, besides) ? undefined : { general, partner, besides };
}
