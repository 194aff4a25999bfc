import { sumBy } from '../../lib/sum.ts';
import type { AgentsReport } from '../agents/agents.ts';
import type { FootprintReport } from '../footprint.ts';
import { DEFAULT_PAIR } from '../ingest/ours.ts';
import type { IngestSummary } from '../ingest/report.ts';
import { median } from '../median.ts';
import type { ReviewsReport } from '../reviews/report.ts';
import type { Spending } from '../reviews/spending.ts';
import { number, table } from './markdown.ts';
import type { LatestReports } from './render.ts';

type Row = readonly [what: string, result: string];

/** Renders the README's table. Each figure also stands in docs/performance.md, with its method. */
export function renderFigures({ reviews, ingest, agents, footprint }: LatestReports): string {
  const rows = [
    ...(reviews ? costRows(reviews) : []),
    ...(agents ? [reviewRow(agents)] : []),
    ...(footprint ? [memoryRow(footprint)] : []),
    ...(ingest ? ingestRows(ingest) : []),
  ];
  return table(['what', 'result'], rows);
}

function costRows({ pulls, prAgent }: ReviewsReport): Row[] {
  const toCents = (all: readonly Spending[]) => number(median(all.map(({ inputCostUsd }) => inputCostUsd * 100)));
  const compared = prAgent ? `; PR-Agent takes ${toCents(prAgent.pulls)}` : '';
  const pushes = pulls.flatMap(({ push }) => push ?? []);
  const ofPush: Row[] =
    pushes.length > 0 ? [['the same for a later push of four lines', `${toCents(pushes)} US cents`]] : [];
  return [
    [
      `model input of a review without tool calls, median of ${pulls.length} real pull requests`,
      `${toCents(pulls)} US cents${compared}`,
    ],
    ...ofPush,
  ];
}

function ingestRows({ ours, peers, variants }: IngestSummary): Row[] {
  if (ours === undefined) return [];
  const count = (name: string) => number(sumBy(Object.values(variants), ({ kept }) => kept[name] ?? 0));
  const pair = peers?.[DEFAULT_PAIR];
  const withPeer = (perSecond: number): Row => [
    'webhooks stored by two nodes, which is the default with a peer',
    `${number(perSecond)} per second, with both nodes on the same cores`,
  ];
  return [
    ['webhooks stored by a single node', `${number(ours.perSecond)} per second`],
    ...(pair ? [withPeer(pair.perSecond)] : []),
    ['events lost after `kill -9`', `${count('missing')} of ${count('acknowledged')}`],
  ];
}

function reviewRow({ acknowledgedToReview: { p50 } }: AgentsReport): Row {
  const result = `${number(p50)} ms, including a wait of 400 ms for other reviewers`;
  return ['webhook to review, without the time of model and GitHub', result];
}

function memoryRow({ rssMib }: FootprintReport): Row {
  const sizes = Object.values(rssMib);
  return ['memory of a node at rest', `${number(Math.min(...sizes))}–${number(Math.max(...sizes))} MiB`];
}
