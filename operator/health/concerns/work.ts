import { plural } from '#lib/plural.ts';
import type { Concern } from '#protocols/api/operator.ts';
import { MeshError } from '#protocols/errors.ts';
import { computeDigest } from '#protocols/ids.ts';
import { borrowedName } from '#protocols/orgs/lent-work.ts';
import { type CircuitStatus, findAwaitedEndpoint } from '#protocols/presence.ts';
import { serviceName } from '#roles/policy/failure.ts';
import { formatNames } from '#roles/policy/format-names.ts';
import { findReplacedNodes } from '#roles/replica/queries/nodes/replaced-nodes.ts';
import { findLastFailure, getRetryTime } from '#roles/replica/tables/event-history.ts';
import { type ConcernFacts, error, STARTUP_GRACE_MS, warning } from './concern.ts';

/** An event that is still open after this time deserves attention. */
const OPEN_EVENT_WARNING_MS = 10 * 60_000;

export function checkMissingOrchestrator(facts: ConcernFacts): Concern[] {
  if (!lacksOrchestrator(facts)) return [];
  return [
    error(
      'work',
      `no orchestrator of ${facts.self.org} is live: events are stored, but not processed`,
      'Start an orchestrator, or fix the connection to it.',
    ),
  ];
}

export function lacksOrchestrator({ members, self, uptimeMs }: ConcernFacts): boolean {
  const isLive = members.some(
    ({ live, presence: { card, draining } }) =>
      live && !draining && card.org === self.org && card.roles.includes('orchestrator'),
  );
  return !isLive && !self.roles.includes('orchestrator') && uptimeMs >= STARTUP_GRACE_MS;
}

export function checkUnofferedGenerals(facts: ConcernFacts): Concern[] {
  const { self, members, routed, uptimeMs, known = [] } = facts;
  if (uptimeMs < STARTUP_GRACE_MS) return [];
  const offered = new Set(
    members
      .filter(({ live, presence }) => live && !presence.draining)
      .flatMap(({ presence }) => presence.card.generals.map(({ name }) => name)),
  );
  const missing = [...new Set(routed)].filter((general) => !offered.has(general));
  if (missing.length === 0) return [];
  const problem = `routes name generals that no live node runs: ${missing.join(', ')}`;
  const replaced = findReplacedNodes(known);
  const stopped = known
    .filter((node) => node.card.org === self.org && !node.isForgotten && !replaced.has(node))
    .flatMap(({ card }) => (card.generals.some(({ name }) => missing.includes(name)) ? card.name : []));
  const fix =
    stopped.length > 0
      ? `Start ${formatNames(stopped.sort())} again: in Kubernetes, scale up the workload.`
      : [...new Set(missing.map((general) => suggestOffer(general, facts)))].join(' ');
  return [warning('work', problem, fix)];
}

function suggestOffer(general: string, { defined }: ConcernFacts): string {
  const endpoint = defined?.get(general)?.manifest.endpoint;
  return endpoint === undefined
    ? 'Add them to `generals` of a node that runs generals, or remove them from the routes.'
    : new MeshError('endpoint-missing', { endpoint, general }).fix;
}

/** Returns the generals that this org has to offer itself, because no partner lends them for the same route. */
export function listLocallyRouted(
  routes: readonly {
    readonly generals: readonly string[];
    readonly orgs?: readonly string[];
    readonly variants?: readonly { readonly generals?: readonly string[] }[];
  }[],
  members: ConcernFacts['members'],
): string[] {
  const offered = new Set(members.flatMap(({ presence }) => presence.card.generals.map(({ name }) => name)));
  return routes.flatMap(({ generals, orgs = [], variants }) =>
    (variants?.flatMap((each) => each.generals ?? generals) ?? generals).filter(
      (general) => !orgs.some((org) => offered.has(borrowedName(general, org))),
    ),
  );
}

export function checkContestedBranches({ contested = [] }: ConcernFacts): Concern[] {
  return contested.map((branch) =>
    warning(
      'work',
      `two runs hold the lock on ${branch}`,
      'Git rejects the second push, and that run restarts. Run `mindmesh locks` to list both.',
    ),
  );
}

/** A general that is up needs a second. */
export const STRANDED_RUN_MS = 30_000;

export function checkStrandedRuns({ strandedRuns = [] }: ConcernFacts): Concern[] {
  return strandedRuns.map((run) =>
    warning(
      'runs',
      `run ${run} has no job and holds its branch, because its general has not requested the next attempt`,
      `\`mindmesh tasks\` names the node of its task. Start that node. To release the branch instead, run \`mindmesh runs cancel ${run}\`.`,
    ),
  );
}

export function checkUnsandboxedAgents({ bareAgents: isBare = false }: ConcernFacts): Concern[] {
  if (!isBare) return [];
  const problem =
    'bubblewrap is not installed, so coding agents are not sandboxed: they run only tasks submitted to this node with `mindmesh task`, with all permissions of this user';
  return [warning('runs', problem, 'Run `apt-get install bubblewrap` and restart the node, or set jobs.host.')];
}

/** A general whose circuit is open on one node, so that it accepts no work. */
interface PausedGeneral extends CircuitStatus {
  readonly general: string;
  readonly node: string;
  readonly endpoint?: string;
}

function listPausedGenerals({ members }: ConcernFacts): PausedGeneral[] {
  return members.flatMap(({ live, presence }) =>
    presence.load.flatMap(({ name, rest }) =>
      live && rest
        ? { ...rest, general: name, node: presence.card.name, endpoint: findAwaitedEndpoint(presence, name) }
        : [],
    ),
  );
}

/** Reports the start of the outage, the affected generals, the waiting tasks and the next retry. */
export function checkUnavailableServices(facts: ConcernFacts): Concern[] {
  // An exhausted quota of a partner has its own concern.
  const unavailable = listPausedGenerals(facts).filter(({ service }) => service !== undefined && service !== 'quota');
  return [...Map.groupBy(unavailable, ({ service, endpoint }) => `${service} ${endpoint}`).values()].map((paused) => {
    const { service = '', endpoint } = paused[0] ?? {};
    const name = serviceName(service, endpoint);
    const since = formatTime(Math.min(...paused.map((each) => each.since)));
    const problem = `${name} has been unavailable since ${since} for ${formatLocations(paused)}: ${describeWaiting(paused, facts)}`;
    const fix = 'Work resumes automatically. If this persists, check the service’s URL, its key and its rate limits.';
    return { ...warning(service, problem, fix), id: endpoint, explains: ['oldest-open-event'] };
  });
}

/** The fix names the key of the budget, so each spent budget is one concern. */
export function checkPostponedTasks({ waiting = [] }: ConcernFacts): Concern[] {
  const failures = waiting.flatMap((task) => (getRetryTime(task) === undefined ? [] : (findLastFailure(task) ?? [])));
  return [...Map.groupBy(failures, ({ fix = '' }) => fix)].map(([fix, tasks]) => {
    const { message, notBefore = 0 } = tasks[0] ?? {};
    const text = `${plural(tasks.length, 'task is', 'tasks are')} postponed until ${formatTime(notBefore)}: ${message}`;
    return { ...warning('work', text, fix), id: computeDigest([fix], 8), explains: ['oldest-open-event'] };
  });
}

function describeWaiting(paused: readonly PausedGeneral[], { waiting = [] }: ConcernFacts): string {
  const generals = new Set(paused.map(({ general }) => general));
  const count = waiting.filter(({ general }) => generals.has(general)).length;
  const next = formatTime(Math.min(...paused.map(({ retryAt }) => retryAt)));
  return `${plural(count, 'task')} waiting, next retry at ${next}`;
}

function formatLocations(paused: readonly PausedGeneral[]): string {
  return paused.map(({ general, node }) => `${general} on ${node}`).join(', ');
}

/** `2026-12-01 12:40:00 UTC` */
export function formatTime(wall: number): string {
  return `${new Date(wall).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

export function checkDeadLetters({ deadLetters: count = 0 }: ConcernFacts): Concern[] {
  if (count === 0) return [];
  const problem = `${plural(count, 'task is', 'tasks are')} in the dead-letter queue`;
  return [
    warning(
      'work',
      problem,
      'Run `mindmesh dlq ls` to list them by cause. Fix the cause, then run `mindmesh dlq retry --cause ID`.',
      { action: 'retry-dead-letters' },
    ),
  ];
}

export function checkLimitedAlerts({ limitedAlerts = [] }: Pick<ConcernFacts, 'limitedAlerts'>): Concern[] {
  const [latest] = limitedAlerts;
  if (latest === undefined) return [];
  const limited = plural(limitedAlerts.length, 'alert notification was', 'alert notifications were');
  return [
    warning(
      'alerts',
      `${limited} not investigated in the last hour, because the limit of ${latest.limit} per hour was reached`,
      `Run \`mindmesh replay ${latest.eventId}\` to investigate the latest; \`mindmesh events\` lists all as "not done". To allow more, raise alerts.investigationsPerHour on the orchestrators.`,
    ),
  ];
}

export function checkOldestOpenEvent({ oldestOpen }: ConcernFacts): Concern[] {
  if (oldestOpen === undefined || oldestOpen.ageMs < OPEN_EVENT_WARNING_MS) return [];
  const minutes = Math.round(oldestOpen.ageMs / 60_000);
  return [
    warning(
      'work',
      `event ${oldestOpen.eventId} has been open for ${minutes} min`,
      `Run \`mindmesh explain ${oldestOpen.eventId}\` to see why.`,
    ),
  ];
}
