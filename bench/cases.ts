import { runAgents } from './agents/agents.ts';
import { runBacklog } from './backlog/backlog.ts';
import { runCatchUp } from './catch-up/catch-up.ts';
import { runDashboard } from './dashboard/dashboard.ts';
import { runFirstPage } from './dashboard/first-page.ts';
import { runIncidents } from './dashboard/incidents.ts';
import { runDiagnose } from './diagnose.ts';
import { runDispatch } from './dispatch/dispatch.ts';
import { runFanOut } from './fan-out/fan-out.ts';
import { runFilters } from './filters/filters.ts';
import { runSearch } from './filters/search.ts';
import { runFootprint } from './footprint.ts';
import { runFortnight } from './fortnight/fortnight.ts';
import { runGrowth } from './growth/growth.ts';
import { runIngest } from './ingest/ingest.ts';
import { reportOf } from './ingest/report.ts';
import { runLatency } from './latency/latency.ts';
import { runLogs } from './logs/logs.ts';
import type { BenchOptions } from './options.ts';
import { runPolling } from './polling.ts';
import { runRetrieval } from './retrieval/retrieval.ts';
import { runReviews } from './reviews/reviews.ts';
import { runRuns } from './runs/runs.ts';
import { runSlack } from './slack.ts';
import { runSoak } from './soak/soak.ts';

/** A benchmark. */
export interface Case<R extends { readonly case: string }> {
  /** What it measures, for the usage text. */
  readonly about: string;
  run(options: BenchOptions): Promise<R>;
}

/** In the order of the document. */
export const CASES = {
  ingest: {
    about: 'webhooks taken in, durable, against Probot and others',
    run: async (options) => reportOf(await runIngest(options)),
  },
  dispatch: {
    about: 'a durable task there and its durable result back, against BullMQ and JetStream',
    run: (options) => runDispatch(options),
  },
  backlog: {
    about: 'a general returns to open events, and to ten times as many: its first result, a new alert, memory',
    run: ({ events, ...options }) => runBacklog({ ...options, events: events || 2_000 }),
  },
  latency: {
    about: 'from an event acknowledged at the aggregator to its record at the orchestrator',
    run: ({ events, ...options }) => runLatency({ ...options, events: events || 1_000 }),
  },
  agents: {
    about: 'from a webhook acknowledged to the question at the model, and to the review at GitHub',
    run: ({ events, ...options }) => runAgents({ ...options, events: events || 100 }),
  },
  reviews: {
    about:
      'real pull requests: calls, cost, what the code reviewer gets to see, and the start of `mindmesh review`, beside PR-Agent',
    run: (options) => runReviews(options),
  },
  growth: {
    about: 'every feature on a small input and on ten times as much: processor time, longest turn, peak memory',
    run: (options) => runGrowth(options),
  },
  fortnight: {
    about: 'two generated weeks of a project through a plain `mindmesh init`: model calls, tokens, posts and edits',
    run: (options) => runFortnight(options),
  },
  polling: {
    about: 'from an issue to its merge without webhooks: the wait at each stage, with 1 and with 500 repositories',
    run: (options) => runPolling(options),
  },
  runs: {
    about: 'coding agents in Jobs of a cluster, all at one time: from the event to the Job, and to what is kept of it',
    run: ({ events, ...options }) => runRuns({ ...options, runs: events || 200 }),
  },
  'catch-up': {
    about: 'a node that starts empty gets a long log: until it is verified and synced, and until its tables are made',
    run: (options) => runCatchUp(options),
  },
  'fan-out': {
    about: 'one event to many nodes, beside NATS with as many subscribers',
    run: ({ events, ...options }) => runFanOut({ ...options, events: events || 100 }),
  },
  soak: {
    about: 'webhooks and reviews at a steady rate, with a short retention: memory, disk, and which objects grow',
    run: ({ events, ...options }) => runSoak({ ...options, events: events || 7_200 }),
  },
  retrieval: {
    about: 'how well the subject of a commit finds the files it changed, in a repository of any kind',
    run: ({ repos: [repo = '.'], ...options }) => runRetrieval({ ...options, repo }),
  },
  dashboard: {
    about: 'the web page before a node with many events: its first view, its longest frame, the memory of the node',
    run: ({ events }) => runDashboard({ events: events || 10_000 }),
  },
  'first-page': {
    about: 'the first page of the dashboard, `status` and `repositories`: their cost with 100 times the events',
    run: ({ events, ...options }) => runFirstPage({ ...options, events: events || 20_000 }),
  },
  incidents: {
    about: 'the list and the page of incidents: with 100 times the events, and in a storm; a start with many alerts',
    run: ({ events, ...options }) => runIncidents({ ...options, events: events || 20_000 }),
  },
  filters: {
    about: 'lists filtered by state and subject: how much longer they take with ten times the events',
    run: ({ events, ...options }) => runFilters({ ...options, events: events || 1_000 }),
  },
  search: {
    about: 'searches and the overview on a node with many events',
    run: ({ events, ...options }) => runSearch({ ...options, events: events || 100_000 }),
  },
  logs: {
    about: 'a search of a long Pod log, beside grep: processor time and memory',
    run: ({ events, ...options }) => runLogs({ ...options, events: events || 500_000 }),
  },
  diagnose: {
    about: '`mindmesh diagnose` without a model for 50 and 1 000 Pods, beside a bare start of Node',
    run: (options) => runDiagnose(options),
  },
  slack: {
    about: 'from a mention in Slack to its answer, and from `revert` to the link of its pull request on Gitea',
    run: (options) => runSlack(options),
  },
  footprint: {
    about: 'start, rejoin after a kill, `mindmesh status` and memory of the released bundle',
    run: ({ against }) => runFootprint({ against }),
  },
} as const satisfies Record<string, Case<{ readonly case: string }>>;

export type CaseName = keyof typeof CASES;
export type Reports = { readonly [N in CaseName]: Awaited<ReturnType<(typeof CASES)[N]['run']>> };

export function isCase(name: string): name is CaseName {
  return Object.hasOwn(CASES, name);
}
