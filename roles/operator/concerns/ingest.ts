import type { Concern } from '../../../protocols/api/operator.ts';
import { type ConcernFacts, error, STARTUP_GRACE_MS, warning } from './concern.ts';
import { lacksOrchestrator } from './work.ts';

const MAX_NAMED_REPOSITORIES = 5;

export function checkIngest({ self, webhookSecrets, closed, draining }: ConcernFacts): Concern[] {
  if (!self.roles.includes('aggregator')) return [];
  return [
    ...(webhookSecrets > 0 || self.polls !== undefined
      ? []
      : [
          error(
            'ingest',
            'no webhook secret is configured, so no webhook is accepted',
            'Set ingest.github.secrets (GITHUB_WEBHOOK_SECRET_FILE), or the secrets of another source: docs/sources.md.',
          ),
        ]),
    ...(closed === undefined || draining
      ? []
      : [
          error(
            'ingest',
            `webhooks are refused: ${closed}`,
            'Senders get 503. Once this is fixed, ask GitHub to redeliver.',
          ),
        ]),
  ];
}

export function checkRefusedDeliveries({ refusedHooks = [] }: ConcernFacts): Concern[] {
  return refusedHooks.map(({ hook, count, problem, fix }) => {
    const which = count === 1 ? 'the last delivery' : `the last ${count} deliveries`;
    const refused = `${which} of the webhook ${hook} ${count === 1 ? 'was' : 'were'} refused: ${problem}`;
    return error('ingest', refused, `${fix} Then redeliver from the sender.`);
  });
}

export function checkMissingSweep({ self, members, lacksSweep, uptimeMs }: ConcernFacts): Concern[] {
  const others = members.filter(({ peer, live, presence }) => live && peer !== self.peer && !presence.draining);
  const isSwept = others.some(({ presence: { card } }) => card.org === self.org && card.sweeps !== undefined);
  if (!lacksSweep || isSwept || (others.length === 0 && uptimeMs < STARTUP_GRACE_MS)) return [];
  const problem = 'the sweep for missed webhooks is off: GitHub deliveries are lost while no aggregator is reachable';
  const fix =
    'Set github.app on the aggregators, or list the webhooks in ingest.github.sweep.hooks: docs/github.md. To silence this warning, set that key to [].';
  return [warning('ingest', problem, fix)];
}

/** An org that only lends generals never had an aggregator, and needs none. */
export function checkMissingAggregator({ self, members }: ConcernFacts): Concern[] {
  const known = members.filter(({ presence: { card } }) => card.org === self.org && card.roles.includes('aggregator'));
  const isLive = known.some(({ live, presence }) => live && !presence.draining);
  if (known.length === 0 || isLive || self.roles.includes('aggregator')) return [];
  const problem = `no aggregator of ${self.org} is live: webhooks cannot be received`;
  return [error('ingest', problem, 'Start one, or fix the connection to it.')];
}

export function checkSweeps({ sweeps = [] }: ConcernFacts): Concern[] {
  return sweeps.map(({ hook, problem, fix }) =>
    warning('ingest', `cannot check for missed deliveries of the webhook ${hook}: ${problem}`, fix),
  );
}

/** Repositories with the same fix are one concern: a forge that is down fails them all. */
export function checkPolls({ polls = [] }: ConcernFacts): Concern[] {
  return [...Map.groupBy(polls, ({ fix }) => fix)].map(([fix, failed]) => {
    const names = failed.slice(0, MAX_NAMED_REPOSITORIES).map(({ repository }) => repository);
    const more = failed.length > names.length ? ` and ${failed.length - names.length} more` : '';
    return error('ingest', `cannot poll ${names.join(', ')}${more}: ${failed[0]?.problem}`, fix);
  });
}

export function checkMissingCopies({ self, members, copiesWanted, uptimeMs }: ConcernFacts): Concern[] {
  if (uptimeMs < STARTUP_GRACE_MS) return [];
  const others = members.filter(({ peer, presence: { card } }) => peer !== self.peer && card.org === self.org);
  if (!copiesWanted || others.some(({ connected }) => connected)) return [];
  const problem = `ingest.ack is peer, but no other node of ${self.org} is connected: events are stored, but senders get 503`;
  return [error('ingest', problem, 'Start another node, fix the connection to it, or set ingest.ack to disk.')];
}

/** Deployments set `forwardTo` beside a working mesh, where it misleads nobody: warns only without an orchestrator. */
export function checkUselessForward(facts: ConcernFacts): Concern[] {
  if (!facts.forwards || !facts.self.roles.includes('aggregator') || !lacksOrchestrator(facts)) return [];
  return [
    warning(
      'ingest',
      'ingest.forwardTo (MINDOS_URL) has no effect: events are not forwarded over HTTP',
      'Add the orchestrator to mesh.peers, with its address and peer id, and add this node there.',
    ),
  ];
}
