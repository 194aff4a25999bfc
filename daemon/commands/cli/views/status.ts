import { plural } from '#lib/plural.ts';
import type { Issue } from '#protocols/api/definitions.ts';
import type { Concern, StatusView } from '#protocols/api/operator.ts';
import { formatBuild } from '#protocols/build.ts';
import { describeAssumedContext } from '#protocols/display/context-text.ts';
import { formatPause } from '#protocols/display/pause.ts';
import { formatPercent } from '#protocols/display/percent.ts';
import { formatSet } from '#protocols/display/set-text.ts';
import type { GeneralLoad } from '#protocols/presence.ts';
import { optionalRow, renderFacts } from '../output/facts.ts';
import { formatElapsed, formatShortDuration } from '../output/humanize.ts';
import type { Display, Rendering } from '../output/rendering.ts';
import { sanitize } from '../output/sanitize.ts';
import { type Column, renderTable } from '../output/table.ts';
import { renderParagraph } from '../output/wrap.ts';

/** Shows a node at a glance. Problems come first, unless the headline itself is bad news. */
export const statusRendering: Rendering<StatusView> = {
  names: ({ name }) => [name],
  table: (view, display) =>
    [
      ...renderOpening(view, display),
      renderOverview(view, display),
      renderGenerals(view, display),
      renderNotes('model', view.assumedContexts?.map(describeAssumedContext), display),
      renderNotes('effects', view.unposted, display),
      renderOlderNodes(view, display),
      renderVerdict(view, display),
    ]
      .filter((part) => part !== '')
      .join('\n'),
};

function renderOpening(view: StatusView, display: Display): string[] {
  const problems = view.concerns.length === 0 ? '' : renderConcerns(view.concerns, display);
  const headline = renderHeadline(view, display);
  return view.ready && !view.isRevoked ? [problems, headline] : [headline, problems];
}

function renderHeadline(
  { name, ready, isRevoked, roles, uptimeMs, pendingBodies }: StatusView,
  { paint }: Display,
): string {
  const readiness = ready ? paint.green('ready') : paint.red('not ready');
  const state = isRevoked ? paint.red('revoked') : readiness;
  const bodies = pendingBodies
    ? `, copying ${plural(pendingBodies, 'large webhook body', 'large webhook bodies')}`
    : '';
  return `${paint.bold(sanitize(name))} is ${state}: ${roles.join(', ')}, up ${formatShortDuration(uptimeMs)}${bodies}\n`;
}

function renderOverview(view: StatusView, display: Display): string {
  const { peers, log, events } = view;
  return renderFacts(
    [
      ['org', `${view.org}, cluster ${view.cluster}, region ${view.region}`],
      ['peer', view.peer],
      ['mesh', `${peers.live} of ${plural(peers.known, 'known peer')} live, ${peers.connected} connected`],
      ...(view.orgs === undefined ? [] : [['other orgs', formatOrgs(view.orgs)] as [string, string]]),
      ...optionalRow(
        'definitions',
        view.definitions && [formatSet(view.definitions), ...(view.replacedRoutes ?? [])].join('; '),
      ),
      ...optionalRow('inherited', view.inherited && formatInherited(view.inherited)),
      ...optionalRow('Slack', view.slack),
      ...optionalRow('paused', view.paused && formatPaused(view.paused, view.unmatchedPauses)),
      ['events', `${events.total} received, ${events.open} open`],
      ['log', `${plural(log.records, 'record')} in ${plural(log.logs, 'log')}, ${log.own} written by this node`],
      ...Object.entries(view.http).map(([role, url]): [string, string] => [role, url]),
      ...(view.roles.includes('general') ? [['model', view.model] as [string, string]] : []),
      ['data', view.dataDir],
      ['build', `${formatBuild(view)}, pid ${view.pid}, ${Math.round(view.rssMb)} MiB`],
      ...(display.wide ? wideFacts(view) : []),
    ],
    display,
  );
}

function formatPaused(patterns: readonly string[], unmatched: readonly string[] = []): string {
  return patterns.includes('*') ? 'all repositories' : patterns.map((each) => formatPause(each, unmatched)).join(', ');
}

function formatOrgs(orgs: NonNullable<StatusView['orgs']>): string {
  return orgs.map(({ name, connected }) => `${name} ${connected ? 'connected' : 'not connected'}`).join(', ');
}

function wideFacts({ addresses, log }: StatusView): [string, string][] {
  return [
    ...addresses.map((address): [string, string] => ['address', address]),
    ['epoch', log.epoch],
    ['unreadable', plural(log.unreadable, 'record')],
  ];
}

const GENERAL_COLUMNS: readonly Column<GeneralLoad>[] = [
  { head: 'GENERAL', cell: ({ name }) => name },
  { head: 'RUNNING', right: true, cell: ({ running }) => String(running) },
  { head: 'QUEUED', right: true, cell: ({ queued }) => String(queued) },
  { head: 'CAPACITY', right: true, cell: ({ capacity }) => String(capacity) },
  { head: 'LATENCY', right: true, cell: ({ latencyMs }) => (latencyMs === undefined ? '' : formatElapsed(latencyMs)) },
  {
    head: 'FAILURES',
    right: true,
    cell: ({ failureRate }) => formatPercent(failureRate),
    paint: ({ failureRate }, paint) => (failureRate > 0 ? paint.yellow : (text) => text),
  },
];

function renderGenerals(view: StatusView, display: Display): string {
  return view.generals.length === 0 ? '' : renderTable(view.generals, GENERAL_COLUMNS, display);
}

export function renderNotes(topic: string, notes: readonly Issue[] | undefined, display: Display): string {
  return (
    notes?.map((note) => renderProblem(`${display.paint.yellow('note')} (${topic})`, note, display)).join('') ?? ''
  );
}

/** Not a problem, because every rolling upgrade passes through this state. */
function renderOlderNodes({ olderNodes }: StatusView, display: Display): string {
  if (olderNodes === undefined) return '';
  const text = `Versions differ: an older one runs on ${formatNodeNames(olderNodes, display)}. Finish the upgrade before you rely on a new feature. CHANGELOG.md has the steps.`;
  return renderParagraph(sanitize(text), display);
}

function renderVerdict({ concerns, unreported }: StatusView, display: Display): string {
  if (unreported === undefined) return concerns.length === 0 ? renderConcerns([], display) : '';
  const unknown = `Health unknown for ${sanitize(formatNodeNames(unreported, display))}: no report has arrived. Run \`mindmesh status\` on those nodes.`;
  return `${concerns.length === 0 ? 'No problems reported.\n' : ''}${renderParagraph(unknown, display)}`;
}

const MAX_LISTED_NODES = 5;

function formatNodeNames(nodes: readonly string[], { wide }: Display): string {
  if (wide || nodes.length <= MAX_LISTED_NODES) return nodes.join(', ');
  return `${nodes.slice(0, MAX_LISTED_NODES).join(', ')} and ${nodes.length - MAX_LISTED_NODES} more (-o wide)`;
}

export function renderConcerns(list: readonly Concern[], display: Display): string {
  const { paint } = display;
  if (list.length === 0) return `${paint.green('No problems found.')}\n`;
  const errorsFirst = [...list].sort((a, b) => Number(b.level === 'error') - Number(a.level === 'error'));
  const items = errorsFirst.map((concern) => {
    const { level, about: topic, nodes } = concern;
    const label = level === 'error' ? paint.red('error') : paint.yellow('warning');
    const where = nodes === undefined ? '' : ` on ${formatNodeNames(nodes, display)}`;
    return renderProblem(`${label}${sanitize(`${where} (${topic})`)}`, concern, display);
  });
  return `${plural(list.length, 'problem needs', 'problems need')} attention:\n${items.join('')}`;
}

export function renderProblem(
  label: string,
  { problem, fix }: Pick<Concern, 'problem' | 'fix'>,
  display: Display,
): string {
  return (
    renderParagraph(`${label}: ${sanitize(problem)}`, display, { hanging: 2 }) +
    renderParagraph(`fix: ${sanitize(fix)}`, display, { indent: 2, hanging: 'fix: '.length })
  );
}

function formatInherited(settings: NonNullable<StatusView['inherited']>): string {
  const byNode = [...Map.groupBy(settings, ({ from }) => from)];
  return byNode.map(([node, all]) => `${all.map(({ key }) => key).join(', ')} from ${node}`).join('; ');
}
