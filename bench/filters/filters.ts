import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { listAuditLines } from '../../operator/audit/audit.ts';
import { listEvents } from '../../operator/events/list.ts';
import { searchEvents } from '../../operator/results/search.ts';
import type { Page } from '../../protocols/api/page.ts';
import { AT } from '../../test/fakes/records.ts';
import { fillSummaries } from '../../test/support/summaries.ts';
import { median } from '../median.ts';
import type { BenchOptions } from '../options.ts';
import { appendEvents, type BenchStore, openBenchStore, RARE, SUBJECT } from './filled-store.ts';

export interface FiltersReport {
  readonly case: 'filters';
  /** In the small store, and in the large one. */
  readonly events: readonly [number, number];
  readonly filters: readonly {
    readonly command: string;
    /** The same in both stores. */
    readonly matches: number;
    /** Processor time of one query in each store. */
    readonly cpuMs: readonly [number, number];
    /** Median over the rounds of large ÷ small. */
    readonly ratio: number;
  }[];
}

const TIMES = 10;
/** Processor time for which a query is repeated in one round. */
const ROUND_MS = 100;
const limit = 50;

type Query = (parts: BenchStore) => Promise<Page<unknown>>;

const QUERIES: Readonly<Record<string, Query>> = {
  events: (parts) => listEvents({ limit }, parts),
  'events --state dead': (parts) => listEvents({ limit, state: 'dead' }, parts),
  'events --state running': (parts) => listEvents({ limit, state: 'running' }, parts),
  'events --state partly': (parts) => listEvents({ limit, state: 'partly' }, parts),
  'events --subject': (parts) => listEvents({ limit, subject: SUBJECT }, parts),
  'audit SUBJECT': ({ tables }) => listAuditLines({ limit, subject: SUBJECT, now: AT }, tables),
  'events --repository': (parts) => listEvents({ limit, repository: RARE.repository }, parts),
  'events --repository --all': (parts) => searchEvents({ limit, repository: RARE.repository, all: true }, parts),
  'events --kind': (parts) => listEvents({ limit, kind: RARE.kind }, parts),
};

/** Measures each filter on two stores in turns. Processor time includes LevelDB's threads, and no other process. */
export async function runFilters({ events, rounds, tell }: BenchOptions): Promise<FiltersReport> {
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-filters-'));
  try {
    await using small = await openBenchStore(join(dir, 'small'));
    await using large = await openBenchStore(join(dir, 'large'));
    await appendEvents(small, events);
    await appendEvents(large, TIMES * events);
    for (const { summaries } of [small, large]) await fillSummaries(summaries);
    const filters: FiltersReport['filters'][number][] = [];
    for (const [command, query] of Object.entries(QUERIES)) {
      tell(command);
      const [matches = 0, other] = [(await query(small)).items.length, (await query(large)).items.length];
      if (matches !== other) throw new Error(`${command} finds ${matches} in one store and ${other} in the other`);
      const samples: (readonly [number, number])[] = [];
      for (let round = 0; round <= rounds; round++)
        samples.push([await cpuMs(query, small), await cpuMs(query, large)]);
      // The first round warms up.
      const of = (figure: (sample: readonly [number, number]) => number) =>
        Number(median(samples.slice(1).map(figure)).toFixed(2));
      filters.push({ command, matches, cpuMs: [of(([a]) => a), of(([, b]) => b)], ratio: of(([a, b]) => b / a) });
    }
    return { case: 'filters', events: [events, TIMES * events], filters };
  } finally {
    await rm(dir, { recursive: true, force: true });
  }
}

async function cpuMs(query: Query, parts: BenchStore): Promise<number> {
  const before = process.cpuUsage();
  for (let calls = 1; ; calls++) {
    await query(parts);
    const { user, system } = process.cpuUsage(before);
    const ms = (user + system) / 1_000;
    if (ms >= ROUND_MS) return ms / calls;
  }
}
