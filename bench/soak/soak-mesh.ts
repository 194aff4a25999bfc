import { randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { sumBy } from '../../lib/sum.ts';
import { Connection } from '../ingest/connection.ts';
import { RequestSource } from '../ingest/request-source.ts';
import { BenchMesh, type BenchMeshOptions } from '../nodes/bench-mesh.ts';
import { AGGREGATOR, GENERAL, ONE_TASK_EACH, ORCHESTRATOR } from '../nodes/task-mesh.ts';
import { round } from '../percentiles.ts';
import { folderBytes } from './folder-size.ts';
import type { Usage } from './levelled.ts';
import { BOT } from './team.ts';

export interface SoakMeshOptions {
  /** For the file with the token. */
  readonly dir: string;
  readonly githubUrl: string;
  readonly modelUrl: string;
  readonly keepSeconds: number;
  /** Whether the nodes keep to the request rates of github.com. */
  readonly isThrottled: boolean;
}

const REVIEWER = { name: 'reviewer', role: 'general', generals: ['code-review'] } as const;
const WEBHOOK_PATH = '/webhook/github';
/** Events of one subject are processed in order, so they concern many repositories, as those of an organisation do. */
const REPOSITORIES = 50;
/** If nothing ends for this long, the mesh hangs. */
const STUCK_MS = 600_000;
const POLL_MS = 250;
const MIB = 2 ** 20;
/** A new store has only a few KiB. */
const DIGITS = 3;

/** An aggregator, an orchestrator, a reviewer for the team, and a general without a model for the plain webhooks. */
export class SoakMesh {
  readonly nodes: BenchMesh;
  readonly webhookUrl: URL;
  readonly #webhooks: RequestSource;

  private constructor(nodes: BenchMesh) {
    this.nodes = nodes;
    this.webhookUrl = new URL(WEBHOOK_PATH, nodes.url(AGGREGATOR.name));
    const target = { host: this.webhookUrl.host, path: WEBHOOK_PATH, secret: nodes.secret };
    this.#webhooks = new RequestSource({ ...target, run: randomUUID(), repositories: REPOSITORIES });
  }

  static async start(options: SoakMeshOptions): Promise<SoakMesh> {
    const tokenFile = join(options.dir, 'token');
    await writeFile(tokenFile, BOT.token, { mode: 0o600 });
    return new SoakMesh(await BenchMesh.start(describeMesh(options, tokenFile)));
  }

  /** Number of plain webhooks that were acknowledged. */
  get acknowledged(): number {
    return this.#webhooks.outcome(false).statuses[202] ?? 0;
  }

  /** Sends one of the payloads of the ingest benchmark, on a connection of its own as GitHub does. */
  async sendWebhook(): Promise<void> {
    const connection = await Connection.open(this.webhookUrl.hostname, Number(this.webhookUrl.port), this.#webhooks);
    await connection.exchangeUntil(0).finally(() => connection.close());
  }

  async readOverview(): Promise<void> {
    await this.nodes.client(ORCHESTRATOR.name).overview({ days: 7 });
  }

  /** Waits until at most this many events are open, at the node that receives them and at the one that settles them. */
  async awaitOpenAtMost(most: number): Promise<void> {
    let least = Number.POSITIVE_INFINITY;
    let movedAt = performance.now();
    for (;;) {
      const statuses = await Promise.all([AGGREGATOR, ORCHESTRATOR].map(({ name }) => this.nodes.status(name)));
      const open = Math.max(...statuses.map(({ events }) => events.open));
      if (open <= most) return;
      if (open < least) [least, movedAt] = [open, performance.now()];
      if (performance.now() - movedAt > STUCK_MS) throw new Error(`${open} events are open and none ends`);
      await delay(POLL_MS);
    }
  }

  /** Returns the usage of each node, and the sums. */
  async measure(): Promise<Usage & { readonly nodes: Readonly<Record<string, Usage>> }> {
    const nodes: Record<string, Usage> = {};
    const mib = (bytes: number) => round(bytes / MIB, DIGITS);
    for (const node of this.nodes.nodes) {
      const { heapBytes, rssBytes } = await node.ask('memory', {});
      const diskBytes = await folderBytes(this.nodes.dataDir(node.name));
      nodes[node.name] = { heapMib: mib(heapBytes), rssMib: mib(rssBytes), diskMib: mib(diskBytes) };
    }
    const all = Object.values(nodes);
    const sum = (key: keyof Usage) => sumBy(all, (usage) => usage[key]);
    const total = (key: keyof Usage) => round(sum(key), DIGITS);
    return { heapMib: total('heapMib'), rssMib: total('rssMib'), diskMib: total('diskMib'), nodes };
  }
}

function describeMesh(options: SoakMeshOptions, tokenFile: string): BenchMeshOptions {
  const { githubUrl, modelUrl, keepSeconds, isThrottled } = options;
  const keep = `${keepSeconds}s`;
  const github = { token: { file: tokenFile }, throttle: isThrottled };
  const model = { baseUrl: modelUrl, name: 'bench', catalog: [{ name: 'bench', context: 32_768 }] };
  const nodes = [
    { ...AGGREGATOR, overrides: { github } },
    { ...ORCHESTRATOR, overrides: { github } },
    { ...GENERAL, overrides: { generals: ONE_TASK_EACH.generals } },
    { ...REVIEWER, overrides: { github, model, effects: { reviews: 'on' } } },
  ];
  const ofTeam = { repository: 'acme/*' };
  const toReviewer = { generals: REVIEWER.generals, strategy: 'load_balanced' };
  const overrides = {
    // The forge does not know the repositories of the plain webhooks, which is worth a warning for each.
    log: { level: 'error' },
    node: { retention: keep },
    // Retries must not last longer than ended events are kept.
    routing: { defaults: false, deadline: keep, waitingDeadline: keep },
    // Each other event is unrouted, and becomes one task of the general-purpose general.
    routes: [
      { ...toReviewer, name: 'opened', match: { ...ofTeam, kind: 'pr_created' } },
      { ...toReviewer, name: 'pushed', match: { ...ofTeam, review: 'changed' } },
      { name: 'rest', match: ofTeam, generals: [] },
    ],
    github: { baseUrl: githubUrl },
  };
  return { nodes, overrides, exposeGc: true };
}
