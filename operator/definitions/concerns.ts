import type { Concern } from '#protocols/api/operator.ts';
import { NO_DEFINITIONS } from '#protocols/definitions/parse-definitions.ts';
import { formatSet, shortenSetId } from '#protocols/display/set-text.ts';
import type { NodeCard, Presence } from '#protocols/presence.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';
import type { AppliedSets, KnownSet } from '#roles/replica/definitions/applied-sets.ts';
import { warning } from '../health/concerns/concern.ts';
import { describeRecovery, findRival } from './audit.ts';
import { checkChat } from './checks.ts';
import { affectsRouting } from './rollout.ts';

export interface DefinitionFacts {
  readonly self: Pick<NodeCard, 'org'>;
  readonly members: readonly Member[];
  readonly sets: Pick<AppliedSets, 'current' | 'history'>;
  /** Wall-clock milliseconds. */
  readonly now: number;
}

/** Time for a new set to reach all nodes, and for their reports to come back. */
const ROLLOUT_GRACE_MS = 30_000;

/** Reports lost sets, refused sets, nodes that stay on different sets, and answers that reach no chat (T12). */
export function checkDefinitions(facts: DefinitionFacts): Concern[] {
  const { self, members, sets } = facts;
  const nodes = members
    .filter(({ live, presence: { ready, draining, card } }) => live && ready && !draining && card.org === self.org)
    .map(({ presence }) => presence);
  const history = sets.history();
  const { definitions = NO_DEFINITIONS } = sets.current() ?? {};
  const unposted = checkChat(
    members.map(({ presence }) => presence.card),
    definitions,
  );
  return [
    ...checkLostSets(history),
    ...checkRefusedSets(nodes, facts),
    ...checkDifferentSets(nodes, history, facts),
    ...unposted.map(({ problem, fix }) => warning('definitions', problem, fix)),
  ];
}

function checkLostSets(history: readonly KnownSet[]): Concern[] {
  const format = ({ stamp }: KnownSet) => `${formatSet(stamp)} (${shortenSetId(stamp)})`;
  return history
    .filter(({ state, isResolved }) => state === 'lost' && !isResolved)
    .map((set) =>
      warning(
        'definitions',
        `${format(set)} is not in effect: it lost against ${format(findRival(set, history) ?? set)}, which was applied without knowing it`,
        `${describeRecovery(set)} To discard it, apply the current directory again.`,
      ),
    );
}

/** A node that has not opted in refuses every set on purpose. */
function checkRefusedSets(nodes: readonly Presence[], { members }: DefinitionFacts): Concern[] {
  const refusals = nodes.flatMap(({ card, definitions }) =>
    (definitions?.skipped ?? [])
      .filter(({ reason }) => reason !== 'not-opted-in')
      .map((set) => ({ set, node: card.name })),
  );
  return [...Map.groupBy(refusals, ({ set }) => set.id + set.problem).values()].flatMap((group) =>
    group.slice(0, 1).map(({ set: { version, writer, problem, fix } }) => {
      const name = members.find(({ peer }) => peer === writer)?.presence.card.name ?? writer;
      const concern = warning('definitions', `version ${version} from the node ${name} is refused: ${problem}`, fix);
      return { ...concern, nodes: group.map(({ node }) => node).sort() };
    }),
  );
}

function checkDifferentSets(
  nodes: readonly Presence[],
  history: readonly KnownSet[],
  { sets, now }: DefinitionFacts,
): Concern[] {
  const isSpreading = ({ stamp, state }: KnownSet) =>
    state === 'current' && Math.abs(now - stamp.at) < ROLLOUT_GRACE_MS;
  if (history.some(isSpreading)) return [];
  const current = sets.current();
  const isRouted = current === undefined || affectsRouting(current.definitions);
  const concerned = nodes.filter(
    ({ card, definitions }) => Boolean(definitions?.from.length) || (isRouted && card.roles.includes('orchestrator')),
  );
  const groups = Map.groupBy(concerned, ({ definitions }) => definitions?.running?.id);
  if (groups.size < 2) return [];
  const sides = [...groups.values()].map((group) => {
    const running = group[0]?.definitions?.running;
    const set = running === undefined ? 'none' : `version ${running.version} (${shortenSetId(running)})`;
    return `${set} on ${group.map(describeNode).sort().join(', ')}`;
  });
  const fix = 'Give the nodes the same definitions.from. `mindmesh apply DIR --dry-run` shows the fix for each node.';
  return [warning('definitions', `nodes run different applied definitions: ${sides.sort().join('; ')}`, fix)];
}

function describeNode({ card, definitions }: Presence): string {
  return definitions?.from.length === 0 ? `${card.name} (not opted in)` : card.name;
}
