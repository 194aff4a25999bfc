import type { Concern } from '#protocols/api/operator.ts';
import { ROLES } from '#protocols/names.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { OLDEST_PEER_VERSION } from '#protocols/presence.ts';
import { type ConcernFacts, error, STARTUP_GRACE_MS, warning, withTagAdvice } from './concern.ts';

/**
 * Clock offset from peers. From the first threshold on, credentials and timestamps are affected; beyond the second,
 * nodes cannot work together.
 */
const DRIFT_WARNING_MS = 30_000;
const DRIFT_ERROR_MS = 5 * 60_000;

export function checkShutdown({ draining, damage }: ConcernFacts): Concern[] {
  if (!draining || damage !== undefined) return [];
  const problem = 'this node is shutting down: it accepts no new work';
  return [warning('node', problem, 'Wait until the node has stopped, then start it again if needed.')];
}

export function checkIsolation(facts: ConcernFacts): Concern[] {
  const { self, listed, joined, joinProblems = [], members, uptimeMs } = facts;
  // The first node of a mesh lists no peers: the others join it.
  if (members.some(({ peer, live }) => live && peer !== self.peer)) return [];
  if (joined.length > 0) {
    if (uptimeMs < STARTUP_GRACE_MS) return [];
    const tried = joinProblems.map(({ where, problem }) => `${where}: ${problem}`).join('; ');
    const fix = 'Check that the name resolves to running nodes, and that all nodes have the same mesh.secret.';
    return [
      warning('mesh', `no peer was found at ${joined.join(', ')}${tried && ` (${tried})`}`, withTagAdvice(fix, facts)),
    ];
  }
  if (listed.length > 0 || facts.onlyLends) return [];
  const missing = ROLES.filter((role) => !self.roles.includes(role));
  if (missing.length === 0) return [];
  const problem = `this node has no peers, and does not have the ${missing.length === 1 ? 'role' : 'roles'} ${missing.join(' and ')}`;
  const fix = members.some(({ peer }) => peer !== self.peer)
    ? 'Start the other nodes, or check their network. `mindmesh peers` lists them.'
    : 'List the other nodes in mesh.peers of each node, with address and peer id, or set mesh.join and mesh.secret.';
  return [error('mesh', problem, fix)];
}

type RejectionFacts = Pick<ConcernFacts, 'self' | 'members' | 'rejections' | 'refusal' | 'uptimeMs'>;

/** A peer that rejects this node looks absent, but starting it would not help. */
export function checkRejections({ self, members, rejections = [], refusal, uptimeMs }: RejectionFacts): Concern[] {
  // A refused credential also ends connections, and has its own concern.
  if (uptimeMs < STARTUP_GRACE_MS || refusal !== undefined) return [];
  const isAlone = !members.some(({ peer, live }) => live && peer !== self.peer);
  const level = isAlone ? error : warning;
  return rejections.map(({ peer, stage }) => {
    const name = members.find((member) => member.peer === peer)?.presence.card.name ?? peer;
    return stage === 'handshake'
      ? level(
          'mesh',
          `the handshake with node ${name} fails: mesh.secret or mesh.network differs`,
          'Set the same mesh.secret and mesh.network on both nodes, and restart them. A node that joined with an invite gets both from a new invite.',
        )
      : level(
          'mesh',
          `node ${name} is running, but refuses this node`,
          `Add ${self.peer} to mesh.peers on that node, and restart it. If it is listed, that node’s log has the reason.`,
        );
  });
}

export function checkTooOldNodes({ self, tooOld = [] }: ConcernFacts): Concern[] {
  return tooOld.map(({ name, version }) => ({
    ...error(
      'mesh',
      `node ${name} is refused: it runs version ${version}, and ${self.version} works only with ${OLDEST_PEER_VERSION} or later`,
      `Upgrade ${name} to ${OLDEST_PEER_VERSION} or ${self.version}, or stop it. It keeps its data, and rejoins by itself. CHANGELOG.md has the steps.`,
    ),
    id: name,
    explains: ['isolation', 'rejections'],
  }));
}

export function checkRefusedInvitees({ refusedInvitees = [] }: ConcernFacts): Concern[] {
  return refusedInvitees.map((peer) =>
    warning(
      'mesh',
      `node ${peer} has joined with an invite, but is refused: the mesh has no secret, and this node does not list it`,
      `Add ${peer} to mesh.peers on every node, and restart them. If it should not be a member, run \`mindmesh org revoke ${peer}\`.`,
    ),
  );
}

/** Known peers stay connected, so nothing else would reveal an expired API key. */
export function checkOverlay({ overlayProblems = [], uptimeMs }: ConcernFacts): Concern[] {
  if (uptimeMs < STARTUP_GRACE_MS) return [];
  const fix = 'Check the overlay section of the configuration, and `tailscale status`.';
  return overlayProblems.map(({ where, problem }) =>
    warning('mesh', `cannot discover new machines on the tailnet (${where}: ${problem})`, fix),
  );
}

/** Skips peers that are down. A connection problem shows as a peer that is unreachable but still gossips. */
export function checkUndeliveredWork({ unreached = [], members }: ConcernFacts): Concern[] {
  return unreached.flatMap(({ peer, since, problem }) => {
    const member = members.find((each) => each.peer === peer);
    if (member === undefined || !member.live || member.connected || member.heardAt <= since) return [];
    const { name } = member.presence.card;
    return [
      error(
        'mesh',
        `work is waiting for ${name}, which is running but cannot be reached from this node: ${problem}`,
        `Open the mesh port of ${name} to this node, set mesh.announce on ${name} to a reachable address, or list such an address in mesh.peers here.`,
      ),
    ];
  });
}

/** Aggregators need no connection to generals: the log reaches them through other nodes. */
export function checkUnlistedNodes({ self, unlisted = [] }: ConcernFacts): Concern[] {
  const isOwner = ({ roles }: NodeCard) => roles.includes('orchestrator');
  const canWork = ({ roles }: NodeCard) => roles.includes('orchestrator') || roles.includes('general');
  return unlisted
    .filter((card) => card.org === self.org)
    .filter((card) => (isOwner(self) && canWork(card)) || (isOwner(card) && canWork(self)))
    .map(({ name, peer }) =>
      error(
        'mesh',
        `${name} is in the mesh but not in the peer list of this node: they cannot exchange work`,
        `Add ${peer} to mesh.peers on this node, and this node to mesh.peers on ${name}, or set the same mesh.secret on all nodes.`,
      ),
    );
}

/** Includes nodes whose credential is rejected, because a wrong clock may be the cause. */
export function checkClockDrift(facts: Pick<ConcernFacts, 'members' | 'announced' | 'self'>): Concern[] {
  const { members, announced = members, self } = facts;
  return announced.flatMap(({ peer, live, driftMs, presence }) => {
    const offsetMs = Math.abs(driftMs);
    if (peer === self.peer || !live || offsetMs < DRIFT_WARNING_MS) return [];
    const level = offsetMs >= DRIFT_ERROR_MS ? error : warning;
    const problem = `the clock of ${presence.card.name} is ${Math.round(offsetMs / 1_000)} s ${driftMs > 0 ? 'ahead' : 'behind'}`;
    return [level('clock', problem, 'Synchronize the clocks of both machines with a time server (NTP).')];
  });
}

export function checkDuplicateNodes({ twins = [] }: ConcernFacts): Concern[] {
  return twins.map(({ peer, processes }) =>
    error(
      'mesh',
      `two processes use the node key ${peer}, so work gets stuck: ${processes.join(' and ')}`,
      'Stop the duplicate. To run it as a separate node, start it with an empty data directory.',
    ),
  );
}

const NOT_INHERITED: Readonly<Record<string, string>> = {
  routes: 'One without routes inherits them, except those for partners and schedules. ',
  approvals: 'Values that loosen approvals are not inherited. ',
};

/** Any orchestrator may route an event, so with different settings the outcome would depend on which one does. */
export function checkSettingsDrift({ self, members }: ConcernFacts): Concern[] {
  const digests = members
    .filter(({ live, presence }) => live && !presence.draining && presence.card.org === self.org)
    .flatMap(({ presence: { card, health } }) =>
      Object.entries(health?.settings ?? {}).map(([setting, digest]) => ({ setting, digest, node: card.name })),
    );
  return [...Map.groupBy(digests, ({ setting }) => setting)].flatMap(([setting, all]) => {
    const groups = [...Map.groupBy(all, ({ digest }) => digest).values()];
    if (groups.length < 2) return [];
    const sides = groups
      .map((group) =>
        group
          .map(({ node }) => node)
          .toSorted()
          .join(', '),
      )
      .sort();
    const restart = setting === 'orgs.yaml' ? 'No restart is needed.' : 'Restart the nodes that you change.';
    const fix = `Give every orchestrator the same ${setting}. ${NOT_INHERITED[setting] ?? ''}${restart}`;
    return [warning('settings', `the orchestrators have different ${setting}: ${sides.join(' vs. ')}`, fix)];
  });
}
