import type { Concern } from '#protocols/api/operator.ts';
import { computeDigest } from '#protocols/ids.ts';
import { formatNames } from '#roles/policy/format-names.ts';
import { type ConcernFacts, error, STARTUP_GRACE_MS, warning, withSubject } from './concern.ts';
import { usesOnlyGitea } from './keys.ts';
import { lacksOrchestrator } from './work.ts';

export function checkIngest({ self, webhookSecrets, closed, draining }: ConcernFacts): Concern[] {
  if (!self.roles.includes('aggregator')) return [];
  return [
    ...(webhookSecrets > 0 || self.polls !== undefined
      ? []
      : [
          error(
            'ingest',
            'no webhook secret is configured, so all webhooks are rejected',
            'Set ingest.github.secrets (GITHUB_WEBHOOK_SECRET_FILE), or the secrets of another source. See docs/sources.md.',
          ),
        ]),
    ...(closed === undefined || draining
      ? []
      : [
          error(
            'ingest',
            `webhooks are rejected: ${closed}`,
            'Fix the cause, then redeliver the failed webhooks on GitHub. Until then, senders get HTTP 503.',
          ),
        ]),
  ];
}

export function checkRefusedDeliveries({ refusedHooks = [] }: ConcernFacts): Concern[] {
  return refusedHooks.map(({ hook, count, problem, fix }) => {
    const which = count === 1 ? 'the last delivery' : `the last ${count} deliveries`;
    const refused = `${which} of the webhook ${hook} ${count === 1 ? 'was' : 'were'} rejected: ${problem}`;
    return withSubject(hook, error('ingest', refused, `${fix} Then redeliver from the sender.`));
  });
}

export function checkMissingSweep({ self, members, lacksSweep, uptimeMs }: ConcernFacts): Concern[] {
  const others = members.filter(({ peer, live, presence }) => live && peer !== self.peer && !presence.draining);
  const isSwept = others.some(({ presence: { card } }) => card.org === self.org && card.sweeps !== undefined);
  const isStarting = others.length === 0 && uptimeMs < STARTUP_GRACE_MS;
  if (!lacksSweep || isSwept || isStarting || usesOnlyGitea({ self, members })) return [];
  const problem =
    'the check for missed webhooks is disabled: GitHub deliveries are lost while no aggregator is reachable';
  const fix =
    'Set github.app on the aggregators, or list the webhooks in ingest.github.sweep.hooks (see docs/forges.md). To silence this warning, set that key to [].';
  return [warning('ingest', problem, fix)];
}

/** An org that only lends generals never had an aggregator, and needs none. */
export function checkMissingAggregator({ self, members }: ConcernFacts): Concern[] {
  const known = members.filter(({ presence: { card } }) => card.org === self.org && card.roles.includes('aggregator'));
  const isLive = known.some(({ live, presence }) => live && !presence.draining);
  if (known.length === 0 || isLive || self.roles.includes('aggregator')) return [];
  const problem = `no aggregator of ${self.org} is live: webhooks cannot be received`;
  return [error('ingest', problem, 'Start an aggregator, or fix the connection to it.')];
}

export function checkSweeps({ sweeps = [] }: ConcernFacts): Concern[] {
  return sweeps.map(({ hook, problem, fix }) =>
    warning('ingest', `cannot check for missed deliveries of the webhook ${hook}: ${problem}`, fix),
  );
}

/** Repositories with the same fix are one concern, because a forge outage affects them all. */
export function checkPolls({ polls = [] }: ConcernFacts): Concern[] {
  return [...Map.groupBy(polls, ({ fix }) => fix)].map(([fix, failed]) => {
    const names = formatNames(failed.map(({ repository }) => repository));
    return withSubject(computeDigest([fix], 8), error('ingest', `cannot poll ${names}: ${failed[0]?.problem}`, fix));
  });
}

export function checkLatePolls({ latePolls = [] }: ConcernFacts): Concern[] {
  if (latePolls.length === 0) return [];
  const problem = `the polling of ${formatNames(latePolls)} is late, so reviews and commands there are delayed`;
  const fix =
    'Check how fast the forge responds. If it is healthy, use webhooks, or split ingest.poll.repositories among several aggregators.';
  return [warning('ingest', problem, fix)];
}

export function checkPollGaps({ pollGaps = [] }: ConcernFacts): Concern[] {
  if (pollGaps.length === 0) return [];
  const problem = `the polling of ${formatNames(pollGaps)} skipped updates that were older than node.retention or too many, so they created no events`;
  const fix = 'Repeat the commands and approvals that got no response. This warning ends after a day.';
  return [warning('ingest', problem, fix)];
}

export function checkMissingCopies({ self, members, copiesWanted, uptimeMs }: ConcernFacts): Concern[] {
  if (uptimeMs < STARTUP_GRACE_MS) return [];
  const others = members.filter(({ peer, presence: { card } }) => peer !== self.peer && card.org === self.org);
  if (!copiesWanted || others.some(({ connected }) => connected)) return [];
  const problem = `ingest.ack is set to "peer", but no other node of ${self.org} is connected: events are stored, but senders get HTTP 503`;
  return [error('ingest', problem, 'Start another node, fix the connection to it, or set ingest.ack to "auto".')];
}

export function checkLateCopies({ areCopiesLate, known = [], self }: ConcernFacts): Concern[] {
  const peers = known.filter(({ card }) => card.org === self.org && card.peer !== self.peer);
  // A node whose peers are all forgotten is a single node, which expects no copy.
  if (!areCopiesLate || (peers.length > 0 && peers.every(({ isForgotten }) => isForgotten))) return [];
  const problem = 'copies are late: accepted events are only on this disk, because no other node has stored them yet';
  const fix = 'Run `mindmesh peers`, and check the load, the disks and the connections of the other nodes.';
  return [warning('ingest', problem, fix)];
}

/** Warns only without an orchestrator: deployments set `forwardTo` in a working mesh, where it is harmless. */
export function checkUselessForward(facts: ConcernFacts): Concern[] {
  if (!facts.forwards || !facts.self.roles.includes('aggregator') || !lacksOrchestrator(facts)) return [];
  return [
    warning(
      'ingest',
      'ingest.forwardTo (MINDOS_URL) has no effect: events are not forwarded over HTTP',
      'Add the orchestrator to mesh.peers, with its address and peer id, and add this node to the orchestrator’s mesh.peers.',
    ),
  ];
}
