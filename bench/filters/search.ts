import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DAY_MS } from '../../protocols/time.ts';
import { listEvents } from '../../roles/operator/events/list.ts';
import { loadOverview } from '../../roles/operator/results/overview.ts';
import { searchEvents, searchSubjects } from '../../roles/operator/results/search.ts';
import { SummaryCache } from '../../roles/operator/results/summary-cache.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { manualRuntime } from '../../test/fakes/manual-runtime.ts';
import { AT, eventRecord } from '../../test/fakes/records.ts';
import { median } from '../median.ts';
import type { BenchOptions } from '../options.ts';
import { filledStore } from './filled-store.ts';

export interface SearchReport {
  readonly case: 'search';
  readonly events: number;
  /** The first overview of a node, which fills its cache. */
  readonly coldMs: number;
  /** Reading one row of each event from LevelDB. */
  readonly scanMs: number;
  readonly queryMs: Readonly<Record<string, number>>;
}

const keepMs = 7 * DAY_MS;
const limit = 50;

/** Measures searches and the overview, each after a new event, as on a node at work. */
export async function runSearch({ events, rounds, tell }: BenchOptions): Promise<SearchReport> {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-search-'));
  try {
    tell(`storing ${events} events`);
    await using store = await filledStore(dir, events);
    const now = AT + DAY_MS;
    const runtime = { ...manualRuntime(), wall: () => now };
    const loadRemarks = async () => new Map();
    const summaries = new SummaryCache({ keepMs }, { ...store, runtime, redact: maskSecrets, loadRemarks });
    const parts = { tables: store.tables, summaries };
    let next = events;
    const time = async (query: () => Promise<unknown>, times = rounds) => {
      const samples: number[] = [];
      while (samples.length < times) {
        await store.journal.append(eventRecord(next++));
        const began = performance.now();
        await query();
        samples.push(performance.now() - began);
      }
      return Number(median(samples).toFixed(1));
    };
    const overview = () => loadOverview({ days: 7, now, keepMs }, parts);
    tell('searching');
    const coldMs = await time(overview, 1);
    const queryMs = {
      overview: await time(overview),
      'a word that no event has': await time(() => searchEvents({ limit, search: 'zebra' }, parts)),
      'the newest 50 subjects': await time(() => searchSubjects({ limit }, parts)),
    };
    const scanMs = await time(() => listEvents({ limit, repository: 'acme/other' }, store));
    return { case: 'search', events, coldMs, scanMs, queryMs };
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}
