import { omitUndefined } from '#lib/omit-undefined.ts';
import {
  ACTIVITY_TOOL_NAMES,
  isNodeTool,
  isSubjectTool,
  type Manifest,
  type OutputKind,
  TOOL_NAMES,
  type ToolName,
} from '../manifest.ts';
import { isProposalOutput } from '../work/proposal.ts';
import type { FileRule, RouteMatch } from '../work/route.ts';
import { ALERT_TYPES, type EventName, eventHas, getGroupMatch, isGroup } from './events.ts';
import type { FrontMatter } from './general-schema.ts';

export const ANY_CLUSTER = 'any';
export const EACH_CLUSTER = 'each-cluster';

/** Those of the built-in reviewers, so that all reviewers share a cached prompt prefix. */
const REVIEW_TOOLS: readonly ToolName[] = [
  'read_diff',
  'read_file',
  'list_paths',
  'read_comments',
  'read_checks',
  'search_code',
  'grep',
  'line_history',
];
/** MCP servers can write, so a general must ask for them. The others imply `kube_leads`. */
const CLUSTER_TOOLS = TOOL_NAMES.filter((tool) => isNodeTool(tool) && tool !== 'mcp' && tool !== 'kube_leads');

/** That of the general-purpose general. */
export const DEFAULT_DEFINED_BUDGET = { turns: 8, tokens: 300_000, seconds: 1_800 } as const;

const SCHEDULE_PROMPT = 'This is your scheduled run. Carry out your instructions, and report the result.';

/** Returns the events of a general; none if it has a schedule, or is only started by hand. */
export function listEvents({ events, paths, labels, branches, schedule }: FrontMatter['when']): readonly EventName[] {
  if (events !== undefined || schedule !== undefined) return [...new Set(events)].filter((event) => event !== 'manual');
  if (paths !== undefined || branches !== undefined) return ['pull_request'];
  return labels === undefined ? [] : ['pull_request', 'issue'];
}

export function isManual({ events }: FrontMatter['when']): boolean {
  return events?.includes('manual') === true;
}

/** Whether each start of the general is one task for each repository, without an event of the forge. */
export function isCampaign(when: FrontMatter['when']): boolean {
  return isManual(when) || (when.schedule !== undefined && when.repositories !== undefined);
}

/** Whether the tasks for an event are about a cluster, not about a repository. */
export function isAboutCluster(event: EventName): boolean {
  return event === 'alert' || event === 'question';
}

/** Returns what a `manifest.json` of the general would contain. */
export function buildManifest(name: string, settings: FrontMatter): Partial<Record<keyof Manifest, unknown>> {
  const {
    when,
    where: _where,
    incidents: _incidents,
    description: _description,
    title = deriveTitle(name),
    budget = {},
    ...same
  } = settings;
  const events = listEvents(when);
  const perBatch = events.some((event) => eventHas(event, 'paths'));
  return omitUndefined({
    ...same,
    name,
    title,
    specialisations: same.specialisations ?? [name.replace(/-general$/, '')],
    looksAt: same.looksAt ?? [title],
    appliesTo: when.paths && { paths: when.paths },
    tools: same.tools ?? chooseTools(settings),
    output: same.output ?? chooseOutput(events),
    budget: { ...DEFAULT_DEFINED_BUDGET, perBatch, ...omitUndefined(budget) },
  });
}

/** `billing-rules-general` → `Billing rules` */
export function deriveTitle(name: string): string {
  const words = name.replace(/-general$/, '').replaceAll('-', ' ');
  return words.charAt(0).toUpperCase() + words.slice(1);
}

function chooseTools({ when, output, endpoint }: FrontMatter): ToolName[] {
  // A service calls no tool, but gets the diff like a general that may read it.
  if (endpoint !== undefined) return ['read_diff'];
  if (isCampaign(when)) return [...REVIEW_TOOLS.filter((tool) => !isSubjectTool(tool)), ...ACTIVITY_TOOL_NAMES];
  if (isProposalOutput(output) || when.command !== undefined)
    return [...REVIEW_TOOLS, 'read_issue', ...ACTIVITY_TOOL_NAMES];
  const events = listEvents(when);
  const getTools = (event: EventName): readonly ToolName[] => {
    if (isAboutCluster(event)) return CLUSTER_TOOLS;
    return event === 'pull_request' ? REVIEW_TOOLS : [...REVIEW_TOOLS, 'read_issue'];
  };
  return [...new Set(events.length === 0 ? CLUSTER_TOOLS : events.flatMap(getTools))];
}

export function chooseOutput(events: readonly EventName[]): OutputKind {
  if (events.includes('pull_request')) return 'review';
  return events.every((event) => event === 'alert') ? 'chat' : 'comment';
}

/** Whether a Markdown general's comment comes with labels. One that has the tool `label` sets them only by calling it. */
export function hasReplyLabels({
  output,
  labels = [],
  tools = [],
}: Partial<Pick<Manifest, 'output' | 'labels' | 'tools'>>): boolean {
  return output === 'comment' && labels.length > 0 && !tools.includes('label');
}

/** Undefined unless `where` names clusters. */
export function listClusters({ where = [ANY_CLUSTER] }: FrontMatter): string[] | undefined {
  return where.includes(ANY_CLUSTER) || where.includes(EACH_CLUSTER) ? undefined : where;
}

/** Returns the routes that `when` and `where` stand for. A question names its general, so it needs none. */
export function buildRoutes(name: string, settings: FrontMatter): FileRule[] {
  const { when, where = [ANY_CLUSTER], incidents } = settings;
  const clusters = listClusters(settings);
  const isProposing = isProposalOutput(settings.output);
  // Clusters give different answers only about themselves, so one of a list is enough for a repository.
  const place = (isEachNeeded: boolean): FileRule => ({
    generals: [name],
    strategy: where.includes(EACH_CLUSTER) || (clusters && isEachNeeded) ? 'broadcast' : 'load_balanced',
    ...((isProposing || isCampaign(when)) && { priority: 'low' }),
  });
  if (when.schedule !== undefined) {
    const { schedule: cron, timeZone = 'UTC', repositories } = when;
    return [
      {
        ...place(repositories === undefined),
        schedule: omitUndefined({ cron, timeZone, ask: SCHEDULE_PROMPT, clusters, repositories }),
      },
    ];
  }
  const labels = when.events?.includes('alert') ? { alertLabels: when.labels } : { label: when.labels };
  const conditions = omitUndefined({ repository: when.repositories, ...labels, branch: when.branches });
  const hasAlertKind = listEvents(when).some((event) => eventHas(event, 'clusterTools'));
  const toRoute = (match: RouteMatch, event?: EventName): FileRule => ({
    ...place(event === 'alert'),
    match: { ...match, ...conditions, ...(when.command && { command: when.command }) },
    ...(clusters && { clusters }),
    ...(incidents && match.kind?.includes('needs_attention') && { incidents }),
    ...(event === 'pull_request' && { everyHead: true, priority: isProposing ? 'low' : 'high' }),
    // Alerts share their kinds with events of a forge, but have no repository for an issue.
    ...(isProposing && hasAlertKind && { except: [{ type: ALERT_TYPES }] }),
  });
  const events = listEvents(when).filter((event) => event !== 'question');
  const hasLabels = when.labels !== undefined;
  const kinds = events.filter((event) => !isGroup(event));
  // Unless the file says who may trigger the general, an external contributor cannot run up its cost with comments.
  const guarded = settings.trust === undefined ? kinds.filter((kind) => eventHas(kind, 'freeRepeats')) : [];
  const open = kinds.filter((kind) => !guarded.includes(kind));
  return [
    ...events.filter(isGroup).map((group) => toRoute(getGroupMatch(group, { hasLabels }), group)),
    ...(open.length > 0 ? [toRoute({ kind: open })] : []),
    ...(guarded.length > 0 ? [toRoute({ kind: guarded, trust: ['owner', 'member', 'collaborator'] })] : []),
  ];
}
