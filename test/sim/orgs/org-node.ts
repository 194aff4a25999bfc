import { processLentEvent } from '../../../agents/handlers.ts';
import { OrgBorder } from '../../../daemon/adapters/mesh/border/border.ts';
import { createDispatcher } from '../../../daemon/adapters/mesh/dispatch/dispatcher.ts';
import { FilePolicy } from '../../../daemon/adapters/orgs/file-policy.ts';
import { CAPABILITIES, PROJECTIONS } from '../../../daemon/node/agents.ts';
import { composeOrgWork, type OrgWork, type OrgWorkCore } from '../../../daemon/node/orgs/org-work.ts';
import { sleep } from '../../../lib/sleep.ts';
import { errorMessage, MeshError } from '../../../protocols/errors.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import type { EventId, PeerId } from '../../../protocols/ids.ts';
import type { BorderReply, BorderRequest } from '../../../protocols/orgs/border.ts';
import { orgUsageAccount, parseRequestingOrg } from '../../../protocols/orgs/lent-work.ts';
import type { NodeCard } from '../../../protocols/presence.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import { Acknowledger } from '../../../roles/aggregator/acknowledger.ts';
import { Aggregator } from '../../../roles/aggregator/aggregator.ts';
import { LentCodes } from '../../../roles/border/lent-codes.ts';
import { OfferCounter } from '../../../roles/border/offer-counter.ts';
import { General } from '../../../roles/general/general.ts';
import type { Analysis } from '../../../roles/general/workflow/analysis.ts';
import type { AgentHandler } from '../../../roles/general/workflow/runner.ts';
import { Announcer } from '../../../roles/membership/announcer.ts';
import { MeshRoster } from '../../../roles/membership/roster.ts';
import { Orchestrator } from '../../../roles/orchestrator/orchestrator.ts';
import { mergeRoutes } from '../../../roles/orchestrator/routing/routes.ts';
import { NO_PRESSURE } from '../../../roles/policy/pressure.ts';
import type { DispatchHandler } from '../../../roles/ports/mesh/dispatcher.ts';
import type { Border } from '../../../roles/ports/orgs/border.ts';
import type { Identity, Runtime } from '../../../roles/ports/runtime.ts';
import type { BlobStore, Blobs } from '../../../roles/ports/store/blobs.ts';
import { replicateKeys } from '../../../roles/replica/queries/lent-texts.ts';
import type { Replica } from '../../../roles/replica/replica.ts';
import { BlobSync } from '../../../roles/replica/sync/blob-sync.ts';
import { LogSync } from '../../../roles/replica/sync/log-sync.ts';
import { Readiness } from '../../../roles/replica/sync/readiness.ts';
import { listRecordPositions } from '../../../roles/replica/tables/record-positions.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { defaultParts, withHandlers } from '../../fakes/agent-parts.ts';
import { HonestReplica } from '../../fakes/honest-replica.ts';
import type { Chance } from '../whole/chance.ts';
import type { SimDisk } from '../whole/disk.ts';
import type { SimNetwork } from '../whole/network.ts';
import { SILENT_METER } from '../whole/sim-runtime.ts';
import type { BorderNet } from './border-net.ts';
import type { OrgNodeSpec } from './plan.ts';
import { type OrgPlant, plantedCredentials, plantedPolicy } from './plants.ts';
import { SimMembership, type SimMembershipParts } from './sim-membership.ts';
import { LENT, type OrgName, OWN, partnerOf, type Terms } from './terms.ts';

export interface OrgNodeParts
  extends Pick<SimMembershipParts, 'ownKey' | 'files' | 'lists' | 'enrol' | 'learnt' | 'identity'> {
  readonly spec: OrgNodeSpec;
  readonly plant: OrgPlant | undefined;
  readonly disk: SimDisk;
  readonly blobs: BlobStore;
  readonly network: SimNetwork;
  readonly net: BorderNet;
  readonly runtime: Runtime;
  readonly chance: Chance;
  readonly isAlive: () => boolean;
  /** What `orgs.yaml` contains now. */
  readonly policyFile: () => { readonly text: string; readonly terms: Terms };
  readonly committed: (record: MeshRecord, own: boolean) => void;
  /** Called with each request of this node to another org. */
  readonly asks: (request: BorderRequest) => void;
  /** Replaces an answer to another org, if this node lies now. */
  readonly answers: (request: BorderRequest, reply: BorderReply) => BorderReply;
  readonly worked: (eventId: string) => void;
  readonly ended: (problem: string) => void;
}

/** One process. */
export interface OrgNode {
  readonly replica: Replica;
  readonly roster: MeshRoster;
  readonly runtime: Runtime;
  readonly aggregator: Aggregator | undefined;
  readonly orchestrator: Orchestrator | undefined;
  readonly membership: SimMembership;
  /** What the policy that this node follows allows, and since when. */
  readonly terms: () => { readonly now: Terms; readonly before: Terms; readonly since: number };
  start(): Promise<void>;
  /** Stops in an orderly way, as on SIGTERM. */
  stop(): Promise<void>;
}

/**
 * Joins the parts of a node like daemon/node/core.ts and daemon/node/roles.ts. Everything between two orgs is real but
 * the sockets.
 * @throws MeshError `policy-invalid`
 */
export async function orgNode(parts: OrgNodeParts): Promise<OrgNode> {
  const { spec, plant, disk, network, runtime, identity, policyFile } = parts;
  const { org, roles } = spec;
  const card = cardOf(spec, identity);
  const files = { read: async () => Buffer.from(policyFile().text) };
  const policy = await FilePolicy.open({ file: '/orgs.yaml', self: org }, { runtime, redact: maskSecrets, files });
  const { terms: first } = policyFile();
  let terms = { now: first, before: first, since: 0 };
  policy.onChange(() => {
    terms = { now: policyFile().terms, before: terms.now, since: runtime.monotonic() };
  });
  const meter = SILENT_METER;
  const storage = { disk, tables: disk, projections: PROJECTIONS };
  const replica = new HonestReplica({ card }, { redact: (text: string) => text, ...storage, identity, runtime, meter });
  replica.onFatal((error) => parts.isAlive() && parts.ended(errorMessage(error)));
  replica.onCommit((entries) => {
    for (const { decoded, own } of entries) if (parts.isAlive() && decoded.ok) parts.committed(decoded.record, own);
  });
  const { tables } = replica;
  const mesh = network.join(card.peer);
  const late: OrgWorkCore['late'] = {};
  const dispatcher = createDispatcher({ self: card.peer }, { mesh, runtime, handler: handlerOf(late) });
  const roster = new MeshRoster({ self: card.peer }, { mesh, runtime });
  const isOfOrg = (peer: PeerId) => roster.members().some((member) => member.peer === peer);
  const members = () => roster.members().flatMap(({ peer }) => (peer === card.peer ? [] : [peer]));
  const logSync = new LogSync({ self: card.peer }, { replica, mesh, runtime, meter, isOfOrg, members });
  roster.onChange(() => logSync.onOrgChanged());
  const { isReady } = new Readiness({}, { sync: logSync, runtime });
  const status = () => ({ ready: isReady(), load: late.load?.() ?? [] });
  const announcer = new Announcer({ self: card }, { mesh, roster, runtime, epoch: () => replica.epoch, status });
  const writersOf = (eventId: EventId) =>
    listRecordPositions(eventId, tables).flatMap(({ origin }) => (origin === card.peer ? [] : [origin]));
  const blobs = new BlobSync({ store: parts.blobs, mesh, runtime, writersOf });
  if (roles.includes('orchestrator')) replicateKeys(replica, blobs);
  const common = { journal: replica, tables, runtime, meter, blobs };
  const acknowledger = new Acknowledger({ ack: 'peer' }, { copies: logSync.copies, runtime, meter });
  const aggregator = roles.includes('aggregator') ? new Aggregator({}, { ...common, acknowledger }) : undefined;
  const orchestrator = roles.includes('orchestrator')
    ? new Orchestrator(
        { self: card, routes: routesOf(org) },
        {
          ...common,
          roster,
          dispatcher,
          capabilities: CAPABILITIES,
          share: (to, general, event) => policy.share(to, general, event),
        },
      )
    : undefined;
  if (orchestrator) late.note = (from, note) => orchestrator.note(from, note);
  const membership = new SimMembership({ ...parts, org, policy });
  let work: OrgWork | undefined;
  const borrowed = {
    handlerOf: (name: string) => work?.handlerOf(name),
    isDecided: (task: Parameters<OrgWork['isDecided']>[0]) => work?.isDecided(task) ?? true,
  };
  const general = roles.includes('general')
    ? new General(
        { self: card, generals: card.generals },
        withHandlers({
          ...defaultParts(card),
          ...common,
          dispatcher,
          isReady,
          borrowed,
          handler: workOf(parts, replica, blobs),
          templates: { render: (name) => name },
        }),
      )
    : undefined;
  if (general) {
    late.offer = (from, offer) => general.offer(from, offer);
    late.load = () => general.load();
    general.onChange(() => announcer.changed());
  }
  if (orchestrator) {
    const members = () => roster.members();
    const within = { self: card.peer, org, mesh, runtime, members };
    const counter = new OfferCounter(within);
    const codes = new LentCodes({ ...within, mayRun: () => true });
    const core = { card, replica, blobs, runtime, dispatcher, announcer, late, roster, metrics: meter };
    const openFor = (from: string) =>
      disk.eventIds().filter((id) => id.startsWith(`org-${from}:`) && tables.get('open', id) !== undefined).length;
    const credentials = plantedCredentials(plant, membership.credentials);
    const planted = plantedPolicy(plant, policy, openFor);
    work = composeOrgWork(
      { ...core, redact: maskSecrets, store: { tables }, pressure: { now: NO_PRESSURE } },
      {
        policy: planted,
        credentials,
        border: borderOf(parts, { credentials, policy }),
        counter,
        codes,
        repository: async (name) => ({ url: `https://git.example/${name}.git` }),
        orchestrator,
        general,
      },
    );
  }
  return {
    replica,
    roster,
    runtime,
    aggregator,
    orchestrator,
    membership,
    terms: () => terms,
    start: async () => {
      await replica.start();
      await membership.start();
      await replica.append({ type: 'card', at: Math.max(0, runtime.wall()), card });
      policy.start();
      network.dial(card.peer);
      logSync.start();
      announcer.start();
      await orchestrator?.start();
      await general?.start();
      await work?.start();
    },
    stop: async () => {
      announcer.announceShutdown();
      await work?.stop();
      await general?.stop();
      await orchestrator?.stop();
      aggregator?.close('this node is shutting down');
      await aggregator?.drained();
      await logSync.waitForReplication(HAND_ON_MS);
      announcer.stop();
      logSync.stop();
      dispatcher.stop();
      roster.stop();
      await replica.stop();
    },
  };
}

/** As in daemon/node/core.ts. */
const HAND_ON_MS = 4_000;

function cardOf({ name, org, roles, offers }: OrgNodeSpec, { peer }: Identity): NodeCard {
  const generals = offers.map((general) => ({ name: general, specialisations: [], concurrency: 3, capacity: 12 }));
  return {
    peer,
    name,
    org,
    cluster: 'prod',
    region: 'eu',
    roles: [...roles],
    generals,
    version: '0.1.0',
  };
}

function handlerOf(late: OrgWorkCore['late']): DispatchHandler {
  return {
    offer: async (from, offer) =>
      late.offer?.(from, offer) ?? { type: 'refuse', reason: 'this node has no general', final: true },
    note: (from, note) => late.note?.(from, note),
  };
}

/** New pull requests are always lent, comments only if no own general has room. */
function routesOf(org: OrgName) {
  const partner = partnerOf(org);
  return mergeRoutes(
    [
      { name: 'lent', match: { kind: 'pr_created' }, generals: [LENT], orgs: [partner] },
      { name: 'own', match: { kind: 'issue_opened' }, generals: [OWN] },
      { name: 'either', match: { kind: 'issue_commented' }, generals: [LENT], orgs: ['self', partner] },
      { name: 'both', match: { kind: 'needs_attention' }, generals: [OWN, `${LENT}-at-${partner}`] },
    ],
    { defaults: false },
  );
}

function borderOf(
  { spec: { name, org }, identity: { peer }, runtime, net, asks, answers }: OrgNodeParts,
  parts: Pick<ConstructorParameters<typeof OrgBorder>[1], 'credentials' | 'policy'>,
): Border & { start(): Promise<void>; stop(): Promise<void> } {
  const caller = { name, org, peer, runtime };
  const openHost = async (hooks: Parameters<BorderNet['open']>[1]) => net.open(caller, hooks);
  const border = new OrgBorder({ announce: [] }, { ...parts, runtime, meter: SILENT_METER, openHost });
  return {
    ask: (to, request, signal) => {
      asks(request);
      return border.ask(to, request, signal);
    },
    serve: (answer) =>
      border.serve(async (from, request, signal) => answers(request, await answer(from, request, signal))),
    start: () => border.start(),
    stop: () => border.stop(),
  };
}

const WORKS_MS = { from: 200, to: 5_000 } as const;
const FAILS = 3;
const TOKENS = 500;

/** Returns the work of every general here: it takes a while, costs tokens, fails at times, and says what it was about. */
function workOf({ runtime, chance, worked }: OrgNodeParts, journal: Replica, blobs: Blobs): AgentHandler {
  return async (_runner, { event: given, general, assignment, signal }) => {
    const from = parseRequestingOrg(given.id);
    const work = async (event: MeshEvent): Promise<Analysis> => {
      await sleep(runtime, chance.whole(WORKS_MS.from, WORKS_MS.to), signal);
      if (chance.percent(FAILS))
        throw new MeshError('template-failed', { template: 'a', problem: 'a name is missing' });
      if (from !== undefined && assignment !== undefined) {
        const { eventId, slot } = assignment;
        const about = { general: general.name, repository: orgUsageAccount(from), provider: 'simulated', model: 'one' };
        const usage = { modelClass: 'small', promptTokens: TOKENS, completionTokens: 0, costNanoUsd: 0 } as const;
        const at = Math.max(0, Math.round(runtime.wall()));
        await journal.append({ type: 'usage', at, eventId, slot, ...about, ...usage });
      }
      worked(event.id);
      return {
        answer: { summary: `about ${event.id}`, findings: [], recommendations: [], confidence: 1 },
        engine: 'model',
        model: 'one',
        usage: { promptTokens: TOKENS, completionTokens: 0, costUsd: 0 },
      };
    };
    return from === undefined
      ? work(given)
      : processLentEvent(given, work, { blobs, tables: journal.tables, runtime, redact: maskSecrets });
  };
}
