import type { CatchUpReport } from '../catch-up/catch-up.ts';
import type { DashboardReport } from '../dashboard/dashboard.ts';
import type { FirstPageReport } from '../dashboard/first-page.ts';
import type { IncidentsReport } from '../dashboard/incidents.ts';
import type { DiagnoseReport } from '../diagnose.ts';
import type { FiltersReport } from '../filters/filters.ts';
import type { SearchReport } from '../filters/search.ts';
import type { FootprintReport } from '../footprint.ts';
import type { Level } from '../ingest/ingest.ts';
import type { IngestSummary } from '../ingest/report.ts';
import type { LogsReport } from '../logs/logs.ts';
import type { PollingReport, PollingStage } from '../polling.ts';
import type { RetrievalReport } from '../retrieval/retrieval.ts';
import type { SlackReport } from '../slack.ts';
import type { SoakSample, Verdict } from '../soak/levelled.ts';
import type { SoakGrowth, SoakReport } from '../soak/soak.ts';
import { totalOf } from '../thread-cpu.ts';
import { isBaseline, number, paragraphs, type Section, table, threadsLine } from './markdown.ts';

export function ingestSection({ variants, ours }: IngestSummary): Section {
  const rows = Object.entries(variants).flatMap(([variant, { connections }]) =>
    Object.entries(connections).flatMap(([count, level]) => rowsOf(variant, count, level)),
  );
  const counts = Object.values(variants).map(({ kept }) => kept);
  const acknowledged = counts.reduce((sum, kept) => sum + (kept.acknowledged ?? 0), 0);
  const missing = counts.reduce((sum, kept) => sum + (kept.missing ?? 0), 0);
  const head = ['connections', 'who', 'webhooks/s', 'mindmesh ÷ it', 'p50 / p99 ms', 'CPU per webhook, µs'];
  const baselines = rows.filter(isBaseline);
  return {
    manual: paragraphs(
      `webhooks of 6–24 kB, verified, normalised and synced before the answer. Probot and fastify store nothing. \`queue\` is what people build to keep them: fastify and a BullMQ job, with a Redis that syncs before it answers. After \`kill -9\`, ${missing} of ${number(acknowledged)} acknowledged events were missing.`,
      describePair(variants.plain?.keptByPair),
      table(
        head,
        rows.filter((row) => !isBaseline(row)),
      ),
    ),
    details: paragraphs(
      '`bare` only checks the signature, parses and syncs a row; `least` does so with its own HTTP and JSON code.',
      baselines.length === 0 ? '' : table(head, baselines),
      threadsLine('webhook', ours),
    ),
  };
}

function describePair(kept: IngestSummary['kept'] | undefined): string {
  if (kept === undefined)
    return 'mindmesh runs as a single node. With a peer it is slower, because it [waits for a copy](delivery.md#what-2xx-means).';
  const count = (name: string) => number(kept[name] ?? Number.NaN);
  return `The row \`mindmesh\` is a single node. With a peer, it [waits for the copy](delivery.md#what-2xx-means), except with \`ack: disk\`. That peer is an orchestrator on the same processors and disk. The processor time is that of both nodes, and includes the routing and the summaries that follow the load. With default settings, ${count('lateCopies')} of ${count('acknowledged')} responses came before their copy, and after \`kill -9\` the peer was missing ${count('missingAtOrchestrator')} events.`;
}

function rowsOf(variant: string, connections: string, { ours, peers, ratios }: Level): string[][] {
  return [['mindmesh', ours] as const, ...Object.entries(peers)].map(([name, summary]) => [
    connections,
    variant === 'plain' ? name : `${name}, ${variant}`,
    number(summary.perSecond),
    ratios[name] === undefined ? '' : number(ratios[name]),
    `${number(summary.p50)} / ${number(summary.p99)}`,
    summary.cpuMicros === undefined ? '' : number(summary.cpuMicros),
  ]);
}

export function catchUpSection(report: CatchUpReport): string {
  const { records, bytes, syncedSeconds, projectedSeconds, bareSeconds } = report;
  const figures = `a node that missed ${number(records)} records of ${number(bytes)} bytes reconnects. \`bare\` sends, hashes and syncs the same bytes, and nothing else.

${table(
  ['until', 'seconds'],
  [
    ['every record is verified and synced', number(syncedSeconds)],
    ['the tables are complete', number(projectedSeconds)],
    ['`bare` has synced the last byte', number(bareSeconds)],
  ],
)}`;
  return paragraphs(figures, threadsLine('record', report));
}

const GROWING: Record<keyof Verdict, string> = { heap: 'The heap', rss: 'Resident memory', disk: 'The disk' };

export function soakSection(report: SoakReport): string {
  const { events, seconds, keepSeconds, samples, verdict, reviews, growth } = report;
  const cells = (sample: SoakSample) =>
    [sample.seconds, sample.events, sample.heapMib, sample.rssMib, sample.diskMib].map(number);
  const reviewed = ` Meanwhile ${number(reviews.pulls)} pull requests were opened, reviewed, pushed to, reviewed again, and merged or closed, against stand-ins for GitHub and the model; ${number(reviews.postedOnce)} of ${number(reviews.heads)} reviews were posted exactly once.`;
  const growing = Object.entries(GROWING).filter(([key]) => !verdict[key as keyof Verdict]);
  const outcome = growing.map(([, name]) => `${name} does not level off`).join('. ') || 'Memory and disk level off';
  const figures = `${number(events)} webhooks in ${number(seconds)} s through four nodes that keep settled events for ${keepSeconds} s.${reviewed} ${outcome}; the table shows sums. Heap snapshots after ${number(Math.round(growth.fromSeconds))} s added ${number(growth.snapshotMib)} MiB of resident memory, which the later rows include.

${table(['seconds', 'events', 'heap MiB', 'resident MiB', 'disk MiB'], some(samples, 4).map(cells))}`;
  return paragraphs(figures, growthTable(growth), threadsLine('event', report));
}

function growthTable({ nodes }: SoakGrowth): string {
  const kib = (bytes: number) => number(Math.round(bytes / 1_024));
  const rows = Object.entries(nodes).map(([node, { bytes, codeBytes, kinds }]) => {
    const most = kinds.slice(0, 3).map((each) => `\`${each.kind}\` ${kib(each.bytes)} (${number(each.count)})`);
    return [node, kib(bytes), kib(codeBytes), most.join(', ')];
  });
  return `The first heap snapshots and those at the end differ as follows. \`--profile DIR\` keeps them.

${table(['node', 'growth, KiB', 'of that compiled code', 'other kinds that grew most: KiB (objects)'], rows)}`;
}

/** Returns at most `most` values, evenly spaced, including the first and the last. */
export function some<T>(values: readonly T[], most: number): T[] {
  const places = Array.from({ length: most }, (_, i) => Math.round((i * (values.length - 1)) / (most - 1)));
  return values.length <= most ? [...values] : values.filter((_, i) => places.includes(i));
}

export function filtersSection({ events, filters }: FiltersReport): string {
  const heads = ['command', 'matches', ...events.map((count) => `${number(count)} events, ms`), 'ratio'];
  const rows = filters.map(({ command, matches, cpuMs, ratio }) => [
    `\`${command}\``,
    ...[matches, ...cpuMs, ratio].map(number),
  ]);
  return `processor time of one query in LevelDB, without HTTP, with ten times the events and the same matches. A filter by state grows with the open events and the dead letters; one by repository or kind reads an index.\n\n${table(heads, rows)}`;
}

export function dashboardSection(report: DashboardReport): string {
  const { events, nodes, firstViewMs, longestFrameMs, memoryMib } = report;
  const { scroll, filter } = longestFrameMs;
  return `the web page in Chromium, on the machine of the mesh. With ${number(events)} events, the newest are there after ${firstViewMs} ms. The longest frame takes ${scroll} ms while somebody scrolls through all of them, ${filter} ms while typing a filter, and ${longestFrameMs.nodes} ms in the picture of ${nodes} nodes. The orchestrator takes ${memoryMib.open} MiB more for the open page, and ${memoryMib.allRead} MiB once it has handed out all events, without the pages of its files.`;
}

const HEADS = ['node', 'killed → connected again, ms', 'at rest, % of a processor', 'memory at rest, MiB'];

export function footprintSection(report: FootprintReport): Section {
  const { meshReadyMs, rejoinMs, statusMs, restPercent, rssMib, against } = report;
  const rows = Object.entries(rssMib).map(([node, mib]) => {
    return [node, number(rejoinMs[node] ?? 0), number(restPercent[node] ?? 0), number(mib)];
  });
  const compared =
    against &&
    `together, the five nodes hold ${number(totalOf(rssMib) / totalOf(against.rssMib))} × the memory of \`${against.release}\`, which rested beside them.`;
  const manual = `five nodes are connected after ${number(meshReadyMs)} ms, and \`mindmesh status\` takes ${number(statusMs.median)} ms. Some 52 MiB of each node's memory is Node's own binary, which the processes of a machine share.

${table(HEADS, rows)}`;
  return { manual, details: compared };
}

export function retrievalSection(report: RetrievalReport): string {
  const { repository, commits, files, language, code, withTests, newest, allLanguages } = report;
  const row = (name: string, { queries, recallAt10, anyAt10 }: RetrievalReport['code']) => [
    name,
    String(queries),
    recallAt10.toFixed(3),
    anyAt10.toFixed(3),
  ];
  return `the subjects of the last ${number(commits)} commits of ${repository} (${number(files)} files) as questions${report.embeddingModel === undefined ? '' : `, with the embeddings of ${report.embeddingModel}`}. [Generals](../docs/generals.md#code-search) explains the search. A search takes ${number(report.queryMs)} ms, the first update ${number(report.firstUpdateMs)} ms, one after a commit ${number(report.nextUpdateMs)} ms.

${table(
  ['among', 'questions', 'recall@10', 'any of the first ten'],
  [
    row(`code in ${language[0] ?? 'no language'}, before the commit`, code),
    row('the same with tests', withTests),
    row('the same with tests, at the newest commit', newest),
    row('code in all languages, before the commit', allLanguages),
  ],
)}`;
}

export function logsSection({ lines, logs, heapMib }: LogsReport): string {
  const rows = logs.map(({ format, mib, searchSeconds, searchByGrep, shapesSeconds }) => [
    format,
    ...[mib, searchSeconds, searchByGrep, shapesSeconds].map(number),
  ]);
  return `processor time of one call of \`kube_logs\` that reads ${number(lines)} lines over HTTP, without TLS, from another process. \`grep -iE\` searches the same file, and masks nothing. After garbage collection, a call holds at most ${number(heapMib.tenth)} MiB of heap in the first tenth of the JSON log, and ${number(heapMib.all)} MiB in all of it.

${table(['log', 'MiB', 'with a pattern, s', '÷ grep', 'grouped by shape, s'], rows)}`;
}

const POLLING_STAGES: Readonly<Record<PollingStage, string>> = {
  answered: 'a person’s answer to the label `ready-for-dev`',
  approved: '`/mindmesh ok` to the recorded approval',
  reviewStart: 'mindmesh’s own pull request to the first model call of its review',
  reviewed: 'a person’s review to the developer’s reply, after its build and push',
  checked: 'CI’s result to the end of the draft',
  merged: 'a person’s approval to the merge',
};

export function pollingSection({ setups }: PollingReport): string {
  const names = setups.map(({ as, repositories }) => `${as === 'app' ? 'App' : as}, ${number(repositories)} polled, s`);
  const rows = Object.entries(POLLING_STAGES).map(([stage, name]) => [
    name,
    ...setups.map(({ waitsMs }) => (Number(waitsMs[stage as PollingStage]) / 1_000).toFixed(1)),
  ]);
  return `one issue goes to its merge without webhooks, with the default interval and the default limits on requests. One process polls and another writes. People and CI act 21 to 45 seconds after the previous step. Each time is one sample, and includes mindmesh's work. A stand-in for GitHub runs on the same machine, and the model answers at once, so the real services add their own time.

${table(['from', ...names], rows)}`;
}

export function slackSection({ incidents, question, followUp, revert }: SlackReport): string {
  const rows = Object.entries({
    'a question to its answer': question,
    'a follow-up below a diagnosis to its answer': followUp,
    '`revert` to the link of its pull request': revert,
  }).map(([name, { medianMs, maxMs }]) => [name, number(medianMs), number(maxMs)]);
  return `four nodes handle ${incidents} incidents. Gitea and a stand-in for Slack run on the same machine, and the model answers at once, so the real services add their own time.

${table(['from', 'median, ms', 'maximum, ms'], rows)}`;
}

export function diagnoseSection({ runs, nodeMs, levels }: DiagnoseReport): string {
  const rows = levels.map(({ pods, failing, requests, ms, byNode }) =>
    [pods, failing, requests, ms, byNode].map(number),
  );
  return `the whole process \`mindmesh diagnose\` of the released bundle, with a warm code cache. A stand-in API server on the same machine responds without TLS; a real one adds its latency. The large run mostly waits for the limit on requests, because it reads the log of each of its 200 workloads. Medians of ${runs} runs. Node alone starts and exits in ${number(nodeMs)} ms.

${table(['Pods', 'failing', 'requests', 'ms', '÷ start of Node'], rows)}`;
}

export function firstPageSection({ events, costs, afterReview }: FirstPageReport): string {
  return `processor time of an orchestrator, in all its threads, for requests on its socket. Each pull request has 50 events of CI and one high finding, and every fourth is open. The large node has 20 repositories. The first page is the eleven requests of the dashboard's overview. Before each measurement, an open pull request gets another event of CI, or in the last row a review. Medians of 15, measured on both nodes in turns.

${costTable(events, { ...costs, 'the first page after a review': afterReview })}`;
}

export function incidentsSection({ events, costs, storms, start }: IncidentsReport): string {
  const rows = Object.entries(storms).map(([name, ms]) => [name, number(ms)]);
  const { seconds, against } = start;
  const comparison = against ? `, ${number(seconds / against.seconds)} × the time of the previous release` : '';
  return `processor time of an orchestrator, in all its threads, for requests on its socket. Both nodes have the same seven incidents of three alerts, of which five are open. Of ten other events, four are pushes, two open and merge a pull request in the alerts' repository, two are an incident of another group, and two an earlier firing of the same groups. Medians of 15 repeated requests, measured on both nodes in turns. The list keeps the line of an incident until its records change, so its first request costs more. A page counts the merges during its incident.

${costTable(events, costs)}

${table(['in a storm', 'ms'], rows)}

With ${number(events.large)} stored notifications, an orchestrator takes ${number(seconds)} s of processor time from its start until it rests${comparison}.`;
}

function costTable({ small, large }: FirstPageReport['events'], costs: FirstPageReport['costs']): string {
  const rows = Object.entries(costs).map(([name, { smallMs, largeMs, ratio }]) => [
    name,
    ...[smallMs, largeMs, ratio].map(number),
  ]);
  return table(['request', `ms with ${number(small)} events`, `ms with ${number(large)} events`, 'ratio'], rows);
}

export function searchSection({ events, reviews, fillMs, coldMs, scanMs, queryMs }: SearchReport): string {
  const rows = Object.entries({ ...queryMs, 'the first overview after a start': coldMs }).map(([query, ms]) => {
    return [query, number(ms), number(ms / scanMs)];
  });
  return `${number(events)} events in LevelDB, of which ${number(reviews)} are reviews by three generals with three findings; without HTTP. An event arrives before each query. A scan, which reads one row of each event, takes ${number(scanMs)} ms. Storing [all summaries](../docs/dashboard.md#search) after an upgrade takes ${number(Math.round(fillMs / 1_000))} s in the background.

${table(['query', 'ms', '÷ scan'], rows)}`;
}
