import { errorMessage, MeshError } from '#protocols/errors.ts';
import { compareText, type LogId, type PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { LogLengths } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import { loadKnownNodes } from '#roles/replica/queries/nodes/known-nodes.ts';
import { findReplacedNodes } from '#roles/replica/queries/nodes/replaced-nodes.ts';
import type { CredentialRequirement } from '#roles/replica/tables/writers.ts';
import { describeAwaitedNodes } from '../../adapters/credentials/awaited-nodes.ts';
import { hasRedeemedInvite } from '../../adapters/credentials/invites.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import type { LifecycleStep } from '../lifecycle.ts';
import { describeCredential, findRights } from './org-nodes.ts';

/** Interval at which the issuer checks whether every node has its credential. */
const CHECK_INTERVAL_MS = 10_000;
/** Leaves space for the card, which is part of the same record. */
const MAX_REQUIREMENT_BYTES = 200 * 1_024;
/** Limited so that they fit into one record with the current logs. Older ones have expired on every node. */
const MAX_FORGOTTEN_LOGS = 1_000;
/** By then all nodes have disconnected from a revoked node and hold the same records of it. */
const REVOCATION_SETTLE_MS = 2 * 60_000;
/** A new issuing key is read within 5 seconds, and a node that joins waits 10 seconds for its response. */
const ISSUER_WAIT = { attempts: 70, intervalMs: 100 };

/**
 * Lets an issuer record the rules for the records of all nodes: that credentials are required, once every node has one,
 * and later which are revoked. These records remain in force whatever `org.requireCredentials` is set to later.
 */
export function createRequireCredentialsStep(config: Config, core: Core): LifecycleStep {
  const { runtime, replica } = core;
  const firstSeenAt = new Map<string, number>();
  let cancel = () => {};
  let isStopped = false;
  let lastProblem = '';
  const check = async (): Promise<void> => {
    const isRequired = replica.writers.requirement !== undefined;
    const problem = await (isRequired
      ? markRevoked(core, firstSeenAt)
      : (await isWanted(config)) && tryRequireCredentials(core));
    if (typeof problem === 'string' && problem !== lastProblem) {
      const fix =
        'Run `mindmesh org nodes` for the steps, and `mindmesh peers forget NAME` for a node that was removed permanently.';
      runtime.log.warn({ problem, fix }, 'credentials are not required yet, so any node can claim any role');
    }
    lastProblem = typeof problem === 'string' ? problem : '';
  };
  const watch = () => {
    check()
      .catch((error: unknown) =>
        runtime.log.warn(
          { problem: errorMessage(error), retryMs: CHECK_INTERVAL_MS },
          'cannot record which credentials are required; will retry',
        ),
      )
      .finally(() => {
        if (!isStopped) cancel = runtime.after(CHECK_INTERVAL_MS, watch, 'poll');
      });
  };
  const stop = () => {
    isStopped = true;
    cancel();
  };
  return { name: 'required credentials', start: watch, stop };
}

/**
 * Requires credentials before a new node gets the mesh secret, with which it could otherwise claim any role. An existing
 * node has the secret already, and gets its credential by an invite too.
 * @throws MeshError `enrolment-refused`
 */
export async function requireBeforeJoin(config: Config, core: Core, applicant: PeerId): Promise<void> {
  const { replica, runtime, isReady } = core;
  if (replica.writers.requirement !== undefined || config.org.requireCredentials === false) return;
  for (let attempt = 0; attempt < ISSUER_WAIT.attempts && !(isReady() && isIssuer(core)); attempt++)
    await new Promise<void>((resolve) => runtime.after(ISSUER_WAIT.intervalMs, resolve));
  const unmet = replica.writers.requirement === undefined ? await tryRequireCredentials(core) : undefined;
  if (unmet === undefined || (await listExpectedNodes(core)).some(({ peer }) => peer === applicant)) return;
  const awaited = await listAwaitedNodes(core);
  const { problem, fix } =
    awaited.length > 0
      ? describeAwaitedNodes(awaited)
      : {
          problem: `a new node could claim any role, because the issuer cannot require credentials yet (it reports: ${unmet})`,
          fix: 'Run `mindmesh status` on the issuer, and fix what it reports. Then repeat this command.',
        };
  throw new MeshError('enrolment-refused', { problem }, { fix: `${fix} This attempt did not use the invite up.` });
}

/** Returns the other nodes whose credentials the requirement waits for. An issuer gives itself one. */
export async function listAwaitedNodes(core: Core): Promise<NodeCard[]> {
  if (core.replica.writers.requirement !== undefined) return [];
  return (await listExpectedNodes(core)).filter((node) => {
    const credential = describeCredential(core, node);
    return node.peer !== core.card.peer && (credential === undefined || credential.problem !== undefined);
  });
}

/** An invite limits a node only where credentials are required, and an exposed mesh exists for invites. */
async function isWanted({ org, mesh }: Config): Promise<boolean> {
  return org.requireCredentials ?? (mesh.expose !== undefined || (await hasRedeemedInvite(org.dir)));
}

/**
 * Freezes the logs of revoked nodes and credentials at their current length, once all nodes have refused them for a
 * while. Earlier records thus stay valid, and no peer can add later ones.
 */
async function markRevoked(core: Core, firstSeenAt: Map<string, number>): Promise<void> {
  const { replica, record, card, runtime } = core;
  const { requirement } = replica.writers;
  if (requirement === undefined || !isIssuer(core)) return;
  const { peers, credentials } = record.revoked(card.org);
  const now = runtime.monotonic();
  const unmarked = [...peers, ...credentials].filter((id) => requirement.revoked[id] === undefined);
  for (const id of unmarked) firstSeenAt.getOrInsert(id, now);
  const due = unmarked.filter((id) => now - (firstSeenAt.get(id) ?? now) >= REVOCATION_SETTLE_MS);
  if (due.length === 0) return;
  const lengths = toLogLengths(replica.have());
  // The credentials that it replaced may still be valid, and give the same rights.
  const ended = due.flatMap((id) => [id, ...replica.writers.listEarlierCredentials(id)]);
  const ends = ended.map((id) => {
    const logs = [id, ...replica.writers.findHolders(id)].map((peer) => lengths[peer as PeerId] ?? {});
    return [id, Object.assign({}, ...logs)] as const;
  });
  await recordRequirement(core, { ...requirement, revoked: { ...requirement.revoked, ...Object.fromEntries(ends) } });
}

function isIssuer({ replica, card }: Core): boolean {
  return findRights(replica, card.peer)?.roles.includes('issuer') === true;
}

async function recordRequirement({ replica, card, runtime }: Core, requirement: CredentialRequirement): Promise<void> {
  const bytes = JSON.stringify(requirement).length;
  if (bytes > MAX_REQUIREMENT_BYTES) throw new MeshError('record-too-large', { bytes, limit: MAX_REQUIREMENT_BYTES });
  const at = timestamp(runtime);
  await replica.append({ type: 'card', at, card, ...requirement });
}

/** Returns the unmet precondition, if any. */
async function tryRequireCredentials(core: Core): Promise<string | undefined> {
  const { replica, runtime, isReady } = core;
  if (!isReady()) return 'this node has not finished replicating';
  const nodes = await listExpectedNodes(core);
  const lacking = nodes.flatMap((node) => {
    const problem = describeCredential(core, node)?.problem;
    return problem === undefined ? [] : [`${node.name}: ${problem}`];
  });
  if (!isIssuer(core)) return 'this node has no issuing key';
  if (lacking.length > 0) return `nodes without a valid credential: ${lacking.join(', ')}`;
  // Other nodes may still hold logs that have expired here.
  const floors = await core.store.disk.floors();
  const past = floors.filter((log) => replica.pastLengthOf(log) > 0).sort((a, b) => compareText(b.epoch, a.epoch));
  const forgotten = past
    .slice(0, MAX_FORGOTTEN_LOGS)
    .map(({ origin, epoch, length }) => [origin, epoch, length] as const);
  await recordRequirement(core, { required: toLogLengths([...forgotten, ...replica.have()]), revoked: {} });
  runtime.log.info({ nodes: nodes.length }, 'the org now requires credentials');
  return undefined;
}

/**
 * Returns the nodes that the requirement must not lock out. An offline node counts even after its logs have expired,
 * until it is revoked, forgotten or replaced.
 */
async function listExpectedNodes({ replica, roster, revoked, card: self }: Core): Promise<NodeCard[]> {
  const known = await loadKnownNodes(roster.members(), replica.tables);
  const replaced = findReplacedNodes(known);
  const writers = new Set(replica.have().map(([peer]) => peer));
  return known
    .filter((node) => !node.isForgotten && (writers.has(node.card.peer) || !replaced.has(node)))
    .map(({ card }) => card)
    .filter(({ org, peer }) => org === self.org && !revoked.findList(peer));
}

function toLogLengths(logs: readonly (readonly [PeerId, LogId['epoch'], number, ...unknown[]])[]): LogLengths {
  const lengths: LogLengths = {};
  for (const [peer, epoch, length] of logs) lengths[peer] = { ...lengths[peer], [epoch]: length };
  return lengths;
}
