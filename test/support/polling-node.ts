import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { pollSchema } from '../../daemon/node/config/sections/poll.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import type { Source } from '../../protocols/names.ts';
import { DAY_MS } from '../../protocols/time.ts';
import { Aggregator, type Completer } from '../../roles/aggregator/aggregator.ts';
import { ActMatcher } from '../../roles/aggregator/poll/act-matcher.ts';
import { Poller, type PollerParts } from '../../roles/aggregator/poll/poller.ts';
import { prepareDelivery } from '../../roles/aggregator/prepare-delivery.ts';
import { shortTypeOf } from '../../roles/policy/forges/forges.ts';
import type { DeliveryRequest } from '../../roles/ports/ingest.ts';
import { MemoryJournal } from '../fakes/journal.ts';
import { countingMeter, type ManualRuntime, manualRuntime } from '../fakes/manual-runtime.ts';
import { keeperOf, MemoryBlobs } from '../fakes/memory-blobs.ts';
import { OPTIONS } from './deliveries.ts';

export const INTERVAL_MS = pollSchema.parse({}).interval;

export interface PollingNodeOptions extends Pick<PollerParts, 'openFeed' | 'hasSpareQuota'> {
  readonly repositories: readonly string[];
  /** Of an earlier node, for a restart; of another one, for logs that are in sync. */
  readonly journal?: MemoryJournal;
  readonly cursors?: Map<string, string>;
  readonly completer?: Completer;
  readonly runtime?: ManualRuntime;
  readonly intervalMs?: number;
}

export type PollingNode = Awaited<ReturnType<typeof startPollingNode>>;

/** Starts an aggregator with a poller, on a manual clock that is years behind the forge's. */
export async function startPollingNode(options: PollingNodeOptions) {
  const { repositories, journal = new MemoryJournal(), cursors = new Map<string, string>() } = options;
  const { runtime = manualRuntime(), intervalMs = INTERVAL_MS } = options;
  const parts = { ...options, journal, tables: journal.tables, runtime, meter: countingMeter() };
  const matcher = new ActMatcher({ ...parts, isPolled: () => true });
  const aggregator = new Aggregator({}, { ...parts, matcher, blobs: keeperOf(new MemoryBlobs()) });
  const poller = new Poller(
    { org: OPTIONS.org, repositories, intervalMs, horizonMs: 7 * DAY_MS },
    {
      ...parts,
      ingest: aggregator,
      cursors: { load: async (name) => cursors.get(name), save: async (name, text) => void cursors.set(name, text) },
      isReady: () => true,
      epoch: () => journal.epoch,
      findEarlierPolling: async () => undefined,
    },
  );
  journal.onCommit((entries) => {
    for (const entry of entries) poller.onCommit(entry);
  });
  poller.start();
  await poller.drained();
  const records = () => journal.records.filter((record) => record.type === 'event');
  const events = () => records().map(({ event }) => event);
  const tryRound = async () => {
    await runtime.advance(intervalMs);
    await poller.drained();
    return poller.problems();
  };
  return {
    journal,
    cursors,
    aggregator,
    runtime,
    poller,
    events,
    lines: () => events().map(toLine),
    actKeys: () => records().map(({ act }) => act),
    tryRound,
    round: async () => assert.deepEqual(await tryRound(), []),
    receive: async (requests: readonly DeliveryRequest[]) => {
      for (const request of requests) await aggregator.admit(prepareDelivery(request, OPTIONS), request.source);
    },
  };
}

/** Like `issues.labeled bug by alice`. */
function toLine(event: MeshEvent): string {
  const detail = event.kind === 'pr_merged' ? 'merged' : event.data.label;
  return [shortTypeOf(event), detail, 'by', event.actor || 'nobody'].filter(Boolean).join(' ');
}

/** Collects webhooks, so that a test decides when they arrive. */
export async function collectWebhooks(t: TestContext, source: Source) {
  const requests: DeliveryRequest[] = [];
  const server = createServer(async (request, response) => {
    const headers = Object.fromEntries(Object.entries(request.headers).map(([name, value]) => [name, String(value)]));
    requests.push({ source, headers, body: await buffer(request), receivedAt: Date.now() });
    response.writeHead(202, { connection: 'close' }).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}
