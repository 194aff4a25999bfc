import type { ReviewStateParts } from '../../../agents/review/queries/review-state.ts';
import { loadGenerals } from '../../../daemon/adapters/templates/generals.ts';
import { GENERALS } from '../../../protocols/generals.ts';
import type { NodeCard } from '../../../protocols/presence.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import type { ReviewerMode } from '../../../protocols/work/review-team.ts';
import { readDelivery } from '../../../roles/aggregator/delivery.ts';
import { mergeRoutes } from '../../../roles/orchestrator/routing/routes.ts';
import type { EffectKind } from '../../../roles/ports/effects.ts';
import type { Forge } from '../../../roles/ports/forge/forge.ts';
import type { Delivery } from '../../../roles/ports/ingest.ts';
import type { Model } from '../../../roles/ports/models/model.ts';
import type { Journal } from '../../../roles/ports/store/journal.ts';
import { rangeRows } from '../../../roles/replica/tables/rows.ts';
import { signatureOf } from '../../support/github.ts';
import { SimClock } from '../whole/clock.ts';
import type { Probe } from '../whole/probe.ts';
import type { NodeSpec } from '../whole/schedule.ts';
import { type Office, type OptIn, type SimNode, sweep } from '../whole/sim-node.ts';
import { wallAt } from '../whole/sim-runtime.ts';
import { Trace } from '../whole/trace.ts';
import { World } from '../whole/world.ts';
import { TeamGitHub } from './github.ts';
import { TeamModel } from './mind.ts';
import { BOT } from './payloads.ts';

const SECRET = 'of the hook';
export const NODES: readonly NodeSpec[] = [
  { name: 'gate', cluster: 'eu', role: 'aggregator', offers: [] },
  { name: 'desk', cluster: 'eu', role: 'orchestrator', offers: [] },
  { name: 'staff', cluster: 'eu', role: 'general', offers: GENERALS.map(({ name }) => name) },
];
/** The `card` of a node that has no model. */
export const WITHOUT_MODEL: Partial<NodeCard> = { models: [] };
/** The `card` of a node that has no credential for GitHub. */
export const WITHOUT_FORGE: Partial<NodeCard> = {
  asksGitHub: undefined,
  writes: undefined,
  answersQuestions: undefined,
};
const LOOK_EVERY_MS = 1_000;
const PROGRESS_MS = 20_000;
const QUIET_MS = 5_000;
/** GitHub's time limit for an answer. */
const ANSWER_MS = 10_000;
const DOWN_MS = 3_000;
const LONGEST_MS = 3_600_000;

export interface OfficeOptions {
  /** Answers in place of `model`. */
  readonly model?: Model;
  /** Changes what the mesh reads from GitHub. */
  readonly forge?: (forge: Forge) => Forge;
  /** Effects that the mesh may have. Default: all. */
  readonly kinds?: readonly EffectKind[];
  /** Default: `NODES`. Each has a model and a credential, unless its `card` says otherwise. */
  readonly nodes?: readonly NodeSpec[];
  /** Names of the nodes that write the data of a release without reconciliation, until they are upgraded. */
  readonly older?: readonly string[];
  /** `routing.reviewers`. */
  readonly reviewers?: ReviewerMode;
  /** `node.retention`. Default: records never expire. */
  readonly keepMs?: number;
  readonly seed?: number;
  /** Replaces `reviewers`. Default: the nodes know nothing of applied sets. */
  readonly optIn?: OptIn;
  /** Plants a bug in what the nodes record. */
  readonly journal?: (journal: Journal) => Journal;
  /** Changes the parts of one node. */
  readonly equip?: (name: string, office: Office) => Office;
  /** Names of the nodes that do not run until `start`. */
  readonly late?: readonly string[];
}

/**
 * The mesh of one organisation with one node per role, on a simulated clock, connected to an in-memory GitHub. Uses the
 * built-in generals and prompts.
 */
export class OfficeMesh {
  readonly github: TeamGitHub;
  readonly model: TeamModel;
  /** All records in the nodes' logs, without duplicates. */
  readonly records: readonly MeshRecord[];
  /** Returns the delays, in milliseconds, after which a webhook is sent once each. Default: at once, until answered. */
  weather: (() => readonly number[]) | undefined;
  /** Name of the aggregator that receives webhooks. */
  receiver = 'gate';
  readonly #world: World;
  readonly #writers = new Map<MeshRecord, string>();
  #sent = 0;
  #skippedMs = 0;
  /** Number of unanswered webhooks. */
  #pending = 0;

  static async open(options: OfficeOptions = {}): Promise<OfficeMesh> {
    const { templates, manifests } = await loadGenerals();
    return new OfficeMesh({ templates, manifests }, options);
  }

  private constructor(
    generals: Pick<Awaited<ReturnType<typeof loadGenerals>>, 'templates' | 'manifests'>,
    options: OfficeOptions,
  ) {
    const {
      model,
      kinds,
      forge = (same) => same,
      nodes = NODES,
      older = [],
      late = [],
      equip,
      keepMs,
      seed = 1,
    } = options;
    const clock = new SimClock();
    const records: MeshRecord[] = [];
    const troubles: string[] = [];
    const probe: Probe = {
      committed: (node, record, _position, own) => {
        if (!own) return;
        records.push(record);
        this.#writers.set(record, node);
      },
      offering: () => () => {},
      promised: () => {},
      trouble: (node, phrase, facts) => troubles.push(`${node}: ${phrase} ${JSON.stringify(facts)}`),
      ended: (node, problem) => troubles.push(`${node} ended: ${problem}`),
    };
    this.records = records;
    this.troubles = troubles;
    this.model = new TeamModel();
    this.github = new TeamGitHub(
      (event, payload) => this.tell(event, payload),
      () => new Date(this.wall).toISOString(),
    );
    const office = {
      routes: mergeRoutes([], { reviewers: options.reviewers }),
      adapters: Object.fromEntries(
        Object.entries(this.github.adapters()).filter(([kind]) => kinds?.some((each) => each === kind) ?? true),
      ),
      forge: forge(this.github.forge()),
      feed: this.github.feed(),
      journal: options.journal,
      approvers: { isOwn: (login: string) => login === BOT },
      generals: {
        ...generals,
        model: model ?? this.model,
        offline: 'findings' as const,
        threads: this.github.threads(),
      },
    };
    const specs = nodes.map((spec) => {
      const version = older.includes(spec.name) ? {} : { reconcilesSince: wallAt(0) };
      return { ...spec, card: { ...describeNode(spec, 'comment' in office.adapters), ...version, ...spec.card } };
    });
    this.#world = new World(
      specs,
      { seed, mode: 'copied', keepMs, office, equip, optIn: options.optIn },
      { clock, probe, trace: new Trace() },
    );
    for (const { name } of nodes) if (!late.includes(name)) this.start(name);
  }

  /** Everything that would need an operator's attention. */
  readonly troubles: readonly string[];

  /** Simulated milliseconds since the start. */
  get now(): number {
    return this.#world.clock.now;
  }

  /** The nodes' wall clock. */
  get wall(): number {
    return wallAt(this.now) + this.#skippedMs;
  }

  /** Advances only the wall clocks, and lets every node sweep. Needs `skipsTime`. */
  async skip(ms: number): Promise<void> {
    this.#skippedMs += ms;
    for (const host of this.#world.hosts.values()) host.aheadMs = this.#skippedMs;
    // Peers report what they have stored only now and then.
    await this.pass(PROGRESS_MS);
    await this.during(Promise.all(this.#world.running().map(sweep)));
  }

  /** Sends a webhook as GitHub does. */
  tell(event: string, payload: object): void {
    const body = Buffer.from(JSON.stringify(payload));
    const headers = {
      'x-github-event': event,
      'x-github-delivery': `delivery-${++this.#sent}`,
      'x-hub-signature-256': signatureOf(SECRET, body),
    };
    const receivedAt = this.wall;
    const delivery = readDelivery({ source: 'github', headers, body, receivedAt }, { secrets: [SECRET], org: 'acme' });
    if (this.weather === undefined) {
      this.#pending += 1;
      this.#deliver(delivery);
    }
    for (const ms of this.weather?.() ?? []) {
      this.#world.clock.after(
        ms,
        () => void this.#world.host(this.receiver).node?.aggregator?.admit(delivery, 'github'),
      );
    }
  }

  start(name: string): void {
    this.#world.boot(this.#world.host(name));
  }

  /** Returns the name of the node that wrote one of the `records`. */
  writerOf(record: MeshRecord): string | undefined {
    return this.#writers.get(record);
  }

  /** Returns a running node. */
  nodeOf(name: string): SimNode {
    const { node } = this.#world.host(name);
    if (node === undefined) throw new Error(`${name} is down`);
    return node;
  }

  /** Restarts a node with the current build. */
  upgrade(name: string): void {
    this.reconfigure(name, { reconcilesSince: wallAt(this.#world.clock.now) });
  }

  /** Restarts a node with other settings. */
  reconfigure(name: string, changes: Partial<NodeCard>): void {
    const host = this.#world.host(name);
    host.card = { ...host.card, ...changes };
    this.killIn(0, name);
  }

  /** Returns what a running node knows. */
  partsOf(name: string): ReviewStateParts {
    const { replica } = this.nodeOf(name);
    return { journal: replica, tables: replica.tables, runtime: { wall: () => this.wall } };
  }

  /** Lets time pass until the promise is settled: a simulated disk needs it. */
  async during<T>(work: Promise<T>): Promise<T> {
    let isSettled = false;
    const watched = work.finally(() => {
      isSettled = true;
    });
    while (!isSettled) await this.pass(10);
    return watched;
  }

  /** Sends a delivery, and repeats it if it was not answered, as the sweeper requests from GitHub. */
  #deliver(delivery: Delivery): void {
    const { clock } = this.#world;
    const node = this.#world.host(this.receiver).node;
    let isAnswered = false;
    clock.after(ANSWER_MS, () => !isAnswered && this.#deliver(delivery));
    void node?.aggregator?.admit(delivery, 'github').then(() => {
      if (!node.isAlive() || isAnswered) return;
      isAnswered = true;
      this.#pending -= 1;
    });
  }

  /** Kills a node after this many simulated milliseconds; it restarts soon after. */
  killIn(ms: number, name: string, downMs = DOWN_MS): void {
    const { clock } = this.#world;
    clock.after(ms, () => {
      const host = this.#world.host(name);
      if (host.node === undefined) return;
      this.#world.end(host, 'closed');
      host.disk = host.disk.afterKill();
      clock.after(downMs, () => this.#world.boot(host));
    });
  }

  /** Lets simulated time pass. */
  async pass(ms: number): Promise<void> {
    await this.#world.clock.runUntil(this.#world.clock.now + ms);
  }

  /** Resolves when that much simulated time has passed. */
  pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.#world.clock.after(ms, resolve));
  }

  /** Waits until every event has settled and nothing more is written. */
  async rest(): Promise<void> {
    const { clock } = this.#world;
    const end = clock.now + LONGEST_MS;
    let quietSince = clock.now;
    let seen = -1;
    while (clock.now < end) {
      await clock.runUntil(clock.now + LOOK_EVERY_MS);
      const isAtWork = this.#pending > 0 || (await this.#open()) > 0 || this.records.length !== seen;
      if (isAtWork) quietSince = clock.now;
      seen = this.records.length;
      if (clock.now - quietSince >= QUIET_MS) return;
    }
    throw new Error(`the mesh does not come to rest: ${await this.#open()} events are open`);
  }

  async #open(): Promise<number> {
    const tables = this.#world.host('desk').node?.replica.tables;
    return tables === undefined ? 0 : (await rangeRows(tables, 'open')).length;
  }
}

/** What the daemon announces on a node with a model and a credential, as in daemon/node/core.ts. */
function describeNode({ role }: NodeSpec, writesComments: boolean): Partial<NodeCard> {
  const isGeneral = role === 'general';
  return {
    asksGitHub: true,
    forges: [],
    models: isGeneral ? ['scripted/reviewer'] : [],
    ...(isGeneral && writesComments && { answersQuestions: true }),
  };
}
