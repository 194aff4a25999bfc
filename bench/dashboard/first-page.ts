import { setTimeout as delay } from 'node:timers/promises';
import type { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import { BenchMesh } from '../nodes/bench-mesh.ts';
import type { BenchOptions } from '../options.ts';
import { CHECKS_PER_PULL, PullRecords } from './pull-records.ts';
import { type Cost, compareInTurns, listExcesses, measure } from './request-cost.ts';

export interface FirstPageReport {
  readonly case: 'first-page';
  readonly events: { readonly small: number; readonly large: number };
  readonly costs: Readonly<Record<string, Cost>>;
  /** The first page after a review, which outdates its figures and its lists. */
  readonly afterReview: Cost;
  readonly failures: readonly string[];
}

const SMALL_PULLS = 4;
const WARM_UP = 100;
/** Lets a node finish the background work of a record. */
const REST_MS = { check: 30, review: 500 } as const;
const NAME = 'orchestrator';
const limit = 200;

/** Each of the requests with which the overview of the dashboard starts. */
export async function loadFirstPage(client: OperatorClient): Promise<void> {
  await client.status();
  await client.approvals({ limit });
  await client.conversations({ limit, status: 'needs_clarification' });
  await client.deadLetters({ limit });
  await client.stalledReviews({ limit });
  await listSerious(client);
  await client.subjects({ type: 'alert', status: 'firing', limit });
  await client.subjects({ limit: 16 });
  await client.config();
  await client.repositories({});
  await client.overview({ days: 7 });
}

function listSerious(client: OperatorClient) {
  return client.subjects({
    type: 'pull-request',
    severity: 'high',
    unfixed: 'true',
    status: 'open,merged,draft',
    limit: 1_000,
  });
}

const QUERIES: Readonly<Record<string, (client: OperatorClient) => Promise<unknown>>> = {
  'the first page': loadFirstPage,
  '`status`': (client) => client.status(),
  '`repositories`': (client) => client.repositories({ findings: 'true' }),
};

export async function runFirstPage({ events, tell }: BenchOptions): Promise<FirstPageReport> {
  const largePulls = Math.ceil(events / CHECKS_PER_PULL);
  tell(`storing ${events} events`);
  await using small = await startFilled(SMALL_PULLS);
  await using large = await startFilled(largePulls);
  const compare = async (query: (client: OperatorClient) => Promise<unknown>, next: 'check' | 'review') => {
    for (let round = 0; round < WARM_UP; round++) for (const { client } of [small, large]) await query(client);
    return compareInTurns([small, large], ({ time }) => time(query, next));
  };
  const costs: Record<string, Cost> = {};
  for (const [name, query] of Object.entries(QUERIES)) costs[name] = await compare(query, 'check');
  const failures = listExcesses(costs);
  const sizes = { small: SMALL_PULLS * CHECKS_PER_PULL, large: largePulls * CHECKS_PER_PULL };
  return { case: 'first-page', events: sizes, costs, afterReview: await compare(loadFirstPage, 'review'), failures };
}

async function startFilled(pulls: number) {
  const mesh = await BenchMesh.start({ nodes: [{ name: NAME, role: 'orchestrator', generals: [] }] });
  try {
    const [node, client] = [mesh.node(NAME), mesh.client(NAME)];
    const records = new PullRecords((await client.status()).peer);
    for (let pull = 0; pull < pulls; pull++) await node.ask('records', { records: records.pull(pull) });
    const items = await listSerious(client);
    const open = await client.subjects({ review: 'reviewed', limit: 1_000 });
    if (items.length !== pulls || open.length !== Math.ceil(pulls / 4))
      throw new Error(
        `of ${pulls} pull requests, ${items.length} have a serious finding and ${open.length} are open and reviewed`,
      );
    // The node still stores summaries in the background.
    for (let busyMs = 1_000; busyMs > 50;) busyMs = await measure(mesh, () => delay(2_000));
    const time = async (query: (client: OperatorClient) => Promise<unknown>, next: 'check' | 'review') => {
      await node.ask('records', { records: records[next](0) });
      await delay(REST_MS[next]);
      return measure(mesh, () => query(client));
    };
    return { client, time, [Symbol.asyncDispose]: () => mesh.stop() };
  } catch (error) {
    await mesh.stop();
    throw error;
  }
}
