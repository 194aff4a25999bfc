import { sumBy } from '../../lib/sum.ts';
import type { AgentsReport } from '../agents/agents.ts';
import type { FootprintReport } from '../footprint.ts';
import { DEFAULT_PAIR } from '../ingest/ours.ts';
import type { IngestSummary } from '../ingest/report.ts';
import { number, table } from './markdown.ts';
import type { Kept } from './render.ts';

type Row = readonly [what: string, result: string];

const INGEST_PEERS = { queue: 'a receiver with BullMQ', probot: 'Probot, which stores nothing' } as const;

/** Renders the README's table. Each figure also stands in docs/performance.md, with its method. */
export function renderFigures({ ingest, agents, footprint }: Kept): string {
  const rows = [
    ...(ingest ? ingestRows(ingest) : []),
    ...(agents ? [reviewRow(agents)] : []),
    ...(footprint ? [memoryRow(footprint)] : []),
  ];
  return table(['what', 'result'], rows);
}

function ingestRows({ ours, peers, ratios = {}, variants }: IngestSummary): Row[] {
  if (ours === undefined) return [];
  const count = (name: string) => number(sumBy(Object.values(variants), ({ kept }) => kept[name] ?? 0));
  const compared = Object.entries(INGEST_PEERS).flatMap(([peer, name]) =>
    ratios[peer] === undefined ? [] : `${number(ratios[peer])} × ${name}`,
  );
  const pair = peers?.[DEFAULT_PAIR];
  const withPeer = (perSecond: number): Row => [
    'webhooks stored by two nodes, which is the default with a peer',
    `${number(perSecond)} per second, with both nodes on the same cores`,
  ];
  return [
    ['webhooks stored by a single node', [`${number(ours.perSecond)} per second`, ...compared].join('; ')],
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
