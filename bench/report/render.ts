import type { Reports } from '../cases.ts';
import type { Machine } from '../machine.ts';
import { agentsSection, dispatchSection, fanOutSection, latencySection, runsSection } from './render-messages.ts';
import {
  catchUpSection,
  dashboardSection,
  filtersSection,
  footprintSection,
  ingestSection,
  logsSection,
  retrievalSection,
  searchSection,
  soakSection,
} from './render-nodes.ts';
import { reviewsSection } from './render-reviews.ts';

/** The latest stored report of each case, with the machine that it was measured on. */
export type Kept = { readonly [N in keyof Reports]?: Reports[N] & { readonly machine: Machine } };

const BEGIN = /(<!-- results: .* -->)/;
const END = '<!-- end of results -->';

/** Returns the page with the results between its two marks replaced. */
export function putResults(page: string, results: string): string {
  const [before, begin, rest] = page.split(BEGIN);
  const after = rest?.split(END)[1];
  if (after === undefined) throw new Error(`the page lacks the line <!-- results: … --> or ${END}`);
  return `${before}${begin}\n\n${results}\n\n${END}${after}`;
}

/** Renders a section for each measured case. The machine of the first one is named once, above all. */
export function renderResults(kept: Kept): string {
  const sections = [
    section('ingest', 'Ingest', kept.ingest, ingestSection),
    section('dispatch', 'Task round trip', kept.dispatch, dispatchSection),
    section('latency', 'Latency to the orchestrator', kept.latency, latencySection),
    section('agents', 'Reviews', kept.agents, agentsSection),
    section('reviews', 'Real pull requests', kept.reviews, reviewsSection),
    section('runs', 'Runs of coding agents', kept.runs, runsSection),
    section('catch-up', 'Catch-up', kept['catch-up'], catchUpSection),
    section('fan-out', 'Fan-out', kept['fan-out'], fanOutSection),
    section('soak', 'Soak', kept.soak, soakSection),
    section('retrieval', 'Retrieval', kept.retrieval, retrievalSection),
    section('dashboard', 'Dashboard', kept.dashboard, dashboardSection),
    section('filters', 'Filters', kept.filters, filtersSection),
    section('search', 'Search and overview', kept.search, searchSection),
    section('logs', 'Log search', kept.logs, logsSection),
    section('footprint', 'Footprint', kept.footprint, footprintSection),
  ]
    .filter((text) => text !== undefined)
    .join('\n\n');
  const [first] = Object.values(kept);
  if (first === undefined) return sections;
  const machine = nameOf(first.machine);
  return `Measured on ${machine}:\n\n${sections.replaceAll(`, ${machine}*`, '*')}`;
}

function section<R extends { readonly machine: Machine }>(
  name: string,
  title: string,
  report: R | undefined,
  render: (report: R) => string,
): string | undefined {
  if (report === undefined) return undefined;
  return `## ${title}\n\n\`npm run bench -- ${name}\`: ${render(report)}\n\n*${report.machine.date}, ${nameOf(report.machine)}*`;
}

function nameOf({ node, cpus, model, memoryGib }: Machine): string {
  return `${cpus} × ${model}, ${memoryGib} GiB, Node ${node}`;
}
