import type { Concern } from '#protocols/api/operator.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { NodeCard, OfferedGeneral } from '#protocols/presence.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { getGeneralAnswerer } from '#protocols/work/answerer.ts';
import { deriveEquipment, GITHUB as GITHUB_FORGE, meetsNeed } from '#protocols/work/capabilities.ts';
import { GITEA } from '#roles/policy/forges/gitea.ts';
import { GITHUB } from '#roles/policy/forges/github.ts';
import { formatNames } from '#roles/policy/format-names.ts';
import type { RetiringModel } from '#roles/ports/models/model.ts';
import { mayReviewWithModel } from '#roles/replica/queries/nodes/capable-nodes.ts';
import { FINDINGS } from '../../unposted.ts';
import { type ConcernFacts, warning, withSubject } from './concern.ts';

/** A general that also runs on a node with a model gets no work here that needs one (W13). */
export function checkMissingModel(facts: ConcernFacts): Concern[] {
  const { self, model } = facts;
  if (!self.roles.includes('general') || model.configured || model.isOff) return [];
  const thinking = self.generals.filter((each) => getGeneralAnswerer(each).needsModel);
  const fix =
    'Set OPENAI_API_KEY, or OPENAI_BASE_URL for a local server. To run without a model, set model.enabled: off.';
  const others = listGeneralNodes(facts).filter((card) => card.peer !== self.peer && deriveEquipment(card).hasModel);
  if (others.length === 0) {
    // A mesh that has only services was set up so on purpose.
    if (self.endpoints !== undefined) return [];
    return [warning('model', 'no model is configured: generals use only their fixed rules', fix)];
  }
  const covered = new Set(others.flatMap(({ generals }) => generals.map(({ name }) => name)));
  const names = thinking.map(({ name }) => name).filter((name) => !covered.has(name));
  if (names.length === 0) return [];
  const problem = `no model is configured, and no node with a model runs ${formatNames(names)}: only fixed rules answer`;
  return [warning('model', problem, fix)];
}

/** A review goes to a node with the credential, and its check waits for one with a model (W12). */
export function checkSplitReviewers(facts: ConcernFacts): Concern[] {
  const nodes = listGeneralNodes(facts)
    .filter(({ generals }) => generals.some(reviewsWithModel))
    .map((card) => ({ name: card.name, ...deriveEquipment(card) }));
  const nameNodes = (some: typeof nodes) => formatNames([...new Set(some.map(({ name }) => name))].sort());
  const withModel = nameNodes(nodes.filter(({ hasModel }) => hasModel));
  const forges = new Set(nodes.flatMap(({ forgeAccess = [] }) => forgeAccess.map(({ forge }) => forge)));
  return [...forges].sort().flatMap((forge) => {
    if (withModel === '' || nodes.some((node) => mayReviewWithModel(node, forge))) return [];
    const withForge = nameNodes(nodes.filter((node) => meetsNeed(node, 'forge', forge)));
    const [name, keys] =
      forge === GITHUB_FORGE ? [GITHUB.name, 'github.token or github.app'] : [forge, 'gitea.url and gitea.token'];
    return warning(
      'reviews',
      `no node has both a model and a credential for ${name}, so reviews stay pending (model: ${withModel}; credential: ${withForge})`,
      `Set ${keys} on a node with a model, or model.apiKey or model.baseUrl on a node with the credential, and restart that node. Pending reviews then start automatically.`,
    );
  });
}

function reviewsWithModel({ name, reviews, endpoint }: OfferedGeneral): boolean {
  return getGeneralAnswerer({ endpoint }).needsModel && (reviews || hasTrait(name, 'reviews-commits'));
}

/** Includes nodes that are down, because work waits for them. */
function listGeneralNodes({ self, members, known = [] }: ConcernFacts): NodeCard[] {
  const forgotten = new Set(known.flatMap(({ card, isForgotten }) => (isForgotten ? card.peer : [])));
  // After a restart, the roster has only the nodes that have been heard since.
  const cards = [...known.map(({ card }) => card), ...members.map(({ presence }) => presence.card)];
  return [...new Map(cards.map((card) => [card.peer, card])).values()].filter(
    ({ peer, org, roles }) => org === self.org && roles.includes('general') && !forgotten.has(peer),
  );
}

export function checkModel({ self, model }: ConcernFacts): Concern[] {
  const { unpriced = [] } = model;
  if (!self.roles.includes('general')) return [...unpriced];
  const persistent = [
    ...unpriced,
    ...(model.retiring ?? []).map((each) => withSubject(each.name, toRetirementWarning(each))),
  ];
  if (model.problem === undefined) return persistent;
  const problem = `the last model call failed: ${model.problem.message}`;
  return [withSubject('call', warning('model', problem, model.problem.fix)), ...persistent];
}

function toRetirementWarning({ name, date, successor }: RetiringModel): Concern {
  const other = successor === undefined ? 'another model' : successor;
  return warning(
    'model',
    `the provider retires the model ${name} on ${date}`,
    `Use ${other} instead, in model.name or model.classes.`,
  );
}

export function checkEndpoints({ endpointOutages }: ConcernFacts): Concern[] {
  return [...(endpointOutages ?? [])].map(([name, { error }]) => ({
    ...withSubject(name, warning('endpoint', error.message, error.fix)),
    explains: [`unavailable-services/endpoint/${name}`],
  }));
}

/** A long call alone is no problem. A failed probe already names the service. */
export function checkSilentServices({ serviceBacklogs = [], endpointOutages }: ConcernFacts): Concern[] {
  return serviceBacklogs.flatMap(({ general, endpoint, silentMs }) => {
    if (silentMs < MINUTE_MS || endpointOutages?.has(endpoint)) return [];
    const problem = `the service ${endpoint} has not answered ${general} for over a minute, and further tasks are waiting`;
    const fix = `Check whether the service hangs, and restart it. If its work takes this long, raise \`concurrency\` of the endpoint ${endpoint}.`;
    return { ...withSubject(general, warning('endpoint', problem, fix)), explains: ['oldest-open-event'] };
  });
}

export function checkDisabledEffects({ unposted = [] }: ConcernFacts): Concern[] {
  return unposted.flatMap(({ forge, effects, problem, fix, isWanted }) => {
    // Chat channels remember the ids of posted problems, so the one for findings must stay without a suffix.
    const id = effects === FINDINGS ? undefined : effects.join('-');
    return isWanted ? { ...warning((forge === GITHUB_FORGE ? GITHUB : GITEA).source, problem, fix), id } : [];
  });
}

export function checkPublishing({ publishProblem }: ConcernFacts): Concern[] {
  if (publishProblem === undefined) return [];
  const { subject = '', text, fix } = publishProblem;
  const { source } = parseForgeHost(subject) === undefined ? GITHUB : GITEA;
  return [warning(source, text, fix)];
}

export function checkNotices({ notices = [] }: ConcernFacts): Concern[] {
  return notices.map(({ text, fix }) => warning('notices', text, fix));
}

export function checkPolicy({ refusedPolicy }: ConcernFacts): Concern[] {
  if (refusedPolicy === undefined) return [];
  const problem = `the new policy for other organisations is invalid, so the previous one still applies: ${refusedPolicy}`;
  return [
    warning('policy', problem, 'Correct the file, and check it with `mindmesh policy test`. No restart is needed.'),
  ];
}
