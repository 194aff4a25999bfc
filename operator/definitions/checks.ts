import type { Change, Issue, NodeRollout } from '#protocols/api/definitions.ts';
import type { RouteView } from '#protocols/api/operator.ts';
import {
  type DefinitionFile,
  type Definitions,
  type GeneralDefinition,
  listDefinedRoutes,
} from '#protocols/definitions/definitions.ts';
import { MeshError } from '#protocols/errors.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { PeerId } from '#protocols/ids.ts';
import { findOfferedEndpoint, isAppliedGeneral, type NodeCard } from '#protocols/presence.ts';
import { parseMatchers } from '#protocols/settings/matchers.ts';
import { getGeneralAnswerer } from '#protocols/work/answerer.ts';
import { deriveEquipment } from '#protocols/work/capabilities.ts';
import { reachesChat } from '#roles/policy/definitions/chat.ts';
import {
  affectsRouting,
  findObstacle,
  isOffered,
  listStrayOrchestrators,
  type NodeFacts,
  type RolloutTarget,
  willAccept,
  willOffer,
} from './rollout.ts';

/** A problem of a set in this mesh. An error prevents applying it. */
export interface PlanIssue extends Issue {
  readonly level: 'error' | 'warning' | 'note';
  /** The node that causes it. */
  readonly peer?: PeerId;
}

/** A route of the orchestrators' own configuration. */
export type LocalRoute = Pick<RouteView, 'name' | 'generals'>;

/** Guards against an empty or wrong directory. @param before undefined if no set was ever applied */
export function checkReplacement(
  before: readonly DefinitionFile[] | undefined,
  after: readonly DefinitionFile[],
): PlanIssue[] {
  const fix = 'Check that this is the right directory. If it is, confirm with --replace-all.';
  if (before === undefined)
    return after.length > 0 ? [] : [{ level: 'error', problem: 'the directory has no definitions', fix }];
  if (before.length === 0 || before.some(({ name }) => after.some((file) => file.name === name))) return [];
  const problem = `the directory ${after.length === 0 ? 'has no definitions, and ' : ''}would remove every file of the current set`;
  return [{ level: 'error', problem, fix }];
}

export function checkRemovedReviews(removed: readonly string[]): PlanIssue[] {
  if (removed.length === 0) return [];
  const problem = `the set removes or narrows reviews or investigations: ${removed.join('; ')}`;
  return [{ level: 'error', problem, fix: 'If that is intended, confirm with --remove-reviews.' }];
}

export function checkRemovedReviewers(before: Definitions | undefined, after: Definitions): PlanIssue[] {
  const list = (definitions?: Definitions) =>
    (definitions?.generals ?? []).filter(isReviewing).map(({ manifest }) => manifest.name);
  return list(before)
    .filter((name) => !list(after).includes(name))
    .map((name) => ({
      level: 'warning',
      problem: `open findings of the removed reviewer ${name} stay open, and can still fail the check`,
      fix: 'On each such pull request, resolve their threads or comment `/mindmesh override ID REASON`.',
    }));
}

function isReviewing({ manifest: { output } }: GeneralDefinition): boolean {
  return output === 'review' || output === 'check-run';
}

export function checkOrchestrators(nodes: readonly NodeRollout[], { definitions }: RolloutTarget): PlanIssue[] {
  return listStrayOrchestrators(nodes, definitions).map(({ peer, name, issues }) => ({
    level: 'error',
    peer,
    problem: `the orchestrator ${name} would route differently: ${issues.map(({ problem }) => problem).join('; ')}`,
    fix: `${issues.map(({ fix }) => fix).join(' ')} Or stop ${name} until then.`,
  }));
}

/** A stopped orchestrator gets its share of the events when it returns. */
export function checkDownOrchestrators(nodes: readonly NodeFacts[], target: RolloutTarget): PlanIssue[] {
  if (!affectsRouting(target.definitions)) return [];
  return nodes
    .filter((node) => !node.isLive && node.card.roles.includes('orchestrator') && !willAccept(node, target))
    .map((node) => {
      const { name } = node.card;
      const [issue] = findObstacle(node, target)?.issues ?? [];
      const reason = issue?.problem ?? 'this node does not know whether it has opted in';
      return {
        level: 'warning',
        problem: `the orchestrator ${name} is down, and ${issue ? 'would' : 'may'} route without the set when it returns: ${reason}`,
        fix: issue?.fix ?? `Check definitions.from in the configuration of ${name} before you start it.`,
      };
    });
}

export function checkReplacedRoutes(phrases: readonly string[]): PlanIssue[] {
  const fix = 'To keep the built-in route, rename or remove the one in routes.yaml.';
  return phrases.map((phrase) => ({ level: 'warning', problem: `the set ${phrase}`, fix }));
}

/** A check waits for its reviewers, so a reviewer without a node would block every pull request. */
export function checkGenerals(nodes: readonly NodeFacts[], target: RolloutTarget): PlanIssue[] {
  const { generals, extensions } = target.definitions;
  const unserved = extensions
    .filter(({ general }) => !nodes.some((node) => willAccept(node, target) && isOffered(general, node.card)))
    .map(
      ({ file, general }): PlanIssue => ({
        level: hasTrait(general, 'reviews-commits') ? 'error' : 'warning',
        problem: `no node would use ${file}: none that accepts the set offers ${general}`,
        fix: `Set definitions.from on a node that offers ${general}. \`mindmesh generals -o wide\` lists them.`,
      }),
    );
  return [...generals.flatMap((general) => checkGeneral(general, nodes, target)), ...unserved];
}

function checkGeneral(general: GeneralDefinition, nodes: readonly NodeFacts[], target: RolloutTarget): PlanIssue[] {
  const { name, endpoint } = general.manifest;
  const isReviewer = isReviewing(general);
  const offering = nodes.filter((node) => willOffer(node, general, target));
  if (offering.length === 0) {
    const problem = `no node would run the ${isReviewer ? 'reviewer' : 'general'} ${name}`;
    const lacksEndpoint =
      endpoint !== undefined && !nodes.some(({ card }) => findOfferedEndpoint(card, general.manifest));
    const fix = lacksEndpoint
      ? `${new MeshError('endpoint-missing', { endpoint, general: name }).fix} Then restart that node.`
      : `It requires a node that runs generals, accepts the set, is in a cluster that \`where\` allows, and has a credential that allows ${name}.`;
    return [{ level: isReviewer ? 'error' : 'warning', problem, fix }];
  }
  if (!offering.some(({ isLive }) => isLive)) {
    const problem = `all nodes that would run ${name} are down, so its tasks will wait`;
    return [{ level: 'warning', problem, fix: `Start ${offering.map(({ card }) => card.name).join(' or ')}.` }];
  }
  if (!getGeneralAnswerer({ endpoint }).needsModel || offering.some(({ card }) => deriveEquipment(card).hasModel))
    return [];
  const problem = `no node that would run ${name} has a model, so it cannot answer`;
  return [{ level: 'warning', problem, fix: 'Configure a model on a node that runs generals: see docs/models.md.' }];
}

export function checkRoutes(
  nodes: readonly NodeFacts[],
  { definitions }: RolloutTarget,
  localRoutes: readonly LocalRoute[],
): PlanIssue[] {
  const { routes, generals } = definitions;
  // Generals of the current set are on the cards too, but end with it.
  const offered = nodes.flatMap(({ card }) => card.generals.filter((offer) => !isAppliedGeneral(offer)));
  const known = new Set([...generals.map(({ manifest }) => manifest), ...offered].map(({ name }) => name));
  const named = routes.flatMap((route) => [route, ...(route.variants ?? [])].flatMap((each) => each.generals ?? []));
  const unknown = [...new Set(named)].filter((name) => !known.has(name));
  const names = [...routes.flatMap(({ name }) => name ?? []), ...generals.map(({ manifest }) => `${manifest.name}.md`)];
  return [
    ...unknown.map(
      (name): PlanIssue => ({
        level: 'error',
        problem: `routes.yaml names the general ${name}, which neither the set nor any node has`,
        fix: `Correct the name, add ${name}.md, or start a node that offers it. \`mindmesh generals\` lists the generals.`,
      }),
    ),
    ...names
      .filter((name) => localRoutes.some((route) => route.name === name))
      .map(
        (name): PlanIssue => ({
          level: 'warning',
          problem: `the local route ${name} wins over the route of that name in the set`,
          fix: 'To use the applied route, remove the local one from every orchestrator, and restart them.',
        }),
      ),
  ];
}

/** Only a warning, because `team=db` can also be the name of a label on a forge. */
export function checkMisplacedMatchers(definitions: Definitions): PlanIssue[] {
  const files = listDefinedRoutes(definitions)
    .filter(({ match }) => [match?.label ?? []].flat().some((label) => parseMatchers(label).matchers !== undefined))
    .map(({ file }) => file);
  return [...new Set(files)].map((file) => ({
    level: 'warning',
    problem: `a label in ${file} looks like a matcher for alerts, but selects pull requests and issues`,
    fix: 'To select alerts, set when.events of a general to alert, or use match.alertLabels in a route.',
  }));
}

export function checkChat(cards: readonly NodeCard[], { generals }: Definitions): PlanIssue[] {
  return generals
    .filter(({ manifest: { name, output }, isManual }) => output === 'chat' && !isManual && !reachesChat(name, cards))
    .map(({ manifest: { name } }) => ({
      level: 'warning',
      problem: `no chat channel would get the answers of ${name}`,
      fix: `Add a channel whose \`schedules\` match ${name} to notices.channels of an aggregator.`,
    }));
}

/** Local routes are beyond a set's control, so their problems do not prevent applying it. */
export function checkLocalRoutes(
  nodes: readonly NodeFacts[],
  changes: readonly Change[],
  localRoutes: readonly LocalRoute[],
): PlanIssue[] {
  const removed = changes.filter(({ kind, change }) => kind === 'general' && change === 'removed');
  const orphaned = localRoutes.flatMap((route) =>
    removed
      .filter(({ name }) => route.generals.includes(name) && route.name !== `${name}.md`)
      .map(
        ({ name }): PlanIssue => ({
          level: 'warning',
          problem: `the local route ${route.name} names the general ${name}, which the set removes`,
          fix: 'Remove the general from that route on every orchestrator, and restart them.',
        }),
      ),
  );
  const digests = new Set(nodes.flatMap(({ isLive, routesDigest }) => (isLive && routesDigest) || []));
  if (digests.size < 2) return orphaned;
  const problem = 'the orchestrators have different local routes, which win over those of the set';
  return [
    ...orphaned,
    {
      level: 'warning',
      problem,
      fix: 'Set `routes` and `routing` on only one of them, or to the same values on all. `mindmesh status` names them.',
    },
  ];
}
