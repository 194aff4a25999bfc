import assert from 'node:assert/strict';
import { loadGenerals } from '../../../daemon/adapters/templates/generals.ts';
import type { EventId } from '../../../protocols/ids.ts';
import type { NodeCard } from '../../../protocols/presence.ts';
import { DAY_MS, HOUR_MS } from '../../../protocols/time.ts';
import { readDelivery } from '../../../roles/aggregator/delivery.ts';
import { mergeRoutes } from '../../../roles/orchestrator/routing/routes.ts';
import type { DeliveryRequest } from '../../../roles/ports/ingest.ts';
import type { Model } from '../../../roles/ports/models/model.ts';
import { getRow } from '../../../roles/replica/tables/rows.ts';
import { MemoryForge } from '../../fakes/memory-forge.ts';
import { replyWith } from '../../fakes/scripted-model.ts';
import { SimChat } from '../../fakes/sim-chat.ts';
import { type ModelRequest, Transcript, type Webhook } from '../../support/alerting/transcript.ts';
import { bearerRequest } from '../../support/alerts.ts';
import { requestOf, SECRET } from '../../support/deliveries.ts';
import { type Chance, chanceOf } from '../whole/chance.ts';
import { SimClock } from '../whole/clock.ts';
import type { Probe } from '../whole/probe.ts';
import type { NodeSpec } from '../whole/schedule.ts';
import { type Office, type SimNode, sweep } from '../whole/sim-node.ts';
import { wallAt } from '../whole/sim-runtime.ts';
import { Trace } from '../whole/trace.ts';
import { World } from '../whole/world.ts';

const OPS: Partial<NodeCard> = { roles: ['aggregator', 'orchestrator'], notices: ['ops'] };
const AGENTS: Partial<NodeCard> = { models: ['scripted/small'], tools: ['kubernetes'] };
export const NODES: readonly NodeSpec[] = [
  { name: 'one', cluster: 'eu', role: 'aggregator', offers: [], card: OPS },
  { name: 'two', cluster: 'eu', role: 'aggregator', offers: [], card: OPS },
  { name: 'agents', cluster: 'eu', role: 'general', offers: ['triage-general', 'priority-general'], card: AGENTS },
];
/** A general that starts with an empty disk when a test calls `join`. */
const NEWCOMER: NodeSpec = {
  name: 'newcomer',
  cluster: 'eu',
  role: 'general',
  offers: ['triage-general', 'priority-general'],
  card: AGENTS,
};
const RETRY_MS = 2_000;
/** One sweep of the retention replaces all those of this much skipped time. */
const SWEEP_MS = 11 * HOUR_MS;

const { templates, manifests } = await loadGenerals();

interface MeshOptions {
  readonly hasChat?: boolean;
  readonly keepMs?: number;
  readonly expiresOpenSubjects?: boolean;
  /** Returns what differs in the model's answer to an investigation, or throws as the model. */
  readonly judge?: (request: ModelRequest) => object;
  readonly journal?: Office['journal'];
}

/** Whole simulated nodes with default settings, between a sender of alerts, a channel and a scripted model. */
export class AlertMesh {
  readonly clock = new SimClock();
  readonly transcript: Transcript = new Transcript(() => wallAt(this.clock.now) + this.#skippedMs);
  /** What the nodes have logged as errors. */
  readonly troubles: string[] = [];
  readonly endingRecords = new Set<string>();
  /** When a node last stored an event or a task's result, or wrote to the channel. */
  activeAt = 0;
  readonly #chance: Chance;
  readonly #world: World;
  readonly #chat = new SimChat({ node: (name) => asPoster(this.#world.host(name).node ?? assert.fail(name)) });
  #skippedMs = 0;
  #sweptAt = 0;
  readonly #events: { readonly id: EventId; readonly at: number }[] = [];

  readonly #hasChat: boolean;

  constructor(seed: number, options: MeshOptions = {}) {
    const { hasChat = true, keepMs = 7 * DAY_MS, expiresOpenSubjects = false, judge, journal } = options;
    this.#hasChat = hasChat;
    const { clock, transcript } = this;
    this.#chance = chanceOf(seed).fork('outside');
    const model: Model = {
      turn: async (request) => {
        const answer = transcript.answer(request.messages.map(({ text }) => text).join('\n'));
        const asked = transcript.requests.at(-1);
        const changes = asked?.diagnosis === undefined ? {} : judge?.(asked);
        await new Promise<void>((resolve) => clock.after(this.#chance.whole(1_000, 20_000), resolve));
        return replyWith(request, { value: { ...answer.value, ...changes } });
      },
    };
    const probe: Probe = {
      committed: (_node, record) => {
        if (record.type === 'outcomes' && record.endings) this.endingRecords.add(JSON.stringify(record));
        if (record.type === 'event') this.#events.push({ id: record.event.id, at: record.at });
        if (record.type === 'event' || record.type === 'done') this.activeAt = clock.now;
      },
      offering: () => () => {},
      promised: () => {},
      trouble: (node, phrase, facts) => this.troubles.push(`trouble: ${node}: ${phrase} ${JSON.stringify(facts)}`),
      ended: (node, problem) => this.troubles.push(`trouble: ${node} ended: ${problem}`),
    };
    const office = {
      // No general here works on merges.
      routes: mergeRoutes([]).map((route) =>
        route.generals.includes('deployment-general') ? { ...route, generals: [] } : route,
      ),
      adapters: {},
      skipsTime: true,
      journal,
      expiresOpenSubjects: () => expiresOpenSubjects,
      forge: new MemoryForge({}),
      generals: { model, templates, manifests },
    };
    this.#world = new World(
      [...NODES, NEWCOMER],
      { seed, mode: 'copied', keepMs, office },
      { clock, probe, trace: new Trace() },
    );
    this.#chat.onPost = this.#chat.onEdit = () => {
      this.activeAt = clock.now;
      for (const message of this.#chat.messages()) transcript.see(message);
    };
    for (const { name } of NODES) this.#boot(name);
  }

  /** Whether a node is down, or an event is open. */
  get isBusy(): boolean {
    const nodes = this.#world.running();
    return nodes.length < NODES.length || nodes.some(({ orchestrator }) => orchestrator?.stats().open);
  }

  /** Whether the retention has removed the first event from every node. A later one may have its id. */
  get hasForgotten(): boolean {
    const { id, at } = this.#events[0] ?? assert.fail('no event was stored');
    return this.#world.running().every(({ replica }) => getRow(replica.tables, 'ids', id)?.at !== at);
  }

  /** Whether every node has cut some event from its log. A copy stays while the event's group fires. */
  get hasCutLogs(): boolean {
    return this.#world.running().every(({ replica }) =>
      this.#events.some(({ id, at }) => {
        const row = getRow(replica.tables, 'ids', id);
        return row?.at !== at || row.seq < (replica.floorOf(row)?.length ?? 0);
      }),
    );
  }

  send(body: Webhook['body']): void {
    this.transcript.webhooks.push({ at: this.transcript.now(), body });
    this.#deliver(bearerRequest('alertmanager', body));
  }

  sendFromGitHub(event: string, payload: object): void {
    this.#deliver(requestOf(JSON.stringify(payload), { event, delivery: `delivery-${this.transcript.now()}` }));
  }

  join(): void {
    this.#boot(NEWCOMER.name);
  }

  node(name: string): SimNode {
    return this.#world.host(name).node ?? assert.fail(`${name} is down`);
  }

  kill(name: string, downMs: number): void {
    const host = this.#world.host(name);
    this.transcript.kills.push(this.transcript.now());
    this.#world.end(host, 'closed');
    host.disk = host.disk.afterKill();
    this.clock.after(downMs, () => this.#boot(name));
  }

  /** Advances only the wall clocks, which saves the heartbeats of that time. */
  skip(ms: number): void {
    this.#skippedMs += ms;
    for (const host of this.#world.hosts.values()) host.aheadMs = this.#skippedMs;
    if (this.#skippedMs < this.#sweptAt + SWEEP_MS) return;
    this.#sweptAt = this.#skippedMs;
    for (const node of this.#world.running()) void sweep(node);
  }

  /** Goes to any ready aggregator, as through a load balancer, until one has acknowledged it. */
  #deliver(sent: DeliveryRequest): void {
    const ready = this.#world.running().filter((node) => node.aggregator && findOwnPresence(node)?.ready);
    const node = ready[this.#chance.whole(0, ready.length - 1)];
    const request = { ...sent, receivedAt: this.transcript.now() };
    const cancel = this.clock.after(RETRY_MS, () => this.#deliver(sent));
    void node?.aggregator
      ?.admit(readDelivery(request, { secrets: [SECRET], org: 'acme' }), sent.source)
      .then(({ status }) => status !== 'refused' && node.isAlive() && cancel());
  }

  #boot(name: string): void {
    const host = this.#world.host(name);
    this.#world.boot(host);
    this.activeAt = this.clock.now;
    const { node } = host;
    // A node announces itself once its log is open.
    const attach = (): unknown =>
      node && (findOwnPresence(node) ? this.#chat.attach(name) : node.runtime.after(10, attach));
    if (node?.aggregator && this.#hasChat) attach();
  }
}

function findOwnPresence({ roster, card }: SimNode) {
  return roster.members().find(({ peer }) => peer === card.peer)?.presence;
}

function asPoster(node: SimNode) {
  return {
    ...node,
    boot: node,
    disk: node.replica.tables,
    get isCut() {
      return !node.isAlive();
    },
  };
}
