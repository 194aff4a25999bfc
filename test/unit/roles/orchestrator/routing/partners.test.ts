import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { filterReviewTasks } from '../../../../../agents/review/queries/history.ts';
import { isSlotOfReviewer } from '../../../../../protocols/orgs/lent-work.ts';
import type { FileRule } from '../../../../../protocols/work/route.ts';
import {
  buildFirstDistribution,
  type Placement,
  planPlacement,
  restoreDemands,
} from '../../../../../roles/orchestrator/routing/distribution.ts';
import type { MeshView } from '../../../../../roles/orchestrator/routing/mesh-view.ts';
import type { Offering } from '../../../../../roles/orchestrator/routing/offering.ts';
import {
  isPublishedBy,
  restoreOpinions,
  separateOpinions,
} from '../../../../../roles/orchestrator/routing/opinions.ts';
import { createSharingCheck } from '../../../../../roles/orchestrator/routing/partners.ts';
import { mergeRoutes, routeEvent } from '../../../../../roles/orchestrator/routing/routes.ts';
import { eventOf, offeringOf } from '../samples.ts';

const OWN = 'security-general';
const THEIRS = 'security-general-at-globex';
const EVENT = eventOf({ kind: 'pr_created' });

function decide(file: readonly FileRule[], sharedWith: readonly string[], offered: readonly string[] = [OWN, THEIRS]) {
  const rules = mergeRoutes(file, { defaults: false });
  const isShared = (org: string) => sharedWith.includes(org);
  const toView = (names: readonly string[]): MeshView => ({
    org: 'acme',
    region: 'us-east',
    isShared,
    offerings: (general): Offering[] => (names.includes(general) ? [offeringOf('a')] : []),
    cursor: () => 0,
  });
  const routing = routeEvent(EVENT, rules, 'triage-general', undefined, { isReviewer: () => true, isShared });
  const placement = planPlacement(routing.demands, EVENT.subject, toView(offered));
  const record = buildFirstDistribution({ event: EVENT, routing, placement, number: 1, at: 1, deadline: 2 });
  return {
    record,
    slots: record.slots.map(({ slot }) => slot),
    planAgain: (names: readonly string[]) =>
      planPlacement(restoreDemands(record, EVENT, rules), EVENT.subject, toView(names)).slots.map(({ slot }) => slot),
  };
}

suite('orchestrator / second opinion', () => {
  const ALSO = { name: 'r', generals: ['security'], alsoAsk: ['globex'] };

  test('the partner is asked although the own general has room, and once in a broadcast', () => {
    assert.deepEqual(decide([ALSO], ['globex']).slots, [OWN, THEIRS]);
    assert.equal(decide([{ ...ALSO, strategy: 'broadcast' }], ['globex']).slots.at(-1), THEIRS);
  });

  test('an earlier route for the same general does not swallow it', () => {
    assert.deepEqual(decide([{ generals: ['security'] }, ALSO], ['globex']).slots, [OWN, THEIRS]);
  });

  test('its partner does not also stand in for the own general', () => {
    const { slots, record, planAgain } = decide([{ ...ALSO, orgs: ['self', 'globex'] }], ['globex'], [THEIRS]);
    assert.deepEqual([slots, record.waiting.map(({ general }) => general)], [[THEIRS], [OWN]]);
    assert.deepEqual(planAgain([THEIRS]), [THEIRS]);
    assert.deepEqual(decide([{ ...ALSO, orgs: ['globex'] }], ['globex']).slots, [THEIRS]);
  });

  test('waits for an absent partner by its name, and is placed once that is back', () => {
    const { record, planAgain } = decide([{ ...ALSO, orgs: ['self', 'initech'] }], ['globex'], [OWN]);
    assert.partialDeepStrictEqual(record.waiting, [{ general: THEIRS, absentOrgs: ['globex'] }]);
    assert.deepEqual(planAgain([OWN, THEIRS]), [OWN, THEIRS]);
  });

  test('holds no review open, unlike a partner’s general that a route names itself', () => {
    const listAwaited = (rule: FileRule) => {
      const { record } = decide([rule], ['globex']);
      const tasks = record.slots.map((plan) => ({ general: plan.general, plan }));
      const distribution = { ...record, review: { generals: [OWN, THEIRS] } };
      return filterReviewTasks(Object({ event: EVENT, distribution, tasks })).map(({ general }) => general);
    };
    assert.deepEqual(listAwaited(ALSO), [OWN]);
    assert.deepEqual(listAwaited({ generals: [OWN, THEIRS] }), [OWN, THEIRS]);
  });

  test('does not count as the own review, unlike a general that stands in', () => {
    assert.equal(isSlotOfReviewer({ general: THEIRS }, OWN, [OWN, THEIRS]), false);
    assert.equal(isSlotOfReviewer({ general: THEIRS }, THEIRS, [OWN, THEIRS]), true);
    assert.equal(isSlotOfReviewer({ general: THEIRS }, OWN, [OWN]), true);
  });
});

suite('orchestrator / an event that the policy keeps at home', () => {
  const ABROAD = { name: 'abroad', generals: ['security'], orgs: ['globex'] };

  test('goes to the own general of the next route, and the decision says why', () => {
    const { slots, record } = decide([ABROAD, { generals: ['security'] }], []);
    assert.deepEqual([slots, record.waiting], [[OWN], []]);
    assert.deepEqual(record.keptHome, [{ general: OWN, org: 'globex', rule: 'abroad' }]);
  });

  test('goes to nobody if no route names an own general', () => {
    const { slots, record } = decide([ABROAD], []);
    assert.deepEqual([slots, record.waiting], [[], []]);
  });

  test('is not kept by an owner without the policy while another node forwards to the partner', () => {
    const offerings = (general: string) => (general === THEIRS ? [offeringOf('a')] : []);
    const view = { org: 'acme', region: 'us-east', offerings, cursor: () => 0 };
    const unnamed = createSharingCheck({ ...view, isShared: () => undefined });
    assert.deepEqual([unnamed?.('globex', OWN), unnamed?.('initech', OWN)], [true, false]);
    assert.equal(createSharingCheck({ ...view, isShared: () => false })?.('globex', OWN), false);
  });

  test('gets no second opinion', () => {
    assert.deepEqual(decide([{ generals: ['security'], alsoAsk: ['globex'] }], []).slots, [OWN]);
  });

  test('is never given to one partner because another, who may get it, is absent', () => {
    const { slots, record } = decide([{ ...ABROAD, orgs: ['globex', 'initech'] }], ['initech']);
    assert.deepEqual([slots, record.waiting.map(({ absentOrgs }) => absentOrgs)], [[], [['initech']]]);
  });
});

suite('orchestrator / a review by a partner without `publish`', () => {
  const INITECH = 'security-general-at-initech';

  function review(rule: FileRule, offered: readonly string[], publishing: readonly string[] = []) {
    const rules = mergeRoutes([{ name: 'r', generals: ['security'], ...rule }], { defaults: false });
    const toContext = (names: readonly string[], full = '') => ({
      view: {
        org: 'acme',
        region: 'us-east',
        isShared: () => true,
        offerings: (name: string) =>
          names.includes(name) ? [offeringOf('a', name === full ? { load: 9, capacity: 9 } : {})] : [],
        cursor: () => 0,
      },
      isPublished: (org: string) => publishing.includes(org),
    });
    const decideWith = (full?: string) => {
      const context = { ...toContext(offered, full), subject: EVENT.subject, isReviewer: () => true };
      const routing = routeEvent(EVENT, rules, 'triage-general');
      const demands = separateOpinions(routing.demands, context);
      const placement = planPlacement(demands, EVENT.subject, context.view);
      const record = buildFirstDistribution({ event: EVENT, routing, placement, number: 1, at: 1, deadline: 2 });
      return { record, generals: demands.map(({ general }) => general) };
    };
    const list = ({ slots }: Placement) =>
      slots.map(({ slot, isSecondOpinion }) => (isSecondOpinion ? `${slot}?` : slot));
    return {
      slots: (full?: string) => list(decideWith(full).record),
      planAgain: (names: readonly string[]) => {
        const [{ record, generals }, context] = [decideWith(), toContext(names)];
        const demands = restoreOpinions(restoreDemands(record, EVENT, rules), generals, context);
        return list(planPlacement(demands, EVENT.subject, context.view));
      },
    };
  }

  test('is a second opinion beside the own general, also if a route names the partner’s general', () => {
    assert.deepEqual(review({ orgs: ['globex'] }, [OWN, THEIRS]).slots(), [OWN, `${THEIRS}?`]);
    assert.deepEqual(review({ generals: [THEIRS] }, [OWN, THEIRS]).slots(), [OWN, `${THEIRS}?`]);
    assert.deepEqual(review({ orgs: ['globex'] }, [OWN, THEIRS], ['globex']).slots(), [THEIRS]);
  });

  test('is asked for only when the own general is full, if the route lists both', () => {
    const { slots } = review({ orgs: ['self', 'globex'] }, [OWN, THEIRS]);
    assert.deepEqual([slots(), slots(OWN)], [[OWN], [OWN, `${THEIRS}?`]]);
  });

  test('goes to one of several partners, also while the own general waits', () => {
    const all = [THEIRS, INITECH];
    assert.deepEqual(review({ orgs: ['globex', 'initech'] }, [OWN, ...all]).slots(), [OWN, `${THEIRS}?`]);
    assert.deepEqual(review({ orgs: ['globex', 'initech'] }, [THEIRS], ['initech']).planAgain(all), [`${THEIRS}?`]);
  });

  test('is assumed by an owner without the policy, unless every node that forwards work publishes', () => {
    const cards = [[], [{}], [{ published: true }, {}], [{ published: true }]] as const;
    assert.deepEqual(
      cards.map((offers) => isPublishedBy(undefined, offers)),
      [false, false, false, true],
    );
  });

  test('does not stand in when the partner appears later', () => {
    assert.deepEqual(review({ orgs: ['globex'] }, [OWN]).planAgain([OWN, THEIRS]), [OWN, `${THEIRS}?`]);
    assert.deepEqual(review({ orgs: ['self', 'globex'] }, []).planAgain([THEIRS]), []);
    assert.deepEqual(review({ orgs: ['self', 'globex'] }, [], ['globex']).planAgain([THEIRS]), [THEIRS]);
  });
});
