import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadOverview } from '../../operator/results/overview.ts';
import { searchEvents } from '../../operator/results/search.ts';
import { searchSubjects } from '../../operator/results/subject-search.ts';
import { DAY_MS } from '../../protocols/time.ts';
import { eachRow } from '../../roles/replica/tables/rows.ts';
import { AT, eventRecord } from '../../test/fakes/records.ts';
import { fillSummaries } from '../../test/support/summaries.ts';
import { median } from '../median.ts';
import type { BenchOptions } from '../options.ts';
import { appendEvents, openBenchStore } from './filled-store.ts';

export interface SearchReport {
  readonly case: 'search';
  readonly events: number;
  /** How many of them are reviews. */
  readonly reviews: number;
  /** Storing the summaries of all events, as a node does in the background after an upgrade. */
  readonly fillMs: number;
  /** The first overview after the store was opened. */
  readonly coldMs: number;
  /** Reading one row of each event from LevelDB. */
  readonly scanMs: number;
  readonly queryMs: Readonly<Record<string, number>>;
}

const keepMs = 7 * DAY_MS;
const limit = 50;
const REVIEW_EVERY = 10;

/** Measures searches and the overview after a restart, each after a new event, as on a node at work. */
export async function runSearch({ events, rounds, tell }: BenchOptions): Promise<SearchReport> {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-search-'));
  try {
    const fillMs = await prepareStore(dir, events, tell);
    await using parts = await openBenchStore(dir);
    let next = events;
    const time = async (query: () => Promise<unknown>, times = rounds) => {
      const samples: number[] = [];
      while (samples.length < times) {
        await parts.journal.append(eventRecord(next++));
        const began = performance.now();
        await query();
        samples.push(performance.now() - began);
      }
      return Number(median(samples).toFixed(1));
    };
    const overview = () => loadOverview({ days: 7, now: AT + DAY_MS, keepMs }, parts);
    tell('searching');
    const coldMs = await time(overview, 1);
    const serious = { limit, type: 'pull-request', severity: 'high', unfixed: true } as const;
    const queryMs = {
      overview: await time(overview),
      'a word that no event has': await time(() => searchEvents({ limit, search: 'zebra' }, parts)),
      'the newest 50 subjects': await time(() => searchSubjects({ limit }, parts)),
      '50 pull requests with a serious finding': await time(() => searchSubjects(serious, parts)),
    };
    const scanMs = await time(async () => {
      for await (const _ of eachRow(parts.tables, 'events'));
    });
    const reviews = (await overview()).total.reviews.done;
    return { case: 'search', events, reviews, fillMs, coldMs, scanMs, queryMs };
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}

/** Returns how long it took to store the summaries. */
async function prepareStore(dir: string, events: number, tell: BenchOptions['tell']): Promise<number> {
  await using store = await openBenchStore(dir);
  tell(`storing ${events} events`);
  await appendEvents(store, events, (number) => number % REVIEW_EVERY === REVIEW_EVERY - 1);
  tell('storing their summaries');
  const began = performance.now();
  await fillSummaries(store.summaries);
  return Math.round(performance.now() - began);
}
