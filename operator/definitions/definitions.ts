import { truncate } from '#lib/truncate.ts';
import type {
  ApplyRequest,
  DEFINITION_ENDPOINTS,
  DefinitionsView,
  ExportedSet,
  NodeRollout,
  Plan,
  PlanRequest,
} from '#protocols/api/definitions.ts';
import type { Handlers } from '#protocols/api/endpoint.ts';
import { type Definitions, ROUTES_FILE } from '#protocols/definitions/definitions.ts';
import { invalidDefinitionsError } from '#protocols/definitions/file-problems.ts';
import { NO_DEFINITIONS, parseDefinitions } from '#protocols/definitions/parse-definitions.ts';
import { ALL_ORCHESTRATORS } from '#protocols/definitions/set-report.ts';
import { SET_LIMITS } from '#protocols/definitions/signed-set.ts';
import { formatSet, shortenSetId } from '#protocols/display/set-text.ts';
import { MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { AppliedSets } from '#roles/replica/definitions/applied-sets.ts';
import type { ListConnected } from '#roles/replica/queries/connected-repositories.ts';
import { listOnlyHosts } from '../names/forge-hosts.ts';
import { checkEffects, checkProposals, planAutomations } from './automations.ts';
import { compareDefinitions, compareFiles } from './changes.ts';
import {
  checkChat,
  checkDownOrchestrators,
  checkGenerals,
  checkLocalRoutes,
  checkMisplacedMatchers,
  checkOrchestrators,
  checkRemovedReviewers,
  checkRemovedReviews,
  checkReplacedRoutes,
  checkReplacement,
  checkRoutes,
  type LocalRoute,
} from './checks.ts';
import { addForgeHost } from './forge-host.ts';
import { checkRepositories, selectUnmatched } from './repository-checks.ts';
import {
  describeRollout,
  formatOptIn,
  listStrayOrchestrators,
  type NodeFacts,
  type RolloutTarget,
  trustsWriter,
  willAccept,
} from './rollout.ts';
import { checkTriggers } from './triggers.ts';

export interface DefinitionsParts {
  readonly self: Pick<NodeCard, 'peer' | 'name' | 'roles'>;
  readonly sets: Pick<
    AppliedSets,
    'filesOf' | 'findOwnRefusal' | 'history' | 'newest' | 'refusedFilesOf' | 'report' | 'write'
  >;
  /** Returns the nodes of the org that run or are expected back, including this one. */
  readonly loadNodes: () => Promise<readonly NodeFacts[]>;
  readonly loadLocalRoutes: () => Promise<readonly LocalRoute[]>;
  /** Returns all names of the repositories from which the mesh has had events. */
  readonly loadRepositories: () => Promise<readonly string[]>;
  readonly listConnected: ListConnected;
  readonly listNarrowedReviews: (
    before: Definitions | undefined,
    after: Definitions,
    unmatchedPauses: readonly string[],
  ) => readonly string[];
  readonly listReplacedRoutes: (definitions: Definitions) => readonly string[];
}

const MAX_REMOVED_REVIEW_CHARS = 128;
const MAX_LISTED_SETS = 10;

/** Handlers of the endpoints for applied definitions. */
export function createDefinitionsApi(parts: DefinitionsParts): Handlers<typeof DEFINITION_ENDPOINTS> {
  return {
    definitions: () => loadView(parts),
    exportDefinitions: async ({ set }) => exportSet(set, parts),
    planDefinitions: async (request) => plan(await completeHosts(request, parts), parts),
    applyDefinitions: async (request) => apply(await completeHosts(request, parts), parts),
  };
}

async function completeHosts<T extends PlanRequest>(request: T, parts: DefinitionsParts): Promise<T> {
  const cards = (await parts.loadNodes()).map(({ card }) => card);
  const hosts = listOnlyHosts(cards, await parts.loadRepositories());
  return { ...request, files: request.files.map((file) => addForgeHost(file, hosts)) };
}

async function loadView(parts: DefinitionsParts): Promise<DefinitionsView> {
  const facts = await parts.loadNodes();
  const sets = parts.sets.history().map(({ stamp, state }) => ({ ...stamp, state }));
  const target = findCurrentTarget(facts, parts);
  if (target === undefined) return { sets, nodes: [], isComplete: true };
  const nodes = describeRollout(facts, target);
  // A node that does not trust the writer has decided so.
  const isFailing = ({ peer, state }: NodeRollout) =>
    state === 'pending' ||
    (state === 'refusing' && facts.some((node) => node.card.peer === peer && trustsWriter(node, target)));
  const isComplete = !nodes.some(isFailing) && listStrayOrchestrators(nodes, target.definitions).length === 0;
  return { current: parts.sets.newest(), sets, nodes, isComplete };
}

/** @throws MeshError `apply-refused`, `definitions-invalid` */
async function plan({ files, removeReviews, replaceAll }: PlanRequest, parts: DefinitionsParts): Promise<Plan> {
  const { self, sets } = parts;
  const { definitions, problems } = parseDefinitions(files);
  if (problems.length > 0) throw invalidDefinitionsError('the request', problems);
  const [facts, localRoutes, repositories] = await Promise.all([
    parts.loadNodes(),
    parts.loadLocalRoutes(),
    parts.loadRepositories(),
  ]);
  const cards = facts.map(({ card }) => card);
  const current = sets.newest();
  const next = toTarget({ version: (current?.version ?? 0) + 1, definitions, writer: self.peer }, facts, parts);
  assertMayWrite(next, parts);

  const oldFiles = current && sets.filesOf(current.id);
  const changedFiles = compareFiles(oldFiles ?? [], files);
  const old = findCurrentTarget(facts, parts);
  const isNew = old === undefined || changedFiles.length > 0 || needsNewVersion(facts, old, next, parts);
  const target = isNew ? next : old;
  const nodes = describeRollout(facts, target);
  const unmatchedPauses = selectUnmatched(definitions.paused ?? [], repositories);
  const removedReviews = [...parts.listNarrowedReviews(old?.definitions, definitions, unmatchedPauses)];
  const changes = compareDefinitions(old?.definitions, definitions);
  const { automations, issues, connected } = await planAutomations(definitions, parts.listConnected);
  const routed = [{ file: ROUTES_FILE, routes: definitions.routes }, ...definitions.generals];
  const {
    error = [],
    warning = [],
    note = [],
  } = Object.groupBy(
    [
      ...(replaceAll ? [] : checkReplacement(oldFiles, files)),
      ...(removeReviews ? [] : checkRemovedReviews(removedReviews)),
      ...checkReplacedRoutes(parts.listReplacedRoutes(definitions)),
      ...checkOrchestrators(nodes, target),
      ...checkDownOrchestrators(facts, target),
      ...checkGenerals(facts, target),
      ...checkEffects(facts, target),
      ...checkProposals(facts, target),
      ...routed.flatMap((file) => checkTriggers(file, cards)),
      ...issues,
      ...checkChat(cards, definitions),
      ...checkMisplacedMatchers(definitions),
      ...checkRepositories(definitions, [...repositories, ...connected], cards),
      ...checkRoutes(facts, target, localRoutes),
      ...checkLocalRoutes(facts, changes, localRoutes),
      ...checkRemovedReviewers(old?.definitions, definitions),
    ],
    ({ level }) => level,
  );
  const [errors = [], warnings = [], notes = []] = [error, warning, note].map((all) =>
    all.map(({ level: _, ...issue }) => issue),
  );
  return { current, isNew, changes, files: changedFiles, removedReviews, errors, warnings, notes, automations, nodes };
}

/** The same files are applied again to settle a lost set, or for a node that trusts only the new writer. */
function needsNewVersion(
  nodes: readonly NodeFacts[],
  old: RolloutTarget,
  next: RolloutTarget,
  { sets }: DefinitionsParts,
): boolean {
  return (
    sets.history().some(({ state, isResolved }) => state === 'lost' && !isResolved) ||
    (old.writer !== next.writer && nodes.some((node) => willAccept(node, next) && !willAccept(node, old)))
  );
}

async function apply({ replaces, by = 'operator', ...request }: ApplyRequest, parts: DefinitionsParts) {
  const { current, isNew, errors, removedReviews } = await plan(request, parts);
  if ((current?.id ?? null) !== replaces)
    throw new MeshError('apply-conflict', { current: current ? formatSet(current) : 'none' });
  const [error] = errors;
  if (error !== undefined) throw new MeshError('apply-blocked', { problem: error.problem }, { fix: error.fix });
  if (!isNew && current !== undefined) return { set: current, isNew };
  const recorded = removedReviews
    .slice(0, SET_LIMITS.removedReviews)
    .map((sentence) => truncate(sentence, MAX_REMOVED_REVIEW_CHARS));
  return {
    set: await parts.sets.write({ files: request.files, by, replaces: current?.id, removedReviews: recorded }),
    isNew,
  };
}

function assertMayWrite({ entries }: RolloutTarget, { self, sets }: DefinitionsParts): void {
  const refusal = sets.findOwnRefusal();
  if (refusal === undefined) return;
  const optIn = `Set ${formatOptIn(sets.report().from, entries[0])} in the configuration of ${self.name} and of the other nodes, and restart them.`;
  const fix = self.roles.includes('orchestrator')
    ? optIn
    : `${self.name} is not an orchestrator: run this command on one (see \`mindmesh peers\`). Or trust this node: ${optIn}`;
  throw new MeshError(
    'apply-refused',
    { problem: refusal.problem },
    { fix: refusal.reason === 'revoked-writer' ? refusal.fix : fix },
  );
}

function findCurrentTarget(nodes: readonly NodeFacts[], parts: DefinitionsParts): RolloutTarget | undefined {
  const set = parts.sets.history().find(({ state }) => state === 'current');
  if (set === undefined) return undefined;
  const { id, version } = set.stamp;
  const parsed = parseDefinitions(parts.sets.filesOf(id) ?? []);
  const definitions = parsed.problems.length === 0 ? parsed.definitions : NO_DEFINITIONS;
  return toTarget({ id, version, definitions, writer: set.writer }, nodes, parts);
}

function toTarget(
  set: Pick<RolloutTarget, 'id' | 'version' | 'definitions' | 'writer'>,
  nodes: readonly NodeFacts[],
  { sets }: DefinitionsParts,
): RolloutTarget {
  const find = (peer: PeerId) => nodes.find(({ card }) => card.peer === peer);
  // The writer of a stored set may be gone. If this node does not list it, its credential made the set count.
  const countsByCredential = set.id !== undefined && !sets.report().from.includes(set.writer);
  const isOrchestrator = countsByCredential || find(set.writer)?.rights?.roles.includes('orchestrator');
  return {
    ...set,
    entries: isOrchestrator ? [ALL_ORCHESTRATORS, set.writer] : [set.writer],
    refused: sets.history().flatMap(({ state, stamp }) => (state === 'refused' ? stamp.id : [])),
    nameOf: (peer) => find(peer)?.card.name ?? peer,
  };
}

/**
 * A version that two sets share stands for the winner. Only its id selects a set whose signature fails.
 * @throws MeshError `not-found`
 */
function exportSet(name: string | undefined, { sets }: DefinitionsParts): ExportedSet {
  const stamps = sets.history().filter(({ state }) => state !== 'refused');
  const ordered = stamps
    .toSorted((a, b) => Number(a.state === 'lost') - Number(b.state === 'lost'))
    .map(({ stamp }) => stamp);
  const hasId = ({ id }: ExportedSet['set']) =>
    name !== undefined && name.length >= shortenSetId({ id }).length && id.startsWith(name);
  const set =
    ordered.find((each) => name === undefined || name === String(each.version) || hasId(each)) ??
    sets.history().find(({ refusal, stamp }) => refusal?.reason === 'forged' && hasId(stamp))?.stamp;
  const files = set && (sets.filesOf(set.id) ?? sets.refusedFilesOf(set.id));
  if (set !== undefined && files !== undefined) return { set, files: [...files] };
  const stored = ordered.slice(0, MAX_LISTED_SETS).map((each) => `${each.version} (${shortenSetId(each)})`);
  const fix =
    stored.length > 0
      ? `This node stores the versions ${stored.join(', ')}.`
      : 'Apply one with `mindmesh apply DIR`. If the mesh has one, run this command on a node whose definitions.from accepts it.';
  throw new MeshError('not-found', { what: 'applied set', id: name ?? 'on this node' }, { fix });
}
