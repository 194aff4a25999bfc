import { loadSettingsWithProblems } from '../../../agents/context/settings/repository-settings.ts';
import { SharedReads } from '../../../agents/context/task/shared-reads.ts';
import { CiCommentUpdater } from '../../../agents/develop/ci/comment-updater.ts';
import { DevelopmentFailureNotifier } from '../../../agents/develop/developer/failure-notifier.ts';
import type { HandlerParts } from '../../../agents/handlers.ts';
import { CommandReplies } from '../../../agents/people/command-replies.ts';
import { Permissions } from '../../../agents/people/permissions.ts';
import { MergeChecks } from '../../../agents/review/merge-check/merge-checks.ts';
import { createOverrideReader } from '../../../agents/review/overrides/read-facts.ts';
import { ReviewPublisher } from '../../../agents/review/publishing/publisher.ts';
import { canReconcile } from '../../../agents/review/reconcile/connected.ts';
import { Reconciler } from '../../../agents/review/reconcile/reconciler.ts';
import { RunController } from '../../../agents/runs/controller/controller.ts';
import { RosterLeadership } from '../../../agents/runs/controller/roster-leadership.ts';
import { RunLeadership } from '../../../agents/runs/controller/run-leadership.ts';
import { createDispatcher, type MeshDispatcher } from '../../../daemon/adapters/mesh/dispatch/dispatcher.ts';
import { CAPABILITIES, PROJECTIONS } from '../../../daemon/node/agents.ts';
import { isGeneralPermitted } from '../../../daemon/node/orgs/org-nodes.ts';
import { withdrawWhileStalled } from '../../../daemon/node/stalls.ts';
import { errorMessage } from '../../../protocols/errors.ts';
import { compareText, type Epoch, type LogId, type PeerId } from '../../../protocols/ids.ts';
import type { GeneralLoad, NodeCard } from '../../../protocols/presence.ts';
import { NO_REVIEW_DEFAULTS } from '../../../protocols/repositories/review-defaults.ts';
import { DAY_MS } from '../../../protocols/time.ts';
import type { Note, Offer } from '../../../protocols/work/dispatch.ts';
import { Acknowledger } from '../../../roles/aggregator/acknowledger.ts';
import { Aggregator } from '../../../roles/aggregator/aggregator.ts';
import { Sweeper } from '../../../roles/aggregator/github/sweeper.ts';
import { assembleEffects } from '../../../roles/effects/assemble.ts';
import { LogLedger } from '../../../roles/effects/ledger.ts';
import { General, type GeneralParts } from '../../../roles/general/general.ts';
import { AppliedGenerals } from '../../../roles/general/offers/applied-generals.ts';
import { Announcer } from '../../../roles/membership/announcer.ts';
import { MeshRoster } from '../../../roles/membership/roster.ts';
import { Orchestrator } from '../../../roles/orchestrator/orchestrator.ts';
import { followRoutes } from '../../../roles/orchestrator/routing/definitions/route-source.ts';
import type { LocalRouting } from '../../../roles/orchestrator/routing/definitions/route-table.ts';
import type { Route } from '../../../roles/orchestrator/routing/routes.ts';
import type { ApproverOptions } from '../../../roles/policy/approvers.ts';
import { mayVouch } from '../../../roles/policy/record-rights.ts';
import type { AppliedDefinitions } from '../../../roles/ports/applied-definitions.ts';
import type { EffectAdapters } from '../../../roles/ports/effects.ts';
import type { Feed } from '../../../roles/ports/forge/feed.ts';
import type { Forge } from '../../../roles/ports/forge/forge.ts';
import type { Dispatcher, DispatchHandler } from '../../../roles/ports/mesh/dispatcher.ts';
import type { Roster } from '../../../roles/ports/mesh/roster.ts';
import type { Identity, Runtime } from '../../../roles/ports/runtime.ts';
import type { Journal } from '../../../roles/ports/store/journal.ts';
import type { Tables } from '../../../roles/ports/store/tables.ts';
import { AppliedSets } from '../../../roles/replica/definitions/applied-sets.ts';
import type { Replica } from '../../../roles/replica/replica.ts';
import { Retention } from '../../../roles/replica/retention/retention.ts';
import { StallWatch } from '../../../roles/replica/stall-watch.ts';
import { LogSync, type LogSyncOptions } from '../../../roles/replica/sync/log-sync.ts';
import { Readiness } from '../../../roles/replica/sync/readiness.ts';
import type { Projection } from '../../../roles/replica/tables/projection.ts';
import { listRecordPositions } from '../../../roles/replica/tables/record-positions.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { defaultParts, withHandlers } from '../../fakes/agent-parts.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { HonestReplica, rightsOf } from '../../fakes/honest-replica.ts';
import { keeperOf } from '../../fakes/memory-blobs.ts';
import type { Chance } from './chance.ts';
import type { SimClock } from './clock.ts';
import type { SimDisk } from './disk.ts';
import type { GithubSide } from './github-side.ts';
import type { SimNetwork } from './network.ts';
import { NEXT_VERSION, nextBuild } from './next-build.ts';
import type { Outages } from './outages.ts';
import { plantedDisk, withCommit } from './planted-disk.ts';
import { plantedJournal } from './planted-journal.ts';
import { plantedLedger } from './planted-ledger.ts';
import type { AskingPlant, Plant } from './plants.ts';
import type { Probe } from './probe.ts';
import { ROUTES } from './routes.ts';
import type { FailingWork, Mode } from './schedule.ts';
import { simAnswerers } from './sim-answerers.ts';
import { simModel, simTemplates } from './sim-model.ts';
import { SILENT_METER, simRuntime, troubleLog } from './sim-runtime.ts';
import { SimWriter } from './sim-writer.ts';

export interface SimNodeOptions {
  readonly card: NodeCard;
  /** Generals that its credential names, besides those of the card. */
  readonly offers: readonly string[];
  readonly mode: Mode;
  /** Milliseconds for which logs keep ended events. Undefined: forever. */
  readonly keepMs: number | undefined;
  readonly plant?: Plant | AskingPlant | undefined;
  readonly failingWork?: FailingWork | undefined;
  /** Absent: the node knows nothing of applied sets. */
  readonly optIn?: OptIn | undefined;
}

export interface OptIn {
  /** The orchestrator routes as an older one does, while the other roles follow the set. */
  readonly routesWithoutSet?: boolean;
  /** `definitions.from`. */
  readonly from: readonly string[];
  readonly routing: LocalRouting;
  /** Plants a bug in what a general sees of the sets. */
  readonly view?: ((sets: AppliedDefinitions) => AppliedDefinitions) | undefined;
}

/** Fixed parts that replace those derived from the seed. A node's card may say that it has no model or no forge. */
export interface Office {
  readonly routes: readonly Route[];
  readonly adapters: EffectAdapters;
  readonly forge: Forge;
  readonly feed?: Feed;
  /** Whether days pass on the wall clocks alone. */
  readonly skipsTime?: boolean;
  /** Whether this node drops no records, whatever the retention of the others. */
  readonly keepsAll?: boolean;
  /** While this returns true, the events of open subjects expire, as they did in the releases up to 0.5.0. */
  readonly expiresOpenSubjects?: () => boolean;
  readonly approvers?: ApproverOptions;
  /** Plants a bug in what the nodes record. */
  readonly journal?: ((journal: Journal) => Journal) | undefined;
  /** Changes the cards by which a node places tasks and ranks publishers. */
  readonly readCard?: ((card: NodeCard) => NodeCard) | undefined;
  readonly generals: Pick<
    HandlerParts,
    'model' | 'templates' | 'manifests' | 'threads' | 'workspaces' | 'syntax' | 'nodeTools' | 'findEndpoint'
  > &
    Pick<GeneralParts, 'endpointOutages'>;
}

export interface SimNodeParts {
  readonly office?: Office | undefined;
  readonly clock: SimClock;
  /** Random numbers of this boot. */
  readonly chance: Chance;
  readonly disk: SimDisk;
  readonly network: SimNetwork;
  readonly github: GithubSide;
  readonly outages: Outages;
  /** A file on this machine, for one of the plants. */
  readonly flags: Set<string>;
  readonly identity: Identity;
  /** Milliseconds by which its wall clock is ahead now. */
  readonly aheadMs: () => number;
  readonly probe: Probe;
}

/** One process. */
export interface SimNode {
  readonly card: NodeCard;
  readonly replica: Replica;
  readonly roster: MeshRoster;
  readonly runtime: Runtime;
  readonly aggregator: Aggregator | undefined;
  readonly orchestrator: Orchestrator | undefined;
  readonly general: General | undefined;
  readonly sets: AppliedSets | undefined;
  readonly retention: Retention | undefined;
  isAlive(): boolean;
  start(): Promise<void>;
  /** Stops in an orderly way, as on SIGTERM. */
  stop(): Promise<void>;
  /** Ends all its activity at once. */
  kill(): void;
}

/**
 * Joins the parts of one node like daemon/node/core.ts and daemon/node/roles.ts; the world around them is simulated.
 */
export function simNode(options: SimNodeOptions, parts: SimNodeParts): SimNode {
  const { mode, keepMs, optIn, failingWork } = options;
  // Applied generals change the card in place.
  const card = optIn ? structuredClone(options.card) : options.card;
  const keepsPlaces = options.plant === 'waiting parent keeps its place';
  const plant = options.plant === 'waiting parent keeps its place' ? undefined : options.plant;
  const { disk, network, github, identity, probe, office } = parts;
  let isAlive = true;
  const log = troubleLog((phrase, facts) => isAlive && probe.trouble(card.name, phrase, facts));
  const runtime = simRuntime({ ...parts, isAlive: () => isAlive, log });
  const meter = SILENT_METER;
  const stalls = new StallWatch(runtime);
  const planted = plantedDisk(plant, disk);
  const storage = {
    disk: plant === 'stall unnoticed' ? disk : withCommit(planted, (group) => stalls.track(planted.commit(group))),
    tables: disk,
    projections: listProjections(office),
    ...(plant === 'stored epoch' && { epochAfter: lastEpoch }),
  };
  const replica = new HonestReplica(
    {
      card,
      keepMs,
      renewalClock: office?.skipsTime ? 'wall' : 'monotonic',
      rights: { roles: card.roles, generals: optIn ? ['*'] : [...options.offers, ...rightsOf(card).generals] },
    },
    { redact: (text: string) => text, ...storage, identity, runtime, meter },
  );
  replica.onFatal((error) => isAlive && probe.ended(card.name, errorMessage(error)));
  replica.onCommit((entries) => {
    for (const { decoded, position, own } of entries) {
      if (isAlive && decoded.ok) probe.committed(card.name, decoded.record, position, own);
    }
  });
  const sets =
    optIn &&
    new AppliedSets({ card, from: optIn.from }, { journal: replica, tables: replica.tables, identity, runtime });
  const recordCard = () =>
    replica.append({ type: 'card', at: Math.max(0, runtime.wall()), card: structuredClone(card) });
  const mesh = network.join(card.peer);
  const late: { load?: () => readonly GeneralLoad[] } & Partial<DispatchHandler> = {};
  const dispatcher = createDispatcher({ self: card.peer }, { mesh, runtime, handler: handlerOf(late) });
  // No node without a credential ever joins an office.
  const roster = new MeshRoster({ self: card.peer }, { mesh, runtime, replica: office ? undefined : replica });
  const view = office?.readCard ? withCards(roster, office.readCard) : roster;
  const isOfOrg = (peer: PeerId) =>
    roster.members().some((member) => member.peer === peer && member.presence.card.org === card.org);
  const members = () => roster.announced().flatMap(({ peer }) => (peer === card.peer ? [] : [peer]));
  const liveMembers = () => roster.announced().flatMap(({ peer, live }) => (live && peer !== card.peer ? [peer] : []));
  const logSync = new LogSync(
    { self: card.peer, without: leftOutBy(plant) },
    { replica, mesh, runtime, meter, isOfOrg, members, liveMembers },
  );
  roster.onChange(() => logSync.onOrgChanged());
  const lowestOf = (log: LogId) => logSync.lowestOf(log);
  const readiness = new Readiness({}, { sync: logSync, runtime });
  const isReady = () => stalls.state === 'working' && readiness.isReady();
  const retention =
    keepMs === undefined || office?.keepsAll
      ? undefined
      : new Retention(
          { keepMs, self: card.peer },
          {
            replica,
            disk,
            tables: replica.tables,
            runtime,
            meter,
            lowestOf,
            definitions: sets,
            mesh: { roster, sync: logSync, isReady, expectsPeers: true },
          },
        );
  const epoch = () => replica.epoch;
  const status = () => ({ ready: isReady(), load: late.load?.() ?? [] });
  const followed =
    optIn && sets && card.roles.includes('orchestrator')
      ? followRoutes(
          optIn.routing,
          optIn.routesWithoutSet ? { current: () => undefined, onChange: () => () => {} } : sets,
        )
      : undefined;
  const health = () => {
    const { digest, reviewDigest: reviewRoutes } = followed?.current() ?? {};
    return digest === undefined
      ? undefined
      : { boot: epoch(), concerns: [], settings: { routes: digest }, reviewRoutes };
  };
  const announcer = new Announcer(
    { self: card },
    { mesh, roster, runtime, epoch, status, definitions: () => sets?.report(), health },
  );
  sets?.onReport(() => announcer.changed());
  const isNext = card.version === NEXT_VERSION;
  const journal = plantedJournal(plant, isNext ? nextBuild(replica, { ...card, peer: peerNamed('nobody') }) : replica);
  const common = { journal: office?.journal?.(journal) ?? journal, tables: replica.tables, runtime, meter };
  const has = (role: NodeCard['roles'][number]) => card.roles.includes(role);
  const ack = mode === 'copied' ? 'peer' : 'disk';
  const acknowledger = new Acknowledger({ ack }, { copies: logSync.copies, runtime, meter });
  const aggregator = has('aggregator') ? new Aggregator({}, { ...common, blobs: keeperOf(), acknowledger }) : undefined;
  const sweeper =
    aggregator && mode === 'swept' && plant !== 'no sweeper'
      ? new Sweeper(
          { self: card.peer, org: card.org, ...SWEEP },
          { ...common, hooks: [github.hook()], roster, isReady },
        )
      : undefined;
  const routes = followed ?? office?.routes ?? ROUTES;
  const orchestrator = has('orchestrator')
    ? new Orchestrator(
        { self: card, routes, people: office?.approvers, ...failingWork },
        { ...common, roster: view, capabilities: CAPABILITIES, dispatcher: observed(dispatcher, options, probe) },
      )
    : undefined;
  if (orchestrator) late.note = (from, note) => orchestrator.note(from, keepsPlaces ? withoutParking(note) : note);
  const asker = { cluster: card.cluster, aheadMs: parts.aheadMs };
  const forge = card.forges?.length === 0 && !card.asksGitHub ? undefined : office?.forge;
  const equipment = office && {
    ...office.generals,
    model: card.models?.length === 0 ? undefined : office.generals.model,
    threads: forge && office.generals.threads,
    forge,
    reads: new SharedReads(common),
    approvers: office.approvers ?? {},
  };
  const asking = { node: card.name, asker, chance: parts.chance, outages: parts.outages };
  const engine =
    equipment ??
    (failingWork
      ? simAnswerers({ ...common, ...asking })
      : { model: simModel({ ...parts, ...asking }), templates: simTemplates(parts) });
  const simulated = {
    comment: github.commentsBy(card.peer, asker),
    branch: github.pushes(plant !== 'no fence', asker),
  };
  const adapters = office?.adapters ?? simulated;
  // With this plant, a stalled general lets its leases expire, but continues its tasks when it wakes.
  const isFenced = plant !== 'acts after a stall';
  const note: Dispatcher['note'] = (peer, sent) => {
    if (isFenced || stalls.state === 'working') dispatcher.note(peer, sent);
  };
  const logged = new LogLedger({ self: card.peer }, { ...common, ...(isFenced && { stalls }) });
  const ledger = plantedLedger(plant, logged, parts.flags);
  const hasEffects =
    has('general') && (office === undefined || forge !== undefined) && Object.keys(adapters).length > 0;
  const effects = hasEffects ? assembleEffects({ self: card.peer }, { ...common, adapters, ledger }) : undefined;
  const onCardChange = () => {
    general?.offersChanged();
    announcer.changed();
    recordCard().catch((error: unknown) => log.warn({ error }, 'cannot write to the log'));
  };
  const applied = sets && new AppliedGenerals(card, { ...common, sets: optIn?.view?.(sets) ?? sets, onCardChange });
  const general: General | undefined = has('general')
    ? new General(
        { self: card, generals: card.generals },
        withHandlers({
          ...defaultParts(card),
          ...common,
          dispatcher: { offer: (peer, offer) => dispatcher.offer(peer, offer), note },
          roster,
          ...engine,
          effects: effects?.service,
          applied,
          sets,
          isReady,
        }),
      )
    : undefined;
  const reviewDefaults = NO_REVIEW_DEFAULTS;
  const publishing = equipment &&
    forge &&
    effects && {
      ...common,
      ...equipment,
      forge,
      reviewDefaults,
      roster: view,
      service: effects.service,
      redact: maskSecrets,
    };
  const people = { self: card.peer, org: card.org, approvers: office?.approvers };
  const reading = card.asksGitHub && forge && { ...common, forge, threads: equipment?.threads, redact: maskSecrets };
  const permissions =
    reading &&
    new Permissions(people, { ...reading, roster, mayVouch, readOverrideFacts: createOverrideReader(reading) });
  const replies = publishing && new CommandReplies(people, publishing);
  const isPermitted = (name: string) => isGeneralPermitted({ replica, card }, name);
  const notifier = publishing && new DevelopmentFailureNotifier({ self: card.peer }, { ...publishing, isPermitted });
  const ciComments = publishing && new CiCommentUpdater({ self: card.peer }, publishing);
  const publisher = publishing && new ReviewPublisher({ self: card.peer, verdicts: false }, publishing);
  // Without this field, the node writes the data of a release that neither reconciled nor wrote the check.
  const reconciles = card.reconcilesSince !== undefined;
  const writesChecks = reconciles && publishing?.service.serves('check-run');
  const checks =
    publishing && writesChecks ? new MergeChecks({ self: card }, { ...publishing, isReady, sets }) : undefined;
  const feed = forge && reconciles && canReconcile(card) ? office?.feed : undefined;
  const reconciler =
    forge &&
    feed &&
    new Reconciler(
      { self: card, horizonMs: keepMs ?? 7 * DAY_MS },
      {
        ...common,
        roster,
        isReady,
        forge,
        sets,
        note: (ops) => replica.note(ops),
        openFeed: async () => feed,
        loadSettings: (repository, signal) => loadSettingsWithProblems({ repository, forge, reviewDefaults, signal }),
      },
    );
  const { branches } = github;
  const writer =
    effects &&
    !office &&
    new SimWriter({ self: card.peer, cluster: HOME }, { ...common, effects: effects.service, branches });
  const leadership = new RosterLeadership({ self: card }, { roster });
  const runLeadership = new RunLeadership({ self: card }, { ...common, leadership, roster, isReady });
  const controller = orchestrator && new RunController({ self: card }, { ...common, leadership: runLeadership });
  if (orchestrator) replica.floors.onForgotten((events) => orchestrator.forget(events));
  withdrawWhileStalled({ stalls, runtime, announcer, logSync, aggregator, general: isFenced ? general : undefined });
  if (general) {
    late.offer = async (from, offer) => {
      const reply = await general.offer(from, offer);
      if (isAlive && reply.type === 'accept') probe.promised(card.name, offer, isPromised(replica.tables, offer));
      return reply;
    };
    late.load = () => general.load();
    general.onChange(() => announcer.changed());
  }
  return {
    card,
    replica,
    roster,
    runtime,
    aggregator,
    orchestrator,
    general,
    sets,
    retention,
    isAlive: () => isAlive,
    start: async () => {
      await replica.start();
      await recordCard();
      if (sets) {
        await sets.load();
        await general?.prepare();
      }
      if (!isAlive) return;
      network.dial(card.peer);
      logSync.start();
      retention?.start();
      announcer.start();
      sweeper?.start();
      await orchestrator?.start();
      void controller?.start();
      await permissions?.start();
      await effects?.start();
      await notifier?.start();
      await ciComments?.start();
      await replies?.start();
      if (writer) void writer.start();
      await publisher?.start();
      await checks?.start();
      reconciler?.start();
      await general?.start();
    },
    stop: async () => {
      announcer.announceShutdown();
      await general?.stop();
      await reconciler?.stop();
      await checks?.stop();
      await publisher?.stop();
      await replies?.stop();
      await notifier?.stop();
      await ciComments?.stop();
      await effects?.stop();
      await permissions?.stop();
      await controller?.stop();
      await orchestrator?.stop();
      await sweeper?.stop();
      aggregator?.close('this node is shutting down');
      await aggregator?.drained();
      await logSync.waitForReplication(HAND_ON_MS);
      announcer.stop();
      await retention?.stop();
      logSync.stop();
      dispatcher.stop();
      roster.stop();
      await replica.stop();
    },
    kill: () => {
      isAlive = false;
    },
  };
}

/** Cluster that admits runs which write to the only repository. */
const HOME = 'us';
/** Every minute instead of every five, to save time. */
export const SWEEP = { everyMs: 60_000, horizonMs: 3 * 86_400_000 } as const;
/** Same value as in daemon/node/core.ts. */
const HAND_ON_MS = 4_000;

function withCards(roster: Roster, read: (card: NodeCard) => NodeCard): Roster {
  return {
    members: () =>
      roster.members().map((each) => ({ ...each, presence: { ...each.presence, card: read(each.presence.card) } })),
    onChange: (listener) => roster.onChange(listener),
  };
}

function withoutParking(note: Note): Note {
  return note.type === 'running' ? { ...note, isParked: undefined } : note;
}

function lastEpoch(fresh: Epoch, earlier: readonly Epoch[]): Epoch {
  return [...earlier].sort(compareText).at(-1) ?? fresh;
}

function leftOutBy(plant: Plant | undefined): NonNullable<LogSyncOptions['without']> {
  if (plant === 'no anti-entropy') return ['exchange', 'hints'];
  return plant === 'gossip only' ? ['links', 'exchange'] : [];
}

/** Whether the node's own log says that it accepted, started or ended the task. */
function isPromised(tables: Tables, { eventId, slot }: Offer): boolean {
  return (
    listRecordPositions(eventId, tables, { types: ['accepted', 'started', 'done', 'superseded'], slot }).length > 0
  );
}

function handlerOf(late: Partial<DispatchHandler>): DispatchHandler {
  return {
    offer: async (from, offer) =>
      late.offer?.(from, offer) ?? { type: 'refuse', reason: 'this node has no general', final: true },
    note: (from, note) => late.note?.(from, note),
  };
}

function observed(dispatcher: MeshDispatcher, { card }: SimNodeOptions, probe: Probe): Dispatcher {
  return {
    offer: async (peer, offer) => {
      const answered = probe.offering(card.name, peer, offer);
      try {
        const reply = await dispatcher.offer(peer, offer);
        answered(reply.type);
        return reply;
      } catch (error) {
        answered('unreachable');
        throw error;
      }
    },
    note: (peer, note) => dispatcher.note(peer, note),
  };
}

/** A floor can only lie at a credential, which the daemon records whenever it is renewed. */
export async function sweep({ replica, retention, runtime, card }: SimNode): Promise<void> {
  if (replica.lacksCredential) await replica.append({ type: 'card', at: runtime.wall(), card });
  await retention?.sweep();
}

function listProjections({ expiresOpenSubjects }: Partial<Office> = {}): readonly Projection[] {
  if (expiresOpenSubjects === undefined) return PROJECTIONS;
  return PROJECTIONS.map((projection) => ({
    ...projection,
    async *listOpenSubjects(tables, cutoff) {
      if (!expiresOpenSubjects()) yield* projection.listOpenSubjects?.(tables, cutoff) ?? [];
    },
  }));
}
