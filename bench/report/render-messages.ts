import { plural } from '../../lib/plural.ts';
import type { AgentsReport } from '../agents/agents.ts';
import type { BacklogReport } from '../backlog/backlog.ts';
import type { DispatchLevel, DispatchReport } from '../dispatch/dispatch.ts';
import type { FanOutReport, FanOutTimes } from '../fan-out/fan-out.ts';
import type { LatencyReport } from '../latency/latency.ts';
import type { Percentiles } from '../percentiles.ts';
import type { Round } from '../runs/round.ts';
import type { RunsReport } from '../runs/runs.ts';
import { totalOf } from '../thread-cpu.ts';
import { number, paragraphs, type Section, table, threadsLine } from './markdown.ts';

export function dispatchSection({ taskBytes, inFlight }: DispatchReport): string {
  const levels = Object.entries(inFlight);
  return paragraphs(
    `a task of ${number(taskBytes)} bytes is stored, reaches a worker, and its stored result returns. Everyone syncs before acknowledging. \`bare\` makes the same commits as mindmesh over the same kind of connection, and nothing else.`,
    table(
      ['in flight', 'who', 'tasks/s', 'mindmesh ÷ it', 'p50 / p99 ms'],
      levels.flatMap(([count, level]) => rowsOf(count, level)),
    ),
    levels.map(describeRounds).join(' ').trim(),
    levels.map(describeCpu).join(' ').trim(),
    ...levels.map(describeReleaseCpu),
    threadsLine('task with the most in flight', Object.values(inFlight).at(-1)?.ours),
  );
}

/** The spread shows how far to trust a median, and why a ratio is not the quotient of two rows. */
function describeRounds([inFlight, { ours, peers }]: [string, DispatchLevel]): string {
  const theirs = peers.bullmq?.rounds;
  if (theirs === undefined) return '';
  const ratios = ours.rounds.map((rate, i) => rate / (theirs[i] ?? Number.NaN));
  const range = (values: readonly number[]) => `${number(Math.min(...values))} to ${number(Math.max(...values))}`;
  return `With ${inFlight} in flight, the ${plural(ratios.length, 'round')} ranged from ${range(ours.rounds)} tasks/s, and from ${range(ratios)} × BullMQ.`;
}

function describeCpu([inFlight, { ours, cpuRatios }]: [string, DispatchLevel]): string {
  if (ours.summaryMicros === undefined || cpuRatios?.bullmq === undefined) return '';
  return `With ${inFlight} in flight, a task takes ${number(totalOf(ours.cpuMicros ?? {}))} µs of processor time, ${number(cpuRatios.bullmq)} × that of BullMQ. ${number(ours.summaryMicros)} µs of it follow the load, when the orchestrator stores summaries.`;
}

function describeReleaseCpu([inFlight, { cpuRatios = {} }]: [string, DispatchLevel]): string {
  const release = Object.entries(cpuRatios).find(([name]) => name.startsWith('mindmesh '));
  if (release === undefined) return '';
  return `With ${inFlight} in flight, a task takes ${number(release[1])} × the processor time of ${release[0]}, summaries included.`;
}

export function backlogSection({ rounds, levels, ratios }: BacklogReport): string {
  const rows = levels.map(({ events, catchUpMs, firstResultMs, alertMs, drainMs, peakMib }) =>
    [events, catchUpMs / 1_000, firstResultMs, alertMs, drainMs / 1_000, peakMib].map(number),
  );
  const [small = 1, large = 1] = levels.map(({ catchUpMs, firstResultMs }) => catchUpMs + firstResultMs);
  return paragraphs(
    `a node with a general returns to open events that wait for it. It first catches up with the logs. The other times start when it is ready, at which moment a critical alert arrives for the same general. Medians of ${plural(rounds, 'round')}; the last one waits for all results.`,
    table(
      [
        'open events',
        'catch-up, s',
        'first result, ms',
        'result of the alert, ms',
        'all results, s',
        'orchestrator’s peak, MiB',
      ],
      rows,
    ),
    `With ten times the backlog, the first result takes ${number(ratios.firstResult)} × as long, and the alert ${number(ratios.alert)} ×. Counted from the start of the process, with the catch-up, the first result takes ${number(large / small)} × as long.`,
  );
}

function rowsOf(inFlight: string, { ours, peers, ratios }: DispatchLevel): string[][] {
  return [['mindmesh', ours] as const, ...Object.entries(peers)].map(([name, summary]) => [
    inFlight,
    name,
    number(summary.perSecond),
    ratios[name] === undefined ? '' : number(ratios[name]),
    `${number(summary.p50)} / ${number(summary.p99)}`,
  ]);
}

export function latencySection({ events, everyMs, acknowledgedToOrchestrator, ...rest }: LatencyReport): string {
  const rows = [
    ['received → acknowledged', both(rest.appendToAcknowledged)],
    ['acknowledged → synced at the orchestrator', both(acknowledgedToOrchestrator)],
  ];
  return paragraphs(
    `${number(events)} events, one every ${everyMs} ms.`,
    table(['from → to', 'p50 / p99 ms'], rows),
    threadsLine('event', rest) + releaseLine(rest),
  );
}

export function agentsSection({ events, acknowledgedToModel, acknowledgedToReview, ...rest }: AgentsReport): Section {
  const { requests, against } = rest;
  const requested = against && ` and made ${number(against.requests.github)} requests to GitHub`;
  const rows = [
    ['202 → question at the model', both(acknowledgedToModel)],
    ['202 → review at GitHub', both(acknowledgedToReview)],
  ];
  const manual = `${number(events)} pull requests, one at a time, each with ${plural(requests.model, 'request')} to the model and ${number(requests.github)} to GitHub, whose own time is not counted. Before it writes, the publisher waits 400 ms for other generals.

${table(['from → to', 'p50 / p99 ms'], rows)}`;
  return { manual, details: threadsLine('review', rest) + releaseLine(rest, requested) };
}

function releaseLine(
  { threadMicros = {}, against }: Pick<LatencyReport, 'threadMicros' | 'against'>,
  more = '',
): string {
  const released = totalOf(against?.threadMicros ?? {});
  if (against === undefined || released === 0) return '';
  return ` That is ${number(totalOf(threadMicros) / released)} × the time of \`${against.release}\`, which took turns with it${more}.`;
}

export function runsSection({ runs, acknowledgedToRequest, apiServer, endedToSaved, ...rest }: RunsReport): string {
  const { saved, connections, heapMib, burst } = rest;
  const rows = [
    ['acknowledged → request for its Job', `${both(acknowledgedToRequest)} ms`],
    ['that request → its answer', `${both(apiServer)} ms`],
    ['all agents end → everything is saved', `${both(endedToSaved)} s`],
    ...(burst === undefined ? [] : [burstRow(burst)]),
  ];
  const figures = `${number(runs)} coding agents at work in Kubernetes Jobs at one time. The work of ${saved} was saved. Connections to the API server: ${connections}. Heap of the orchestrator: ${number(heapMib.before)} MiB before, ${number(heapMib.atWork)} MiB with all at work.

${table(['from → to', 'p50 / p99'], rows)}`;
  return paragraphs(figures, threadsLine('run', rest));
}

function burstRow({ runs, acknowledgedToRequest }: Round): string[] {
  return [`acknowledged → request, ${runs} at the same instant`, `${both(acknowledgedToRequest)} ms`];
}

export function fanOutSection({ nodes, events, everyMs, ours, nats, ...rest }: FanOutReport): string {
  const row = (name: string, { each, last }: FanOutTimes) => [name, both(each), both(last)];
  return paragraphs(
    `${number(events)} events, one every ${everyMs} ms, from one process to ${nodes} others. mindmesh verifies and syncs each on every node, JetStream stores it once, NATS core not at all.`,
    table(
      ['who', 'one has it, p50 / p99 ms', 'all have it, p50 / p99 ms'],
      [row('mindmesh', ours), row('JetStream', nats.jetstream), row('NATS core', nats.core)],
    ),
    threadsLine('event', rest) + releaseLine(rest),
  );
}

function both({ p50, p99 }: Percentiles): string {
  return `${number(p50)} / ${number(p99)}`;
}
