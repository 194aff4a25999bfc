import { plural } from '#lib/plural.ts';
import type { Issue, NodeRollout, Plan } from '#protocols/api/definitions.ts';
import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import { formatSet } from '#protocols/display/set-text.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';
import { renderProblem } from '../../views/status.ts';
import { renderDiff } from './diff.ts';

/** The result of `mindmesh apply`. */
export interface ApplyReport extends Omit<Plan, 'current'> {
  readonly outcome: 'applied' | 'unchanged' | 'dry-run' | 'refused';
  /** The current set when the command ended. */
  readonly set?: SetStamp;
  /** False if a node that should run the set does not. Absent if nothing was applied. */
  readonly isComplete?: boolean;
}

const MARKS = { added: '+', changed: '~', removed: '-' } as const;
const NOUNS = {
  general: 'general',
  instructions: 'instructions for',
  route: 'route',
  pause: 'pause of',
  default: 'default',
} as const;

/** The changes are printed before the set is written, so this has only the end of the report. */
export const resultRendering: Rendering<ApplyReport> = {
  names: ({ set }) => (set === undefined ? [] : [set.id]),
  table: (report, display) =>
    [
      renderTable(report.nodes, listNodeColumns(report), display),
      renderAutomations(report),
      renderNodeIssues(report, display) +
        report.notes.map((each) => renderProblem('note', each, display)).join('') +
        report.warnings.map((each) => renderProblem(display.paint.yellow('warning'), each, display)).join('') +
        report.errors.map((each) => renderProblem(display.paint.red('error'), each, display)).join(''),
      `${sanitize(summarize(report))}\n`,
    ]
      .filter((part) => part !== '')
      .join('\n'),
};

/** Ends with an empty line, unless nothing changes. */
export function renderChanges({ files, changes, removedReviews }: Plan, { paint }: Display): string {
  const list = [
    ...changes.map(({ kind, name, change }) => `${MARKS[change]} ${NOUNS[kind]} ${name}: ${change}`),
    ...removedReviews.map((sentence) => `! ${sentence}`),
  ];
  const parts = [...files.map((file) => renderDiff(file, paint)), list.map((line) => `${sanitize(line)}\n`).join('')];
  return parts.flatMap((part) => (part === '' ? [] : `${part}\n`)).join('');
}

function renderAutomations({ automations }: ApplyReport): string {
  const lines = automations.flatMap(({ general, tasks, digest }) => [
    tasks !== undefined && `${general}: its schedule starts ${plural(tasks, 'task')} each time, one per repository`,
    digest !== undefined && `${general}: digest ${digest}`,
  ]);
  if (automations.some(({ digest }) => digest !== undefined))
    lines.push(
      'Each pull request needs an approval first. For campaigns and pushes, approvals.waive can name the digest.',
    );
  return lines.map((line) => (line ? `${sanitize(line)}\n` : '')).join('');
}

function listNodeColumns({ isComplete }: ApplyReport): Column<NodeRollout>[] {
  const labels = {
    running: 'runs it',
    pending: isComplete === undefined ? 'would run it' : 'not confirmed',
    down: 'down',
    'not-opted-in': 'not opted in',
    refusing: 'refuses it',
  };
  return [
    { head: 'NODE', cell: ({ name }) => name },
    { head: 'CLUSTER', cell: ({ cluster }) => cluster },
    { head: 'ROLES', optional: 1, cell: ({ roles }) => roles.join(',') },
    {
      head: 'SET',
      cell: ({ state }) => labels[state],
      paint: ({ state }, paint) => (state === 'running' ? paint.green : paint.yellow),
    },
    { head: 'PEER', wide: true, cell: ({ peer }) => peer },
  ];
}

const UNCONFIRMED: Issue = {
  problem: 'the node has not confirmed the set',
  fix: 'Run the command again to wait longer. If this persists, run `mindmesh status` on that node.',
};

/** Nodes with the same issue share a paragraph. An error about a node already has its issues. */
function renderNodeIssues({ nodes, errors, isComplete }: ApplyReport, display: Display): string {
  const all = nodes
    .filter(({ peer }) => !errors.some((error) => error.peer === peer))
    .flatMap(({ name, state, issues }) =>
      [...(state === 'pending' && isComplete === false ? [UNCONFIRMED] : []), ...issues].map((issue) => ({
        name,
        issue,
      })),
    );
  return [...Map.groupBy(all, ({ issue }) => JSON.stringify(issue)).values()]
    .flatMap((group) => {
      const label = display.paint.yellow(sanitize(group.map(({ name }) => name).join(', ')));
      return group.slice(0, 1).map(({ issue }) => renderProblem(label, issue, display));
    })
    .join('');
}

function summarize({ outcome, set, isNew, nodes }: ApplyReport): string {
  const current = set === undefined ? 'No set is applied.' : `The current set is ${formatSet(set)}.`;
  const running = nodes.filter(({ state }) => state === 'running').length;
  const count = `It runs on ${running} of ${plural(nodes.length, 'node')}.`;
  switch (outcome) {
    case 'refused':
      return `Nothing was applied. ${current}`;
    case 'dry-run':
      return `Dry run: ${isNew ? `version ${(set?.version ?? 0) + 1} would be applied` : 'no changes'}. ${current}`;
    case 'unchanged':
      return `No changes. ${current} ${count}`;
    case 'applied':
      return `Applied ${set && formatSet(set)}. ${count}`;
  }
}
