import { plural } from '#lib/plural.ts';
import type { GeneralView, TaskView } from '../api/operator.ts';
import type { Equipment, Exclusion, Gap, Need, UsualWork } from '../work/capabilities.ts';

const UNKNOWN = 'unknown';
/** Longer lists of nodes or generals end with their number. */
const MAX_NAMES = 3;

const WORK_LABELS: Readonly<Record<UsualWork, string>> = {
  review: 'reviews',
  issue: 'issues',
  development: 'development tasks',
  investigation: 'investigations',
  answer: 'alerts',
  delegated: 'tasks for partners',
};

/** Each continues "is missing". */
export const NEED_LABELS: Readonly<Record<Need, string>> = {
  forge: 'a credential for the forge',
  model: 'a model',
  comments: 'write access to the forge (effects.comments)',
  checks: 'write access to checks (effects.checks)',
  sandbox: 'a sandbox',
  tools: 'cluster tools',
};

export const NEED_FIXES: Readonly<Record<Need, string>> = {
  forge: 'Set github.token or github.app, or gitea.url and gitea.token.',
  model: 'Set model.apiKey or model.baseUrl.',
  comments: 'Set effects.comments: on.',
  checks: 'Set effects.checks: on.',
  sandbox:
    'Set effects.pullRequests: on, and keep sandbox.enabled at auto. In Kubernetes, set sandbox.jobs.enabled; on a server, install bubblewrap. Proofs alone need only sandbox.enabled: always.',
  tools: 'Set tools.kubernetes.enabled, tools.prometheus.url or tools.mcp.',
};

export const CAPABILITY_NAMES = ['model', 'forges', 'sandbox', 'tools'] as const;

/** @param isDetailed name the models */
export function formatEquipment(
  { hasModel, models, forgeAccess, hasSandbox, hasProofSandbox, tools }: Equipment,
  isDetailed = false,
): Record<(typeof CAPABILITY_NAMES)[number], string> {
  return {
    model: isDetailed && models?.length ? formatItems(models) : formatFlag(hasModel),
    forges: formatItems(forgeAccess?.map(({ forge, access }) => `${forge}:${access}`)),
    sandbox: hasProofSandbox ? 'proofs' : formatFlag(hasSandbox),
    tools: formatItems(tools),
  };
}

function formatFlag(isPresent: boolean | undefined): string {
  if (isPresent === undefined) return UNKNOWN;
  return isPresent ? 'yes' : 'no';
}

function formatItems(items: readonly string[] | undefined): string {
  return items === undefined ? UNKNOWN : items.join(',') || 'none';
}

export function formatWork(work: readonly UsualWork[], conjunction: 'and' | 'or'): string {
  const labels = Object.entries(WORK_LABELS).flatMap(([kind, label]) =>
    work.some((each) => each === kind) ? label : [],
  );
  return formatList(labels, conjunction);
}

export function formatNeeds(needs: readonly Need[]): string {
  return formatList(
    needs.map((need) => NEED_LABELS[need]),
    'and',
  );
}

/** Says what a node is missing, and what follows from that. */
export function describeGap({ need, work }: Gap): string {
  const pronoun = need === 'tools' ? 'them' : need === 'comments' ? 'it' : 'one';
  return `missing ${NEED_LABELS[need]}: this node gets no ${formatWork(work, 'or')} while another node has ${pronoun}`;
}

/** Work that a node does not get. `reason` continues "it is". */
interface Refusal {
  readonly node: string;
  readonly work: string;
  readonly reason: string;
}

interface ExcludedNode {
  readonly name: string;
  readonly exclusions?: readonly Exclusion[];
}

/** Returns a sentence for each reason why some of the nodes do not get some work. */
export function describeExclusions(nodes: readonly ExcludedNode[]): string[] {
  return describeRefusals(nodes.flatMap(listRefusals));
}

function listRefusals({ name, exclusions = [] }: ExcludedNode): Refusal[] {
  const groups = groupBy(exclusions, ({ missing, forge, generals }) => [missing, forge, generals]);
  return groups.map((group) => {
    const [{ missing, forge, generals }] = group;
    const kinds = formatWork(
      group.map(({ work }) => work),
      'or',
    );
    const scope = `${generals ? ` for ${abbreviate(generals, 'or')}` : ''}${forge ? ` on ${forge}` : ''}`;
    return { node: name, work: kinds + scope, reason: `missing ${missing}` };
  });
}

/** Like `describeExclusions`, and also for nodes that are offline or full, or whose general is disabled. */
export function describeIdleReplicas(generals: readonly GeneralView[]): string[] {
  const replicas = generals.flatMap(({ name, replicas }) => replicas.map((each) => ({ ...each, general: name })));
  const refusals = groupBy(replicas, ({ peer }) => peer).flatMap((offers) => {
    const [{ node, live }] = offers;
    const unavailable = groupBy(offers, ({ unavailable }) => unavailable).flatMap((group) => {
      const [{ unavailable: reason }] = group;
      const names = group.map(({ general }) => general);
      const work = group.length === offers.length ? 'tasks' : `tasks for ${abbreviate(names, 'or')}`;
      return reason === undefined ? [] : [{ node, work, reason }];
    });
    const exclusions = live ? offers.flatMap((each) => each.exclusions ?? []) : [];
    return [...unavailable, ...listRefusals({ name: node, exclusions })];
  });
  return describeRefusals(refusals);
}

function describeRefusals(refusals: readonly Refusal[]): string[] {
  return groupBy(refusals, ({ work, reason }) => [work, reason]).map((group) => {
    const [{ work, reason }] = group;
    const [verb, pronoun] = group.length === 1 ? ['gets', 'it is'] : ['get', 'they are'];
    const nodes = group.map(({ node }) => node);
    return `${abbreviate(nodes, 'and')} ${verb} no ${work}, because ${pronoun} ${reason}.`;
  });
}

/** Returns the number of a general's nodes that are up and equipped for its work. */
export function countUsableReplicas({ replicas }: GeneralView): number {
  return replicas.filter(({ live, isUnfit }) => live && !isUnfit).length;
}

/** Names the generals that are not inactive, although no cluster has a usable node for them. */
export function describeUnservedGenerals(generals: readonly GeneralView[]): string[] {
  const names = groupBy(generals, ({ name }) => name)
    .filter((rows) => rows.some(({ status }) => status !== 'inactive'))
    .filter((rows) => rows.every((row) => countUsableReplicas(row) === 0))
    .map(([{ name }]) => name);
  return names.length === 0 ? [] : [`No node can take tasks for ${abbreviate(names, 'or')} now, so they wait.`];
}

/** Continues "waiting for". */
export function describeAwaited({ service, endpoint }: NonNullable<TaskView['waitsFor']>): string {
  return endpoint === undefined ? (service ?? 'its general to recover') : `the service ${endpoint}`;
}

/** Returns a line for each reason why nodes with generals were no candidates for a task. */
export function describeOtherNodes({ otherNodes = [] }: TaskView, nameOf: (peer: string) => string): string[] {
  return groupBy(otherNodes, ({ reason }) => reason).map((group) => {
    const names = group.map(({ peer }) => nameOf(peer));
    return `not considered: ${abbreviate(names, 'and')} (${group[0].reason})`;
  });
}

function groupBy<T>(items: readonly T[], keyOf: (item: T) => unknown): [T, ...T[]][] {
  const groups = Map.groupBy(items, (item) => JSON.stringify([keyOf(item)]));
  return [...groups.values()] as [T, ...T[]][];
}

function abbreviate(names: readonly string[], conjunction: 'and' | 'or'): string {
  const others = names.length - MAX_NAMES;
  return formatList(others > 1 ? [...names.slice(0, MAX_NAMES), plural(others, 'other')] : names, conjunction);
}

function formatList(items: readonly string[], conjunction: 'and' | 'or'): string {
  return items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} ${conjunction} ${items.at(-1)}`;
}
