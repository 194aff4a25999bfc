import type { Reports } from '../cases.ts';
import type { Machine } from '../machine.ts';
import type { Section } from './markdown.ts';
import { fortnightSection } from './render-fortnight.ts';
import { growthSection } from './render-growth.ts';
import {
  agentsSection,
  backlogSection,
  dispatchSection,
  fanOutSection,
  latencySection,
  runsSection,
} from './render-messages.ts';
import {
  catchUpSection,
  dashboardSection,
  diagnoseSection,
  filtersSection,
  firstPageSection,
  footprintSection,
  incidentsSection,
  ingestSection,
  logsSection,
  pollingSection,
  retrievalSection,
  searchSection,
  slackSection,
  soakSection,
} from './render-nodes.ts';
import { reviewsSection } from './render-reviews.ts';

/** The latest stored report of each case, with the machine that it was measured on. */
export type LatestReports = { readonly [N in keyof Reports]?: Reports[N] & { readonly machine: Machine } };

const BEGIN = /(<!-- results: .* -->)/;
const END = '<!-- end of results -->';

/** Returns the page with the results between its two marks replaced. */
export function putResults(page: string, results: string): string {
  const [before, begin, rest] = page.split(BEGIN);
  const after = rest?.split(END)[1];
  if (after === undefined) throw new Error(`the page lacks the line <!-- results: … --> or ${END}`);
  return `${before}${begin}\n\n${results}\n\n${END}${after}`;
}

/** Renders a section for each measured case that has text for the page. A machine that all cases share is named once, above all. */
export function renderResults(kept: LatestReports, page: keyof Section): string {
  const section = <R extends { readonly machine: Machine }>(
    name: string,
    title: string,
    report: R | undefined,
    render: (report: R) => Section,
  ): string | undefined => {
    const text = report && render(report)[page];
    if (report === undefined || !text) return undefined;
    return `## ${title}\n\n\`npm run bench -- ${name}\`: ${text}\n\n*${report.machine.date}, ${nameOf(report.machine)}*`;
  };
  const sections = [
    // Cost and sizing come first, because users decide by them.
    section('reviews', 'Real pull requests', kept.reviews, inManual(reviewsSection)),
    section('fortnight', 'Two weeks of a project', kept.fortnight, fortnightSection),
    section('footprint', 'Footprint', kept.footprint, footprintSection),
    section('growth', 'Large inputs', kept.growth, inManual(growthSection)),
    section('agents', 'Reviews', kept.agents, agentsSection),
    section('polling', 'Polling', kept.polling, inManual(pollingSection)),
    section('ingest', 'Ingest', kept.ingest, ingestSection),
    section('dispatch', 'Task round trip', kept.dispatch, inDetails(dispatchSection)),
    section('backlog', 'Backlog', kept.backlog, inDetails(backlogSection)),
    section('latency', 'Latency to the orchestrator', kept.latency, inDetails(latencySection)),
    section('runs', 'Runs of coding agents', kept.runs, inDetails(runsSection)),
    section('catch-up', 'Catch-up', kept['catch-up'], inDetails(catchUpSection)),
    section('fan-out', 'Fan-out', kept['fan-out'], inDetails(fanOutSection)),
    section('soak', 'Soak', kept.soak, inDetails(soakSection)),
    section('retrieval', 'Retrieval', kept.retrieval, inDetails(retrievalSection)),
    section('dashboard', 'Dashboard', kept.dashboard, inDetails(dashboardSection)),
    section('filters', 'Filters', kept.filters, inDetails(filtersSection)),
    section('search', 'Search and overview', kept.search, inDetails(searchSection)),
    section('first-page', 'Views of current state', kept['first-page'], inDetails(firstPageSection)),
    section('incidents', 'Incidents', kept.incidents, inDetails(incidentsSection)),
    section('logs', 'Log search', kept.logs, inDetails(logsSection)),
    section('diagnose', 'Diagnose without a model', kept.diagnose, inManual(diagnoseSection)),
    section('slack', 'Questions and commands in Slack', kept.slack, inDetails(slackSection)),
  ]
    .filter((text) => text !== undefined)
    .join('\n\n');
  const [machine, ...others] = new Set(Object.values(kept).map((report) => nameOf(report.machine)));
  if (machine === undefined || others.length > 0) return sections;
  return `Measured on ${machine}:\n\n${sections.replaceAll(`, ${machine}*`, '*')}`;
}

function inManual<R>(render: (report: R) => string): (report: R) => Section {
  return (report) => ({ manual: render(report) });
}

function inDetails<R>(render: (report: R) => string): (report: R) => Section {
  return (report) => ({ details: render(report) });
}

function nameOf({ node, cpus, model, memoryGib }: Machine): string {
  return `${cpus} × ${model}, ${memoryGib} GiB, Node ${node}`;
}
