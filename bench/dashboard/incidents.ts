import type { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { HOUR_MS, MINUTE_MS } from '../../protocols/time.ts';
import type { Release } from '../../scripts/rigs/surface/releases.ts';
import { StoredIncidents } from '../../test/support/alerting/stored-incidents.ts';
import { median } from '../median.ts';
import { BenchMesh } from '../nodes/bench-mesh.ts';
import type { BenchOptions } from '../options.ts';
import { cpuSeconds } from '../process-cpu.ts';
import { untilQuiet } from '../quiet.ts';
import { type Cost, compareInTurns, listExcesses, measure, SAMPLES } from './request-cost.ts';

export interface IncidentsReport {
  readonly case: 'incidents';
  readonly events: { readonly small: number; readonly large: number };
  readonly costs: Readonly<Record<string, Cost>>;
  /** Milliseconds of processor time. */
  readonly storms: Readonly<Record<string, number>>;
  /** Processor time from the start of a node with `events.large` notifications until it rests. */
  readonly start: {
    readonly seconds: number;
    readonly against?: { readonly release: string; readonly seconds: number };
  };
  readonly failures: readonly string[];
}

const SMALL_EVENTS = 200;
const OPEN_INCIDENTS = 200;
const STORM_ALERTS = 400;
const WARM_UP = 30;
const RECORDS_AT_ONCE = 500;
const NAME = 'orchestrator';

type Filled<T> = Awaited<ReturnType<typeof startFilled<T>>>;
type Week = Filled<ReturnType<StoredIncidents['addWeek']>>;

const list = ({ client }: { readonly client: OperatorClient }) => client.incidents({});

const QUERIES: Readonly<Record<string, (node: Week) => Promise<unknown>>> = {
  'the list': list,
  'the list with ended incidents': ({ client }) => client.incidents({ all: 'true' }),
  'the page of an open incident': ({ client, added }) => client.incident({ id: added.open }),
  'the page of an ended one': ({ client, added }) => client.incident({ id: added.ended }),
  'the page of one that lasted through all other events': ({ client, added }) => client.incident({ id: added.long }),
};

/** Measures the list and the page of incidents on real nodes: among many events, in a storm, and the start of a node. */
export async function runIncidents({ events, against, tell }: BenchOptions): Promise<IncidentsReport> {
  tell(`storing ${events} events`);
  const costs = await compareSizes(events);
  tell('storms');
  const storms = await timeStorms();
  tell(`storing ${events} notifications`);
  const start = {
    seconds: await timeStart(events),
    against: against && { release: against, seconds: await timeStart(events, against) },
  };
  const sizes = { small: SMALL_EVENTS, large: events };
  return { case: 'incidents', events: sizes, costs, storms, start, failures: listExcesses(costs) };
}

async function compareSizes(events: number): Promise<Record<string, Cost>> {
  await using small = await startFilled((stored) => stored.addWeek(SMALL_EVENTS, Date.now()));
  await using large = await startFilled((stored) => stored.addWeek(events, Date.now()));
  const costs: Record<string, Cost> = {};
  for (const [name, query] of Object.entries(QUERIES)) {
    for (let round = 0; round < WARM_UP; round++) for (const node of [small, large]) await query(node);
    costs[name] = await compareInTurns([small, large], (node) => measure(node.mesh, () => query(node)));
  }
  return costs;
}

async function timeStorms(): Promise<Record<string, number>> {
  const at = Date.now() - HOUR_MS;
  const storms: Record<string, number> = {};
  const time = async (name: string, { mesh }: Filled<unknown>, query: () => Promise<unknown>) => {
    for (let round = 0; round < WARM_UP / 3; round++) await query();
    storms[name] = median(await Array.fromAsync({ length: SAMPLES }, () => measure(mesh, query)));
  };
  {
    await using node = await startFilled((stored) => {
      for (let i = 0; i < OPEN_INCIDENTS; i++) stored.add({ name: `Open${i}`, at });
    });
    await time(`the list of ${OPEN_INCIDENTS} open incidents`, node, () => list(node));
  }
  for (const groups of [1, STORM_ALERTS]) {
    const storm = { name: 'Storm', at, groups, alertsPerGroup: STORM_ALERTS / groups };
    await using node = await startFilled((stored) => stored.add(storm));
    const size = `${STORM_ALERTS} alerts in ${groups === 1 ? 'one group' : `${groups} groups`}`;
    await time(`the list with ${size}`, node, () => list(node));
    await time(`the page with ${size}`, node, () => node.client.incident({ id: node.added }));
  }
  return storms;
}

/** Each group has fired and ended ten times, and all endings are recorded before the restart. */
async function timeStart(notifications: number, release?: Release): Promise<number> {
  const firings = notifications / 2;
  const addAll = (stored: StoredIncidents) => {
    for (let i = 0; i < firings; i++) {
      const at = Date.now() - Math.round((1 - i / firings) * 140 * HOUR_MS) - HOUR_MS;
      stored.add({ name: `Past${i % Math.ceil(firings / 10)}`, at, endedAt: at + MINUTE_MS });
    }
  };
  await using filled = await startFilled(addAll, release);
  await filled.mesh.node(NAME).leave();
  const { pid } = await filled.mesh.startNode(NAME);
  await untilQuiet([pid]);
  return cpuSeconds([pid]) ?? 0;
}

async function startFilled<T>(add: (stored: StoredIncidents) => T, release?: Release) {
  const mesh = await BenchMesh.start({ nodes: [{ name: NAME, role: 'orchestrator', generals: [] }], release });
  try {
    const [node, client] = [mesh.node(NAME), mesh.client(NAME)];
    const stored = new StoredIncidents((await client.status()).peer);
    const added = add(stored);
    for (const records of inBatches(stored.records)) await node.ask('records', { records });
    await untilQuiet([node.pid]);
    return { mesh, client, added, [Symbol.asyncDispose]: () => mesh.stop() };
  } catch (error) {
    await mesh.stop();
    throw error;
  }
}

/** A batch ends with a settled event, because the node would otherwise route it. */
function* inBatches(records: readonly MeshRecord[]): Generator<MeshRecord[]> {
  let batch: MeshRecord[] = [];
  for (const record of records) {
    batch.push(record);
    if (record.type !== 'settled' || batch.length < RECORDS_AT_ONCE) continue;
    yield batch;
    batch = [];
  }
  yield batch;
}
