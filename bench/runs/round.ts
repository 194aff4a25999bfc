import { setTimeout as delay } from 'node:timers/promises';
import type { RunLine, RunRequestResult } from '../../protocols/api/run.ts';
import type { EventId } from '../../protocols/ids.ts';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { monotonicMs } from '../monotonic.ts';
import type { BenchMesh } from '../nodes/bench-mesh.ts';
import { ORCHESTRATOR } from '../nodes/task-mesh.ts';
import { type Percentiles, percentilesOf, round } from '../percentiles.ts';
import type { ByThread } from '../thread-cpu.ts';
import type { Gathering } from './gathering.ts';

export interface Round {
  /** Number of runs at the same time. */
  readonly runs: number;
  /** From the synced event to the request that creates its Job, which excludes the API server's share; ms. */
  readonly acknowledgedToRequest: Percentiles;
  /** Median milliseconds until each record on that way is synced at the orchestrator. */
  readonly stages: Readonly<Record<string, number>>;
  /** From that request to its answer; ms. */
  readonly apiServer: Percentiles;
  /**
   * From the moment when the agents may end until the log contains the outcome of a run, and everything of it is
   * stored; seconds.
   */
  readonly endedToSaved: Percentiles;
  /** Number of successful runs whose output, patch, pull request and usage were all stored. */
  readonly saved: number;
  /** Maximum number of simultaneous connections to the API server, and the number of requests. */
  readonly connections: number;
  readonly requests: number;
  /** Live heap of the orchestrator in MiB. */
  readonly heapMib: { readonly before: number; readonly atWork: number; readonly after: number };
  /** Microseconds per run, at the nodes. */
  readonly threadMicros?: ByThread;
}

export interface RoundOptions {
  readonly runs: number;
  /** Request all runs at the same moment. */
  readonly isBurst?: boolean;
}

export interface RoundParts {
  readonly mesh: BenchMesh;
  readonly gathering: Gathering;
}

const STAGES = ['distribution', 'accepted', 'run-requested', 'run-admitted', 'run-begun'];
const POLL_MS = 500;
const MIB = 2 ** 20;

/**
 * Starts this many runs and follows them until their results are stored. Normally each run is requested once the
 * previous one is working, until all of them run at the same time. This way a run does not wait for Pods that start on
 * the same processors; a burst includes that.
 */
export async function runRound(options: RoundOptions, parts: RoundParts): Promise<Round> {
  const threads = parts.mesh.threadCpu();
  const measured = await threads.during(() => followRuns(options, parts));
  return { ...measured, threadMicros: threads.microsPer(options.runs) };
}

async function followRuns({ runs, isBurst }: RoundOptions, { mesh, gathering }: RoundParts): Promise<Round> {
  const node = mesh.node(ORCHESTRATOR.name);
  const client = mesh.client(ORCHESTRATOR.name);
  const heap = async () => round((await node.ask('memory', {})).heapBytes / MIB, 1);
  const callsSoFar = async () => (await client.usage({ by: 'day' })).total.calls;
  const [before, calls] = [await heap(), await callsSoFar()];
  await node.ask('trace', { types: ['event', ...STAGES, 'run-ended'] });
  const want = (number: number) => client.wantRun({ task: taskOf(number) });
  const wanted: RunRequestResult[] = isBurst ? await Promise.all(Array.from({ length: runs }, (_, i) => want(i))) : [];
  while (wanted.length < runs) {
    wanted.push(await want(wanted.length));
    await gathering.gather(wanted.length);
  }
  await gathering.gather(runs);
  const atWork = await heap();
  const dismissedAt = monotonicMs();
  gathering.dismiss();
  const lines = await endOf(new Set(wanted.map(({ eventId }) => eventId)), client);
  const { events } = await node.ask('traced', {});
  const { jobs, requests, connections } = await node.ask('jobsMade', {});
  const times = lines.map((line) => {
    const [seen, job] = [events.get(line.eventId), jobs.get(`${line.run}-${line.attempt}`)];
    if (seen?.event === undefined || seen['run-ended'] === undefined || job === undefined) {
      throw new Error(`${line.run} has no Job, or no end`);
    }
    return { ...job, seen, event: seen.event, saved: seen['run-ended'] };
  });
  const areSaved = await Promise.all(lines.map((line) => isSaved(line, client)));
  return {
    runs,
    acknowledgedToRequest: percentilesOf(times.map(({ event, askedAt }) => askedAt - event)),
    stages: Object.fromEntries(
      STAGES.map((type) => [type, percentilesOf(times.map(({ seen, event }) => (seen[type] ?? event) - event)).p50]),
    ),
    apiServer: percentilesOf(times.map(({ askedAt, madeAt }) => madeAt - askedAt)),
    endedToSaved: percentilesOf(times.map(({ saved }) => (saved - dismissedAt) / 1_000)),
    saved: Math.min(areSaved.filter(Boolean).length, (await callsSoFar()) - calls),
    connections,
    requests,
    heapMib: { before, atWork, after: await heap() },
  };
}

/** Each run has its own repository, so that none waits for another's branch. */
function taskOf(number: number) {
  const spec = { repositoryUrl: `https://git.test/acme/api-${number}`, sourceBranch: 'main', githubUser: 'ada' };
  return RunTaskSchema.parse({ kind: 'docs', spec });
}

type Client = ReturnType<BenchMesh['client']>;

async function endOf(wanted: ReadonlySet<EventId>, client: Client): Promise<RunLine[]> {
  for (;;) {
    const all = await client.runs({ all: true, limit: '1000' });
    const ended = all.filter(({ eventId, phase }) => wanted.has(eventId) && ENDED.includes(phase));
    if (ended.length === wanted.size) return ended;
    await delay(POLL_MS);
  }
}
const ENDED: readonly string[] = ['Succeeded', 'Failed', 'Cancelled'];

/** Checks for everything that `container.sh` leaves behind. */
async function isSaved({ run, eventId, phase }: RunLine, client: Client): Promise<boolean> {
  if (phase !== 'Succeeded') return false;
  const output = String(await client.runOutput({ run, artifact: 'transcript' }));
  const patch = String(await client.runOutput({ run, artifact: 'patch' }));
  let story = await client.explain(eventId);
  for (; !story.settled; story = await client.explain(eventId)) await delay(POLL_MS);
  return output.includes('200 OK') && patch === '+done\n' && JSON.stringify(story).includes('pushed 000000000000');
}
