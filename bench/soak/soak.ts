import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { round } from '../percentiles.ts';
import { startScriptedModel } from '../reviews/scripted-model.ts';
import { type ByThread, describeThreads } from '../thread-cpu.ts';
import { compareSnapshots, type HeapGrowth } from './heap-growth.ts';
import { LEVEL_RULE, levelled, type SoakSample, type Verdict } from './levelled.ts';
import { SoakMesh } from './soak-mesh.ts';
import { answerReviewer, type ReviewCounts, Team } from './team.ts';

export interface SoakOptions {
  /** Number of plain webhooks. */
  readonly events: number;
  /** The webhooks are spread evenly over this time. If it is infinite, two are sent each second. */
  readonly minutes: number;
  /** How long a settled event is kept, in seconds. */
  readonly keepSeconds: number;
  /** Keeps the heap snapshots there. */
  readonly profileDir?: string;
  readonly tell: (line: string) => void;
}

export interface SoakReport {
  readonly case: 'soak';
  /** Plain webhooks that were acknowledged. */
  readonly events: number;
  /** Plain webhooks that were sent. */
  readonly wanted: number;
  readonly keepSeconds: number;
  readonly seconds: number;
  readonly samples: readonly SoakSample[];
  readonly verdict: Verdict;
  readonly rule: string;
  readonly levelled: boolean;
  /** Microseconds per plain webhook, with the reviews and the samples. */
  readonly threadMicros?: ByThread;
  readonly reviews: ReviewCounts;
  readonly growth: SoakGrowth;
  readonly failures: readonly string[];
}

/** From the end of the warm-up to the end of the run. */
export interface SoakGrowth {
  readonly fromSeconds: number;
  /** Resident memory that the nodes keep after they have written their first snapshots. */
  readonly snapshotMib: number;
  readonly nodes: Readonly<Record<string, HeapGrowth>>;
}

const WEBHOOKS_PER_SECOND = 2;
/** At the default rate, that is two pull requests a minute, which fits GitHub's 500 new comments an hour. */
const WEBHOOKS_PER_PULL = 60;
/** The load pauses while more events are open. */
const MAX_OPEN_EVENTS = 100;
const SAMPLES = 40;
/** The first quarter, which the verdict on memory ignores too. */
const WARMUP_SAMPLES = SAMPLES / 4;

/**
 * Sends webhooks at a steady rate to a mesh that also reviews pull requests. Samples its memory and disk, and compares
 * its heaps after the warm-up and at the end.
 */
export async function runSoak(options: SoakOptions): Promise<SoakReport> {
  const { events, minutes, keepSeconds, profileDir } = options;
  const perSecond = Number.isFinite(minutes) ? events / (60 * minutes) : WEBHOOKS_PER_SECOND;
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-soak-'));
  const team = await Team.start();
  const model = await startScriptedModel({ answer: answerReviewer });
  let mesh: SoakMesh | undefined;
  try {
    const isThrottled = perSecond <= WEBHOOKS_PER_SECOND;
    mesh = await SoakMesh.start({ dir, githubUrl: team.lab.url, modelUrl: model.url, keepSeconds, isThrottled });
    team.lab.hook({ url: mesh.webhookUrl.href, secret: mesh.nodes.secret });
    return await new Soak({ ...options, perSecond, snapshotDir: resolve(profileDir ?? dir) }, mesh, team).run();
  } finally {
    await mesh?.nodes.stop();
    model.stop();
    await team.lab.stop();
    await rm(dir, { recursive: true, force: true });
  }
}

interface Plan extends SoakOptions {
  readonly perSecond: number;
  readonly snapshotDir: string;
}

class Soak {
  readonly #plan: Plan;
  readonly #mesh: SoakMesh;
  readonly #team: Team;
  readonly #samples: SoakSample[] = [];
  readonly #startedAt = performance.now();
  #sent = 0;

  constructor(plan: Plan, mesh: SoakMesh, team: Team) {
    this.#plan = plan;
    this.#mesh = mesh;
    this.#team = team;
  }

  async run(): Promise<SoakReport> {
    const { events: wanted, keepSeconds, tell } = this.#plan;
    const cpu = this.#mesh.nodes.threadCpu();
    await cpu.during(() => this.#loadUntil(WARMUP_SAMPLES));
    const fromSeconds = this.#seconds();
    const before = await this.#mesh.measure();
    await this.#writeSnapshots('warm');
    const snapshotMib = Math.round((await this.#mesh.measure()).rssMib - before.rssMib);
    await cpu.during(() => this.#loadUntil(SAMPLES));
    const seconds = this.#seconds();
    await this.#writeSnapshots('end');
    const { counts: reviews, failures } = this.#team.check();
    tell(`${reviews.postedOnce} of ${reviews.heads} reviews were posted once`);
    const events = this.#mesh.acknowledged;
    const threadMicros = cpu.microsPer(events);
    tell(`processor time per webhook: ${describeThreads(threadMicros)}`);
    const samples = this.#samples;
    const verdict = levelled(samples, keepSeconds);
    const isLevel = Object.values(verdict).every(Boolean);
    tell(`levelled: ${isLevel} (${JSON.stringify(verdict)})`);
    const growth = { fromSeconds, snapshotMib, nodes: await this.#compareSnapshots() };
    const facts = { events, wanted, keepSeconds, seconds, threadMicros, reviews, growth, failures };
    return { case: 'soak', ...facts, samples, verdict, rule: LEVEL_RULE, levelled: isLevel };
  }

  /** Continues the load until there are so many samples, and lets the mesh finish its work. */
  async #loadUntil(samples: number): Promise<void> {
    while (this.#samples.length < samples) {
      const due = Math.ceil((this.#plan.events * (this.#samples.length + 1)) / SAMPLES);
      while (this.#sent < due) await this.#step();
      await this.#sample();
    }
    await this.#team.idle();
    await this.#attempt(() => this.#mesh.awaitOpenAtMost(0));
  }

  async #step(): Promise<void> {
    await delay(Math.max(0, 1_000 * (this.#sent / this.#plan.perSecond - this.#seconds())));
    if (this.#sent++ % WEBHOOKS_PER_PULL === 0) {
      await this.#attempt(() => this.#mesh.awaitOpenAtMost(MAX_OPEN_EVENTS));
      await this.#attempt(() => this.#mesh.readOverview());
      this.#team.lab.deliveries.again();
      await this.#team.startPull();
    }
    await this.#attempt(() => this.#mesh.sendWebhook());
  }

  /** A request that times out on a busy machine must not end a long run. A node that died ends it at the next sample. */
  async #attempt(request: () => Promise<void>): Promise<void> {
    await request().catch((error: unknown) => this.#plan.tell(`a request failed: ${error}`));
  }

  async #sample(): Promise<void> {
    const usage = await this.#mesh.measure();
    const [seconds, events] = [round(this.#seconds(), 1), this.#mesh.acknowledged];
    this.#samples.push({ seconds, events, ...usage });
    const heaps = Object.values(usage.nodes).map(({ heapMib }) => heapMib);
    const work = `${events} of ${this.#plan.events} webhooks, ${this.#team.reviews} reviews`;
    this.#plan.tell(`${seconds} s: ${work}; heap ${heaps.join(' + ')}, rss ${usage.rssMib}, disk ${usage.diskMib} MiB`);
  }

  async #writeSnapshots(moment: 'warm' | 'end'): Promise<void> {
    await mkdir(this.#plan.snapshotDir, { recursive: true });
    for (const node of this.#mesh.nodes.nodes) await node.ask('snapshot', { file: this.#file(node.name, moment) });
  }

  async #compareSnapshots(): Promise<Record<string, HeapGrowth>> {
    const nodes: Record<string, HeapGrowth> = {};
    for (const { name } of this.#mesh.nodes.nodes) {
      nodes[name] = await compareSnapshots(this.#file(name, 'warm'), this.#file(name, 'end'));
    }
    return nodes;
  }

  #file(node: string, moment: 'warm' | 'end'): string {
    return join(this.#plan.snapshotDir, `${node}-${moment}.heapsnapshot`);
  }

  #seconds(): number {
    return (performance.now() - this.#startedAt) / 1_000;
  }
}
