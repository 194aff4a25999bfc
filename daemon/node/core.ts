import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { FailingWork } from '#operator/health/failing-work.ts';
import { PressureWatch, shouldReleaseBallast } from '#operator/pressure-watch.ts';
import type { Concern } from '#protocols/api/operator.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { EventId, PeerId } from '#protocols/ids.ts';
import { SOURCES } from '#protocols/names.ts';
import { type GeneralLoad, type Health, NODE_LEVEL, type NodeCard } from '#protocols/presence.ts';
import { Acknowledger } from '#roles/aggregator/acknowledger.ts';
import { withPolls } from '#roles/aggregator/poll/polled-repositories.ts';
import { Announcer } from '#roles/membership/announcer.ts';
import { MeshRoster } from '#roles/membership/roster.ts';
import type { DispatchHandler } from '#roles/ports/mesh/dispatcher.ts';
import type { Identity, Runtime } from '#roles/ports/runtime.ts';
import type { Blobs } from '#roles/ports/store/blobs.ts';
import { AppliedSets } from '#roles/replica/definitions/applied-sets.ts';
import { replicateKeys } from '#roles/replica/queries/lent-texts.ts';
import { OpenCount } from '#roles/replica/queries/open-count.ts';
import { Replica } from '#roles/replica/replica.ts';
import { Retention } from '#roles/replica/retention/retention.ts';
import { StallWatch } from '#roles/replica/stall-watch.ts';
import { BlobSync } from '#roles/replica/sync/blob-sync.ts';
import { BodySync } from '#roles/replica/sync/body-sync.ts';
import { LogSync } from '#roles/replica/sync/log-sync.ts';
import { Readiness } from '#roles/replica/sync/readiness.ts';
import { listRecordPositions } from '#roles/replica/tables/record-positions.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { OwnSecrets } from '#roles/text/secrets/own-secrets.ts';
import { createRedactor, type Redact } from '#roles/text/secrets/redact.ts';
import { OrgMembers } from '../adapters/credentials/org-members.ts';
import { OrgPeers } from '../adapters/credentials/org-peers.ts';
import { RevokedNodes } from '../adapters/credentials/revoked-nodes.ts';
import { createDispatcher, type MeshDispatcher } from '../adapters/mesh/dispatch/dispatcher.ts';
import { loadIdentity } from '../adapters/mesh/identity.ts';
import { createMeshNode, type MeshNode } from '../adapters/mesh/node.ts';
import type { Overlay } from '../adapters/mesh/overlay/overlay.ts';
import { FilePolicy } from '../adapters/orgs/file-policy.ts';
import { clock } from '../adapters/runtime/clock.ts';
import { createLog } from '../adapters/runtime/log.ts';
import { Metrics } from '../adapters/runtime/metrics.ts';
import { createRuntime } from '../adapters/runtime/runtime.ts';
import { Ballast } from '../adapters/store/ballast.ts';
import { createDiskGauge } from '../adapters/store/disk-gauge.ts';
import { openStore, type Store } from '../adapters/store/level.ts';
import { PROJECTIONS } from './agents.ts';
import { type EquipmentFields, inspectEquipment } from './capabilities.ts';
import type { Config } from './config/config.ts';
import type { LoadedConfig } from './config/load.ts';
import { resolvePublicPeers } from './config/public-peers.ts';
import { type ComposedPlatforms, composePlatform } from './forges/platform.ts';
import { withSweeps } from './forges/swept-hooks.ts';
import { ignoreDataDir } from './ignore-data-dir.ts';
import type { LifecycleStep } from './lifecycle.ts';
import { describeChannels } from './notice-channels.ts';
import { OrgSettings, selectAnnounced } from './org-settings/org-settings.ts';
import { createDefinitionsStep } from './orgs/definitions.ts';
import { createIntroductionStep } from './orgs/introduction.ts';
import { composeMembership, createLoggedCredentials, type OrgMembership } from './orgs/membership.ts';
import { loadNodeHistory } from './orgs/node-history.ts';
import { composeOverlay } from './orgs/overlay.ts';
import type { ComposedSandbox } from './sandbox.ts';
import { collectSecrets } from './secrets.ts';

/** Name of the store's directory inside the data directory. */
export const STORE_DIR = 'store';

/** The components of every node, regardless of its roles. */
export interface Core extends OrgMembership {
  readonly card: NodeCard;
  readonly runtime: Runtime;
  readonly metrics: Metrics;
  readonly failingWork: FailingWork;
  readonly identity: Identity;
  readonly store: Store;
  readonly stalls: StallWatch;
  readonly replica: Replica;
  /** The sets from `mindmesh apply`. Loaded before the roles start. */
  readonly definitions: AppliedSets;
  readonly openCount: OpenCount;
  /** Backpressure: how much work this node may still accept (I4). */
  readonly pressure: PressureWatch;
  readonly mesh: MeshNode;
  readonly dispatcher: MeshDispatcher;
  readonly roster: MeshRoster;
  /** What the organisation has decided. Loaded before the roles start. */
  readonly orgSettings: OrgSettings;
  readonly announcer: Announcer;
  readonly orgPeers: OrgPeers;
  readonly revoked: RevokedNodes;
  readonly logSync: LogSync;
  readonly acknowledger: Acknowledger;
  readonly retention: Retention;
  readonly blobs: Blobs;
  readonly bodies: BodySync;
  readonly platform: ComposedPlatforms;
  /** Tested before the card is written, which announces it. */
  readonly sandbox: ComposedSandbox;
  /** What is shared with other orgs, and what they may request. */
  readonly orgPolicy: FilePolicy;
  readonly overlay: Overlay;
  readonly secrets: OwnSecrets;
  /** Masks secrets in everything that this node writes or sends. Apply it before any other transformation. */
  readonly redact: Redact;
  /** Whether this node has every record it knows of, apart from those in flight, and can write to its store. */
  isReady(): boolean;
  /** Records from before this wall-clock time may have expired before this node first started. */
  readonly knownSince: number;
  /** Writes rows that no record describes, unless the store is damaged. */
  readonly note: Replica['note'];
  /** Set by the roles once they are built: the mesh calls them, and they need the mesh. */
  readonly late: LateBindings;
}

interface LateBindings {
  offer?: DispatchHandler['offer'];
  note?: DispatchHandler['note'];
  load?: () => readonly GeneralLoad[];
  health?: () => Health | undefined;
  concerns?: () => Promise<readonly Concern[]>;
  partners?: () => string[] | undefined;
}

/** Opens the identity and the store, and builds everything that depends on them. Nothing listens yet. */
export async function composeCore(loaded: LoadedConfig, version: string, commit?: string): Promise<Core> {
  const { config } = loaded;
  const secrets = new OwnSecrets(collectSecrets(config));
  const redact = createRedactor(secrets);
  const failingWork = new FailingWork(clock);
  const log = failingWork.watch(createLog({ ...config.log, fields: { node: config.node.name } }, { redact }));
  const runtime = createRuntime(log);
  const metrics = new Metrics();
  const policyOptions = { file: config.org.policyFile, self: config.node.org };
  const orgPolicy = await FilePolicy.open(policyOptions, { runtime, redact });
  const { identity, privateKey } = await loadIdentity(config.node.keyFile);
  secrets.add(await readFile(config.node.keyFile, 'utf8'));
  await ignoreDataDir(config.node.dataDir).catch((error: unknown) =>
    log.warn(
      { problem: errorMessage(error) },
      'cannot write .gitignore to node.dataDir; make sure that the directory is not committed to git',
    ),
  );
  const platform = await composePlatform(config, { runtime, version, learnSecret: secrets.learn });
  const { equipment, sandbox } = await inspectEquipment(config, log);
  const configured = buildCard(config, identity, equipment, version, commit);
  const { ballast, dir } = await prepareDiskSpace(config, runtime);
  const stalls = new StallWatch(runtime);
  const opened = await openStore({ dir }, { runtime, stalls });
  const { disk } = opened;
  const polling = withPolls(configured, config.ingest.poll.repositories);
  const now = runtime.wall();
  const last = getRow(opened.tables, 'cards', polling.peer)?.card;
  const reconcilesSince = last?.reconcilesSince ?? Math.round(now);
  const card = withSweeps({ ...polling, reconcilesSince, ...omitUndefined(selectAnnounced(last)) }, config, {
    platform,
    tables: opened.tables,
    now,
  });
  const findOrg = (org: string) => orgPolicy.orgs().find(({ name }) => name === org);
  const keysOf = (org: string) => findOrg(org)?.keys ?? [];
  const networkOf = (org: string) => findOrg(org)?.network;
  const { membership, record } = await composeMembership(config, { identity, runtime, keysOf, networkOf });
  const credentials = createLoggedCredentials(config, membership);
  const replica = new Replica(
    { card, keepMs: config.node.retention },
    { disk, tables: opened.tables, identity, runtime, projections: PROJECTIONS, meter: metrics, redact, credentials },
  );
  // Everything else reads the tables through the replica, which writes them.
  const { tables } = replica;
  const store: Store = { ...opened, tables };
  const { peers, secret, ...meshOptions } = config.mesh;
  const revoked = new RevokedNodes(card, { record, lastShownBy: (peer) => replica.writers.findLastCredential(peer) });
  const definitions = new AppliedSets(
    { card, from: config.definitions.from },
    { journal: replica, tables, identity, runtime, credentials, revocations: revoked },
  );
  const members = new OrgMembers(card, {
    runtime,
    record,
    revoked,
    credentials: membership.credentials,
    isRequired: () => replica.writers.requirement !== undefined,
    isIssuer: () => (membership.facts()?.issuerEndsAt ?? 0) > runtime.wall(),
    connected: () => mesh.connected(),
  });
  const overlay = composeOverlay(config, runtime);
  const publicPeers = resolvePublicPeers(loaded);
  const mesh: MeshNode = createMeshNode(
    { ...meshOptions, publicPeers, org: card.org, listen: config.mesh, ...(secret && { secret: secret.reveal() }) },
    {
      privateKey,
      identity,
      runtime,
      meter: metrics,
      discovery: { peers: () => peers, onChange: () => undefined },
      sources: overlay.sources(),
      findCard: (peer) => getRow(tables, 'cards', peer)?.card,
      members,
    },
  );
  const openCount = new OpenCount({ journal: replica, tables, runtime });
  const openEvents = () => openCount.value;
  const pressure = new PressureWatch(config.ingest, { room: createDiskGauge(dir), ballast, openEvents, runtime });
  const late: LateBindings = {};
  const dispatcher = createDispatcher({ self: identity.peer }, { mesh, runtime, handler: createDispatchHandler(late) });
  const isRejected = (peer: PeerId) =>
    peer === card.peer
      ? // A node without a credential receives no log, so only its rejection shows that it needs one.
        membership.member === undefined && mesh.refusal() !== undefined
      : // An older refusal proves nothing: the peer may have presented a new credential only to other nodes.
        replica.writers.requirement !== undefined && mesh.refusalOf(peer)?.isRecent === true;
  const roster = new MeshRoster(
    { self: identity.peer },
    { mesh, runtime, replica, isRejected, isRevoked: (peer) => revoked.has(peer) },
  );
  const issuers = () =>
    roster.members().flatMap(({ peer, live, presence }) => {
      return live && peer !== card.peer && presence.card.roles.includes('orchestrator') ? [peer] : [];
    });
  const recall = (peer: PeerId) => loadNodeHistory(peer, { dir: config.org.dir, tables, record });
  const orgPeers = new OrgPeers({ mesh, runtime, record, credentials: membership.credentials, issuers, recall });
  const isOfOrg = (peer: PeerId) =>
    roster.members().some((member) => member.peer === peer && member.presence.card.org === card.org);
  // The credential of a node arrives with its log, so replication cannot wait for it.
  const others = () => roster.announced().flatMap(({ peer }) => (peer === card.peer ? [] : [peer]));
  const liveMembers = () => roster.announced().flatMap(({ peer, live }) => (live && peer !== card.peer ? [peer] : []));
  const writersOf = (eventId: EventId) =>
    listRecordPositions(eventId, tables).flatMap(({ origin }) => (origin === identity.peer ? [] : [origin]));
  const blobs = new BlobSync({ store: store.blobs, mesh, runtime, writersOf });
  const bodies = new BodySync({ blobs, runtime });
  const logSync = new LogSync(
    { self: identity.peer },
    { replica, bodies, mesh, runtime, meter: metrics, isOfOrg, members: others, liveMembers },
  );
  roster.onChange(() => logSync.onOrgChanged());
  if (card.roles.includes('orchestrator')) replicateKeys(replica, blobs);
  const isMember = (peer: PeerId) => roster.members().some((member) => member.peer === peer);
  const isAlone = peers.length + mesh.sources().length === 0;
  const readiness = new Readiness(isAlone ? { aloneMs: 0 } : {}, {
    sync: logSync,
    runtime,
  });
  const isReady = () => store.damage.problem === undefined && stalls.state === 'working' && readiness.isReady();
  const retention = new Retention(
    { keepMs: config.node.retention, self: identity.peer },
    {
      replica,
      disk,
      blobs: store.blobs,
      tables,
      runtime,
      meter: metrics,
      lowestOf: (log) => logSync.lowestOf(log),
      isMember,
      definitions,
      mesh: { roster, sync: logSync, isReady, expectsPeers: !isAlone },
    },
  );
  const status = () => ({ ready: isReady(), load: late.load?.() ?? [] });
  const epoch = () => replica.epoch;
  const whereabouts = () => mesh.reachability();
  const health = () => late.health?.();
  const announcer = new Announcer(
    { self: card },
    {
      mesh,
      roster,
      runtime,
      epoch,
      status,
      whereabouts,
      health,
      revoked: () => revoked.digest(),
      definitions: () => definitions.report(),
      partners: () => late.partners?.(),
    },
  );
  definitions.onReport(() => announcer.changed());
  const orgSettings = new OrgSettings(loaded, { self: card, roster, replica, sync: logSync, revoked });
  record.onAdd(() => {
    roster.dropRevoked();
    orgSettings.refresh();
    announcer.changed();
  });
  return {
    card,
    runtime,
    metrics,
    failingWork,
    identity,
    membership,
    record,
    orgPeers,
    revoked,
    orgSettings,
    store,
    stalls,
    replica,
    definitions,
    openCount,
    pressure,
    mesh,
    dispatcher,
    roster,
    announcer,
    logSync,
    acknowledger: new Acknowledger(config.ingest, { copies: logSync.copies, runtime, meter: metrics }),
    retention,
    blobs,
    bodies,
    platform,
    sandbox,
    orgPolicy,
    overlay,
    secrets,
    redact,
    isReady,
    knownSince: reconcilesSince - config.node.retention,
    note: async (...args) => (store.damage.problem === undefined ? replica.note(...args) : undefined),
    late,
  };
}

/** Name of the ballast inside the data directory. */
const BALLAST_FILE = 'ballast';

/**
 * Releases the ballast if the disk is full, before the store is opened: opening writes, and the node could not start
 * again otherwise (L8).
 */
async function prepareDiskSpace({ node }: Config, { log }: Runtime): Promise<{ ballast: Ballast; dir: string }> {
  const dir = join(node.dataDir, STORE_DIR);
  const ballast = new Ballast({ file: join(node.dataDir, BALLAST_FILE), bytes: node.ballast });
  const space = await createDiskGauge(node.dataDir)
    .read()
    .catch(() => undefined);
  if (node.ballast === 0 || (space && shouldReleaseBallast(space.freeBytes, ballast))) {
    if (await ballast.isHeld())
      log.warn(
        { ...space, releasedBytes: ballast.bytes },
        'released the disk space reserve (node.ballast); free up disk space if the disk is full',
      );
    await ballast.release();
  }
  return { ballast, dir };
}

/**
 * Returns the steps before and after those of the roles. The store starts first and the mesh next, so that a node is
 * operational by the time it is announced.
 */
export function buildCoreSteps(core: Core): {
  readonly below: readonly LifecycleStep[];
  readonly above: readonly LifecycleStep[];
} {
  const { store, replica, openCount, pressure, orgPolicy, membership } = core;
  const { mesh, dispatcher, roster, announcer, logSync, retention } = core;
  return {
    below: [
      { name: 'store', stop: () => store.close() },
      // The org's keys determine which records are valid.
      { name: 'credential', start: () => membership.start(), stop: () => membership.stop() },
      { name: 'log', start: () => replica.start(), stop: () => replica.stop() },
      createIntroductionStep(core),
      createDefinitionsStep(core),
      { name: 'open events', start: () => openCount.start(), stop: () => openCount.stop() },
      { name: 'room', start: () => pressure.start(), stop: () => pressure.stop() },
      { name: 'sandbox', start: () => core.sandbox.start?.(), stop: () => core.sandbox.stop?.() },
      { name: 'policy', start: () => orgPolicy.start(), stop: () => orgPolicy.stop() },
    ],
    above: [
      { name: 'roster', stop: () => roster.stop() },
      { name: 'mesh', start: () => mesh.start(), stop: () => mesh.stop() },
      { name: 'dispatch', stop: () => dispatcher.stop() },
      { name: 'replication', start: () => logSync.start(), stop: () => logSync.stop() },
      { name: 'retention', start: () => retention.start(), stop: () => retention.stop() },
      { name: 'presence', start: () => announcer.start(), stop: () => announcer.stop() },
      // After the roles have written their last records, and while the links that carry them are still open (W8).
      { name: 'handing on', stop: () => replicateLastRecords(core) },
    ],
  };
}

/**
 * Exits at once when the log cannot be written (L8). A graceful shutdown would write again; the next boot starts from
 * what is synced.
 */
export function exitOnDiskFailure({ replica, runtime }: Core): void {
  replica.onFatal((error) => {
    runtime.log.error({ problem: errorMessage(error) }, 'cannot write to disk, exiting');
    process.exit(1);
  });
}

/** Part of the 25 s shutdown budget. A peer that is up needs milliseconds. */
const FINAL_REPLICATION_TIMEOUT_MS = 4_000;

/** Waits until this node's last records are replicated: it may never come back. */
async function replicateLastRecords({ logSync, mesh, runtime }: Core): Promise<void> {
  if (mesh.connected().length === 0 || (await logSync.waitForReplication(FINAL_REPLICATION_TIMEOUT_MS))) return;
  runtime.log.warn(
    { waitedMs: FINAL_REPLICATION_TIMEOUT_MS },
    'stopping with unreplicated records: keep the data directory',
  );
}

function buildCard(
  config: Config,
  { peer }: Identity,
  equipment: EquipmentFields,
  version: string,
  commit?: string,
): NodeCard {
  const { node } = config;
  return {
    peer,
    name: node.name,
    org: node.org,
    cluster: node.cluster,
    region: node.region,
    roles: [...node.roles],
    ...equipment,
    ...(equipment.writes?.includes('comment') && { answersQuestions: true as const }),
    ...describeChannels(config),
    ...(node.roles.includes('aggregator') && {
      webhooks: SOURCES.filter((source) => config.ingest[source].secrets.length > 0),
    }),
    level: NODE_LEVEL,
    version,
    ...omitUndefined({ commit }),
  };
}

function createDispatchHandler(late: LateBindings): DispatchHandler {
  return {
    offer: async (from, offer) =>
      late.offer?.(from, offer) ?? { type: 'refuse', reason: 'this node has no general', final: true },
    note: (from, note) => late.note?.(from, note),
  };
}
