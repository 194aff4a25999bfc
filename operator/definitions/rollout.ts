import type { Issue, NodeRollout } from '#protocols/api/definitions.ts';
import { canRunOn } from '#protocols/definitions/can-run-on.ts';
import type { Definitions, GeneralDefinition } from '#protocols/definitions/definitions.ts';
import type { SetReport } from '#protocols/definitions/set-report.ts';
import { compareText, type PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { coversGeneral, type WriterRights } from '#roles/policy/record-rights.ts';

/** What this node knows of a node of its org. */
export interface NodeFacts {
  readonly card: NodeCard;
  readonly isLive: boolean;
  /** Absent for a node that has not been heard since this node started. */
  readonly report?: SetReport;
  /** What its credential allows; absent if it has none. */
  readonly rights?: WriterRights;
  /** The org requires credentials, so the node offers only the generals in `rights`. */
  readonly isRestricted?: boolean;
  /** Of an orchestrator's local routes. */
  readonly routesDigest?: string;
}

/** A set that is applied, or about to be. */
export interface RolloutTarget {
  /** Absent until the set is written. */
  readonly id?: string;
  readonly version: number;
  readonly definitions: Definitions;
  readonly writer: PeerId;
  /** The entries of `definitions.from` that admit the writer, the recommended one first. */
  readonly entries: readonly [string, ...string[]];
  /** Ids of the sets that do not count on this node, so that the target cannot replace them. */
  readonly refused: readonly string[];
  readonly nameOf: (peer: PeerId) => string;
}

/** Returns for each node whether it runs the set, and why not. Sorted by name. */
export function describeRollout(nodes: readonly NodeFacts[], target: RolloutTarget): NodeRollout[] {
  return nodes
    .map((node) => {
      const { peer, name, cluster, roles } = node.card;
      return { peer, name, cluster, roles: [...roles], ...judgeNode(node, target) };
    })
    .sort((a, b) => compareText(a.name, b.name));
}

/** Returns the line of `mindmesh.yaml` with which a node accepts the sets of a writer. */
export function formatOptIn(from: readonly string[], entry: string): string {
  return `\`definitions: { from: [${[...new Set([...from, entry])].join(', ')}] }\``;
}

/** Whether orchestrators need the set. Added instructions concern only generals. */
export function affectsRouting({ generals, routes, paused = [], reviews }: Definitions): boolean {
  return generals.length + routes.length + paused.length > 0 || reviews !== undefined;
}

/** Returns the live orchestrators that will not follow the routes of the set. */
export function listStrayOrchestrators(nodes: readonly NodeRollout[], definitions: Definitions): NodeRollout[] {
  return nodes.filter(
    ({ roles, state }) =>
      roles.includes('orchestrator') &&
      (state === 'refusing' || (state === 'not-opted-in' && affectsRouting(definitions))),
  );
}

/** Whether the node will offer a general of the set, now or when it returns. A local file of that name counts. */
export function willOffer(node: NodeFacts, general: GeneralDefinition, target: RolloutTarget): boolean {
  return willAccept(node, target) && isPlacedOn(general, node.card) && !isDenied(general, node);
}

export function willAccept(node: NodeFacts, target: RolloutTarget): boolean {
  return node.report !== undefined && findObstacle(node, target) === undefined;
}

export function trustsWriter({ report }: Pick<NodeFacts, 'report'>, { entries }: RolloutTarget): boolean {
  return entries.some((entry) => report?.from.includes(entry));
}

type Verdict = Pick<NodeRollout, 'state' | 'issues'>;

function judgeNode(node: NodeFacts, target: RolloutTarget): Verdict {
  const obstacle = findObstacle(node, target);
  if (!node.isLive) {
    const problem = `the node is down${willAccept(node, target) ? ', and catches up when it returns' : ''}`;
    const fix = `Start it. If it is gone for good, run \`mindmesh peers forget ${node.card.name}\`.`;
    return { state: 'down', issues: [{ problem, fix }, ...(obstacle?.issues ?? [])] };
  }
  if (obstacle !== undefined) return obstacle;
  const placed = target.definitions.generals.filter((general) => isPlacedOn(general, node.card));
  const isLoaded = (general: GeneralDefinition) =>
    isDenied(general, node) || isOffered(general.manifest.name, node.card);
  const isRunning = target.id !== undefined && node.report?.running?.id === target.id && placed.every(isLoaded);
  return {
    state: isRunning ? 'running' : 'pending',
    issues: [...listShadowed(node, target), ...listDenied(node, placed)],
  };
}

export function findObstacle({ report }: NodeFacts, target: RolloutTarget): Verdict | undefined {
  const verdict = (state: Verdict['state'], problem: string, fix: string) => ({ state, issues: [{ problem, fix }] });
  if (report === undefined) return undefined;
  const { from, running, skipped = [] } = report;
  if (target.id !== undefined && running?.id === target.id) return undefined;
  const optIn = `Set ${formatOptIn(from, target.entries[0])} in its configuration, and restart it.`;
  if (from.length === 0) return verdict('not-opted-in', 'the node has not opted in to applied definitions', optIn);
  if (!trustsWriter({ report }, target))
    return verdict('refusing', `the node does not trust sets from ${target.nameOf(target.writer)}`, optIn);
  const refusal = skipped.find(({ id }) => id === target.id);
  if (refusal !== undefined) return verdict('refusing', refusal.problem, refusal.fix);
  if (running === undefined || running.version < target.version || !target.refused.includes(running.id))
    return undefined;
  const writer = target.nameOf(running.writer);
  return verdict(
    'refusing',
    `the node runs version ${running.version} from ${writer}, which this node does not accept`,
    'Give all nodes the same definitions.from, and restart those that you change.',
  );
}

function listShadowed({ card }: NodeFacts, { definitions }: RolloutTarget): Issue[] {
  const files = [
    ...definitions.generals.map(({ file, manifest }) => ({ file, general: manifest.name })),
    ...definitions.extensions,
  ];
  const local = card.generals.filter(({ source }) => source === 'local').map(({ name }) => name);
  return files
    .filter(({ general }) => local.includes(general) || card.shadowedGenerals?.includes(general))
    .map(({ file, general }) => ({
      problem: `its local ${general} wins over ${file}`,
      fix: `To use the applied file, remove ${general} from node.generalsDir, and restart the node.`,
    }));
}

function listDenied(node: NodeFacts, placed: readonly GeneralDefinition[]): Issue[] {
  const names = placed.filter((general) => isDenied(general, node)).map(({ manifest }) => manifest.name);
  if (names.length === 0) return [];
  const fix = "Give the node a credential with these generals, such as from `mindmesh org invite --generals '*'`.";
  return [{ problem: `its credential does not allow ${names.join(', ')}`, fix }];
}

function isPlacedOn(general: GeneralDefinition, card: NodeCard): boolean {
  return card.roles.includes('general') && canRunOn(general, card);
}

function isDenied(
  { manifest: { name } }: GeneralDefinition,
  { card, rights, isRestricted = false }: NodeFacts,
): boolean {
  if (isOffered(name, card)) return false;
  return (
    (isRestricted && rights !== undefined && !coversGeneral(name, rights)) ||
    card.deniedGenerals?.includes(name) === true
  );
}

export function isOffered(general: string, { generals }: NodeCard): boolean {
  return generals.some(({ name, retired }) => name === general && !retired);
}
