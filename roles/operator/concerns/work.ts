import type { Concern } from '../../../protocols/api/operator.ts';
import { borrowedName } from '../../../protocols/lent-work.ts';
import type { GeneralRest } from '../../../protocols/presence.ts';
import { serviceName } from '../../policy/failure.ts';
import { type ConcernFacts, error, SETTLING_MS, warning } from './concern.ts';

/** An event that is still open after this time deserves attention. */
const OPEN_LONG_MS = 10 * 60_000;

export function missingOrchestrator(facts: ConcernFacts): Concern[] {
  if (!lacksOrchestrator(facts)) return [];
  return [
    error(
      'work',
      `no orchestrator of ${facts.self.org} is live: events are stored, but not processed`,
      'Start one, or fix the connection to it.',
    ),
  ];
}

export function lacksOrchestrator({ members, self, uptimeMs }: ConcernFacts): boolean {
  const lives = members.some(
    ({ live, presence: { card } }) => live && card.org === self.org && card.roles.includes('orchestrator'),
  );
  return !lives && !self.roles.includes('orchestrator') && uptimeMs >= SETTLING_MS;
}

export function unofferedGenerals({ members, routed, uptimeMs }: ConcernFacts): Concern[] {
  if (uptimeMs < SETTLING_MS) return [];
  const offered = new Set(
    members.filter(({ live }) => live).flatMap(({ presence }) => presence.card.generals.map(({ name }) => name)),
  );
  const missing = [...new Set(routed)].filter((general) => !offered.has(general));
  if (missing.length === 0) return [];
  const problem = `routes name generals that no live node offers: ${missing.join(', ')}`;
  return [
    warning('work', problem, 'Add them to `generals` of a node with the role general, or remove them from the routes.'),
  ];
}

/** Returns the generals that this org has to offer itself, because no other one lends them for the same route. */
export function routedHere(
  routes: readonly { readonly generals: readonly string[]; readonly orgs?: readonly string[] }[],
  members: ConcernFacts['members'],
): string[] {
  const offered = new Set(members.flatMap(({ presence }) => presence.card.generals.map(({ name }) => name)));
  return routes.flatMap(({ generals, orgs = [] }) =>
    generals.filter((general) => !orgs.some((org) => offered.has(borrowedName(general, org)))),
  );
}

export function contestedBranches({ contested = [] }: ConcernFacts): Concern[] {
  return contested.map((branch) =>
    warning(
      'work',
      `two runs hold the lock on ${branch}`,
      'Git rejects the second push, and that run restarts. `mindmesh locks` lists both.',
    ),
  );
}

export function bareAgents({ bareAgents = false }: ConcernFacts): Concern[] {
  if (!bareAgents) return [];
  const problem =
    'bubblewrap is missing: coding agents run only tasks given to this node with `mindmesh task`, and can read and change whatever this user can';
  return [warning('runs', problem, 'Run `apt-get install bubblewrap` and restart the node, or set jobs.host.')];
}

/** A general that currently accepts no work, on one node. */
interface Resting extends GeneralRest {
  readonly general: string;
  readonly node: string;
}

function restingIn({ members }: ConcernFacts): Resting[] {
  return members.flatMap(({ live, presence: { card, load } }) =>
    live ? load.flatMap(({ name, rest }) => (rest ? [{ ...rest, general: name, node: card.name }] : [])) : [],
  );
}

/**
 * Reports since when, for whom, how many tasks wait and until when. Nothing is lost, and nobody has to act if the
 * outage is not theirs.
 */
export function awayServices(facts: ConcernFacts): Concern[] {
  const away = restingIn(facts).filter(({ service }) => service !== undefined);
  return [...Map.groupBy(away, ({ service = '' }) => service)].map(([service, resting]) => {
    const name = serviceName(service);
    const since = timeOf(Math.min(...resting.map((each) => each.since)));
    const problem = `${name} has been unavailable since ${since} for ${placesOf(resting)}: ${waitingFor(resting, facts)}`;
    return warning(
      service,
      problem,
      'Work resumes automatically. If this persists, check the address, the key and its rate limits.',
    );
  });
}

export function failingGenerals(facts: ConcernFacts): Concern[] {
  const failing = restingIn(facts).filter(({ service }) => service === undefined);
  return [...Map.groupBy(failing, ({ general }) => general)].map(([general, resting]) => {
    const since = timeOf(Math.min(...resting.map((each) => each.since)));
    const nodes = resting.map(({ node }) => node).join(', ');
    const problem = `${general} has failed several times in a row on ${nodes} since ${since}: ${waitingFor(resting, facts)}`;
    return warning(
      'work',
      problem,
      'One task per minute is retried until one succeeds. `mindmesh tasks` shows the errors.',
    );
  });
}

function waitingFor(resting: readonly Resting[], { waiting }: ConcernFacts): string {
  const generals = new Set(resting.map(({ general }) => general));
  const count = [...generals].reduce((sum, general) => sum + (waiting?.get(general) ?? 0), 0);
  const next = timeOf(Math.min(...resting.map(({ retryAt }) => retryAt)));
  return `${count} ${count === 1 ? 'task' : 'tasks'} waiting, next retry at ${next}`;
}

function placesOf(resting: readonly Resting[]): string {
  return resting.map(({ general, node }) => `${general} on ${node}`).join(', ');
}

/** `2026-12-01 12:40:00 UTC` */
function timeOf(wall: number): string {
  return `${new Date(wall).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

export function deadLetters({ deadLetters: count = 0 }: ConcernFacts): Concern[] {
  if (count === 0) return [];
  const problem = `${count} ${count === 1 ? 'task is' : 'tasks are'} in the dead-letter queue`;
  return [
    warning(
      'work',
      problem,
      '`mindmesh dlq ls` lists them by cause. Fix the cause, then run `mindmesh dlq retry --cause ID`.',
    ),
  ];
}

export function longWaiting({ oldestOpen }: ConcernFacts): Concern[] {
  if (oldestOpen === undefined || oldestOpen.ageMs < OPEN_LONG_MS) return [];
  const minutes = Math.round(oldestOpen.ageMs / 60_000);
  return [
    warning(
      'work',
      `${oldestOpen.eventId} has been open for ${minutes} min`,
      `\`mindmesh explain ${oldestOpen.eventId}\` shows why.`,
    ),
  ];
}
