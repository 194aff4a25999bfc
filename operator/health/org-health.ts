import { plural } from '#lib/plural.ts';
import { isConcernOf, isExplained } from '#protocols/api/concern-ids.ts';
import type { Concern, StatusView } from '#protocols/api/operator.ts';
import type { Health, NodeCard } from '#protocols/presence.ts';
import type { AssumedContext } from '#protocols/work/context-window.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';
import { sortErrorsFirst, warning } from './concerns/concern.ts';

export type OrgHealth = Pick<StatusView, 'concerns' | 'assumedContexts' | 'unreported' | 'olderNodes'>;

/** A problem of any node can cause these. All others have their cause on their own node. */
const ORG_CONCERNS = ['credential/org/expiry', 'unavailable-services', 'stalled-reviews', 'oldest-open-event'];

/** Merges the concerns of this node with those that the others announce, without duplicates and consequences. */
export function mergeOrgHealth(
  self: NodeCard,
  own: readonly Concern[],
  members: readonly Member[],
  ownAssumed: readonly AssumedContext[] = [],
): OrgHealth {
  const others = members
    .filter(({ peer, live }) => live && peer !== self.peer)
    .map(({ presence }) => presence)
    // A draining node that is ready is about to shut down. One that is not ready may stay up, with a damaged store.
    .filter(({ card, draining, ready }) => card.org === self.org && !(draining && ready));
  const reports = [
    ...own.map((concern) => ({ concern, node: self })),
    ...others.flatMap(({ card, health }) => readConcerns(health).map((concern) => ({ concern, node: card }))),
  ];
  const causes = reports.filter(({ concern }) => concern.explains !== undefined);
  const listed = reports.filter(({ concern: { id }, node }) => {
    const isShared = ORG_CONCERNS.some((start) => isConcernOf(start, id));
    return !causes.some((cause) => (isShared || cause.node === node) && isExplained(id, [cause.concern]));
  });
  const groups = Map.groupBy(listed, ({ concern }) => [concern.level, concern.about, concern.problem].join('\n'));
  const concerns = [...groups.values()].flatMap((group) => {
    const isOwn = group.every(({ node }) => node === self);
    const nodes = [...new Set(group.map(({ node }) => node.name))].sort();
    return group.slice(0, 1).map(({ concern }) => (isOwn ? concern : { ...concern, nodes }));
  });
  const unreported = others.filter(({ health }) => health === undefined).map(({ card }) => card.name);
  const cards = [self, ...others.map(({ card }) => card)];
  const newest = Math.max(...cards.map(({ level = 0 }) => level));
  const older = cards.filter(({ level = 0 }) => level < newest).map(({ name }) => name);
  const assumed = [...others.flatMap(({ health }) => health?.assumedContexts ?? []), ...ownAssumed];
  const assumedContexts = [...new Map(assumed.map((each) => [each.model, each])).values()];
  return {
    concerns: sortErrorsFirst(concerns),
    ...(assumedContexts.length > 0 && { assumedContexts }),
    ...(unreported.length > 0 && { unreported: unreported.sort() }),
    ...(older.length > 0 && { olderNodes: older.sort() }),
  };
}

export function readConcerns(health: Health | undefined): Concern[] {
  const { concerns = [], omitted } = health ?? {};
  const known = concerns.map((each): Concern => ({ ...each, level: each.level === 'error' ? 'error' : 'warning' }));
  if (omitted === undefined) return known;
  return [
    ...known,
    warning(
      'node',
      `this node has ${plural(omitted, 'more problem')}`,
      'Run `mindmesh status` on that node to list all.',
    ),
  ];
}
