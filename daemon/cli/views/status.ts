import { plural } from '../../../lib/plural.ts';
import type { Concern, StatusView } from '../../../protocols/api/operator.ts';
import { formatBuild } from '../../../protocols/build.ts';
import { describeAssumedContext } from '../../../protocols/display/context-text.ts';
import { formatPercent } from '../../../protocols/display/percent.ts';
import type { GeneralLoad } from '../../../protocols/presence.ts';
import { renderFacts } from '../output/facts.ts';
import { formatElapsed, formatShortDuration } from '../output/humanize.ts';
import type { Display, Rendering } from '../output/rendering.ts';
import { sanitize } from '../output/sanitize.ts';
import { type Column, renderTable } from '../output/table.ts';

/** Shows a node at a glance. Problems come last, next to the prompt. */
export const statusRendering: Rendering<StatusView> = {
  names: ({ name }) => [name],
  table: (view, display) =>
    [
      renderHeadline(view, display),
      renderOverview(view, display),
      renderGenerals(view, display),
      renderAssumedContexts(view, display),
      renderHealth(view, display),
    ]
      .filter((part) => part !== '')
      .join('\n'),
};

function renderHeadline({ name, ready, isRevoked, roles, uptimeMs }: StatusView, { paint }: Display): string {
  const readiness = ready ? paint.green('ready') : paint.red('not ready');
  const state = isRevoked ? paint.red('revoked') : readiness;
  return `${paint.bold(sanitize(name))} is ${state}: ${roles.join(', ')}, up ${formatShortDuration(uptimeMs)}\n`;
}

function renderOverview(view: StatusView, display: Display): string {
  const { peers, log, events } = view;
  return renderFacts(
    [
      ['org', `${view.org}, cluster ${view.cluster}, region ${view.region}`],
      ['peer', view.peer],
      ['mesh', `${peers.live} of ${plural(peers.known, 'known peer')} live, ${peers.connected} connected`],
      ...(view.orgs === undefined ? [] : [['other orgs', formatOrgs(view.orgs)] as [string, string]]),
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

function renderAssumedContexts({ assumedContexts = [] }: StatusView, { paint }: Display): string {
  return assumedContexts
    .map(describeAssumedContext)
    .map(({ problem, fix }) => `${paint.yellow('note')} (model): ${sanitize(problem)}\n  fix: ${sanitize(fix)}\n`)
    .join('');
}

function renderHealth({ concerns, unreported }: StatusView, display: Display): string {
  if (unreported === undefined) return renderConcerns(concerns, display);
  // compat: b05bbc6 does not report its problems to other nodes.
  const unknown = `Health unknown for ${sanitize(formatNodeNames(unreported, display))}: older versions do not report it. Run \`mindmesh status\` on those nodes.\n`;
  return `${concerns.length === 0 ? 'No problems reported.\n' : renderConcerns(concerns, display)}${unknown}`;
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
  const lines = errorsFirst.flatMap(({ level, about: topic, problem, fix, nodes }) => {
    const label = level === 'error' ? paint.red('error') : paint.yellow('warning');
    const where = nodes === undefined ? '' : ` on ${formatNodeNames(nodes, display)}`;
    return [`${label}${sanitize(`${where} (${topic})`)}: ${sanitize(problem)}`, `  fix: ${sanitize(fix)}`];
  });
  return `${[`${plural(list.length, 'problem needs', 'problems need')} attention:`, ...lines].join('\n')}\n`;
}
