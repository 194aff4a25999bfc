import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  buildFirstDistribution,
  planPlacement,
  restoreDemands,
  reviseDistribution,
} from '../../../../../roles/orchestrator/routing/distribution.ts';
import type { Offering } from '../../../../../roles/orchestrator/routing/offering.ts';
import { mergeRoutes, routeEvent } from '../../../../../roles/orchestrator/routing/routes.ts';
import { eventOf, offeringOf } from '../samples.ts';

const EVENT = eventOf({ kind: 'needs_attention' });
const AWAY = { state: 'away' } as const;
const FULL = { load: 10, capacity: 10 };

interface Case {
  readonly id: string;
  readonly orgs?: readonly string[];
  readonly offered: Readonly<Record<string, readonly Offering[]>>;
  /** Orgs with which the policy shares the event. Default: all. */
  readonly shared?: readonly string[];
  readonly slots: readonly string[];
}

const OWN = 'triage-general';
const GLOBEX = 'triage-general-at-globex';
const INITECH = 'triage-general-at-initech';

const CASES: readonly Case[] = [
  { id: 'own generals come first', offered: { [OWN]: [offeringOf('a')], [GLOBEX]: [offeringOf('b')] }, slots: [OWN] },
  {
    id: 'another org gets the work if no own node is there',
    offered: { [OWN]: [offeringOf('a', AWAY)], [GLOBEX]: [offeringOf('b')] },
    slots: [GLOBEX],
  },
  {
    id: 'another org gets the work if all own nodes are full',
    offered: { [OWN]: [offeringOf('a', FULL)], [GLOBEX]: [offeringOf('b')] },
    slots: [GLOBEX],
  },
  {
    id: 'own nodes get the work if all are full',
    offered: { [OWN]: [offeringOf('a', FULL)], [GLOBEX]: [offeringOf('b', FULL)] },
    slots: [OWN],
  },
  {
    id: 'of several orgs, the one that fails least is asked',
    orgs: ['self', 'globex', 'initech'],
    offered: { [GLOBEX]: [offeringOf('b', { failureRate: 0.5 })], [INITECH]: [offeringOf('c')] },
    slots: [INITECH],
  },
  {
    id: 'without failures, the faster org is asked',
    orgs: ['self', 'globex', 'initech'],
    offered: { [GLOBEX]: [offeringOf('b', { latencyMs: 100 })], [INITECH]: [offeringOf('c', { latencyMs: 900 })] },
    slots: [GLOBEX],
  },
  {
    id: 'an org with which nothing is shared is left out',
    offered: { [GLOBEX]: [offeringOf('b')] },
    shared: [],
    slots: [],
  },
  { id: 'a rule without self', orgs: ['globex'], offered: { [OWN]: [offeringOf('a')] }, slots: [] },
];

function outlookOf({ offered, shared }: Pick<Case, 'offered' | 'shared'>) {
  const isShared = (org: string) => shared?.includes(org) ?? true;
  const offerings = (general: string) => offered[general] ?? [];
  return { org: 'acme', region: 'us-east', offerings, cursor: () => 0, isShared };
}

for (const { id, orgs = ['self', 'globex'], slots, ...about } of CASES) {
  test(`orchestrator / lender / ${id}`, () => {
    const rules = mergeRoutes([{ name: 'r', generals: ['triage'], orgs }], { defaults: false });
    const { demands } = routeEvent(EVENT, rules, 'general-purpose-general');
    const placed = planPlacement(demands, EVENT.subject, outlookOf(about));
    assert.deepEqual(
      placed.slots.map(({ slot }) => slot),
      slots,
    );
  });
}

test('orchestrator / lender / a rule without `orgs` never leaves this org', () => {
  const rules = mergeRoutes([{ name: 'r', generals: ['triage'] }], { defaults: false });
  const { demands } = routeEvent(EVENT, rules, 'general-purpose-general');
  assert.deepEqual(
    planPlacement(demands, EVENT.subject, outlookOf({ offered: { [GLOBEX]: [offeringOf('b')] } })).slots,
    [],
  );
});

test('orchestrator / lender / a later decision finds an org for what waits, and leaves work where it is', () => {
  const rules = mergeRoutes([{ name: 'r', generals: ['triage', 'priority'], orgs: ['self', 'globex'] }], {
    defaults: false,
  });
  const routing = routeEvent(EVENT, rules, 'general-purpose-general');
  const before = { [OWN]: [offeringOf('a')] };
  const placement = planPlacement(routing.demands, EVENT.subject, outlookOf({ offered: before }));
  const first = buildFirstDistribution({ event: EVENT, routing, placement, number: 1, at: 1, deadline: 9 });
  const offered = {
    [OWN]: [offeringOf('a', FULL)],
    [GLOBEX]: [offeringOf('b')],
    'priority-general-at-globex': [offeringOf('b')],
  };
  const again = planPlacement(restoreDemands(first, EVENT, rules), EVENT.subject, outlookOf({ offered }));
  const next = reviseDistribution(first, again, new Set(), { at: 2, deadline: 9 });
  assert.deepEqual(
    next?.slots.map(({ slot }) => slot),
    [OWN, 'priority-general-at-globex'],
  );
  assert.deepEqual(next?.waiting, []);
});

test('orchestrator / lender / work that only other orgs may do waits until one of them offers it', () => {
  const rules = mergeRoutes([{ name: 'r', generals: ['triage'], orgs: ['initech', 'globex'] }], { defaults: false });
  const routing = routeEvent(EVENT, rules, 'general-purpose-general');
  const placement = planPlacement(routing.demands, EVENT.subject, outlookOf({ offered: { [OWN]: [offeringOf('a')] } }));
  const first = buildFirstDistribution({ event: EVENT, routing, placement, number: 1, at: 1, deadline: 9 });
  assert.deepEqual(first.slots, []);
  const offered = { [GLOBEX]: [offeringOf('b')] };
  const again = planPlacement(restoreDemands(first, EVENT, rules), EVENT.subject, outlookOf({ offered }));
  const next = reviseDistribution(first, again, new Set(), { at: 2, deadline: 9 });
  assert.deepEqual(
    next?.slots.map(({ slot }) => slot),
    [GLOBEX],
  );
  assert.deepEqual(next?.waiting, []);
});
