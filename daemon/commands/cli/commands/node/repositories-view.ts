import { plural } from '#lib/plural.ts';
import type { RepositoriesView, RepositoryLine } from '#protocols/api/repositories.ts';
import { formatLogins } from '#protocols/display/dismissal-text.ts';
import {
  findRepositoryProblem,
  formatReviewState,
  listMergedDecisions,
  REVIEW_STATES,
} from '#protocols/display/repository-text.ts';
import { SERIOUS_PLACES } from '#protocols/display/statuses.ts';
import { formatAge } from '../../output/humanize.ts';
import type { Paint } from '../../output/paint.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';

const MAX_LISTED_DECISIONS = 20;

const COLUMNS: readonly Column<RepositoryLine>[] = [
  { head: 'REPOSITORY', cell: ({ name }) => name },
  { head: 'STATE', cell: formatState, paint: paintState },
  ageColumn('LAST POLL', ({ poll }) => poll?.at),
  { ...ageColumn('LAST WEBHOOK', ({ webhookAt }) => webhookAt), wide: true },
  ageColumn('LAST EVENT', ({ eventAt }) => eventAt),
  { head: 'POLLED BY', wide: true, cell: ({ poll }) => poll?.node ?? '' },
  {
    head: 'OPEN PULL REQUESTS',
    flexible: true,
    cell: ({ pulls }) =>
      REVIEW_STATES.flatMap((state) => (pulls[state] ? `${pulls[state]} ${formatReviewState(state)}` : [])).join(', '),
  },
  {
    head: 'SERIOUS FINDINGS',
    flexible: true,
    cell: formatSerious,
  },
];

export const repositoriesRendering: Rendering<RepositoriesView> = {
  names: ({ repositories }) => repositories.map(({ name }) => name),
  table: (view, display) =>
    [renderTable(view.repositories, COLUMNS, display), ...listDecisions(view), ...listNotes(view)].join('\n'),
};

function formatSerious({ serious = {}, dismissed = [], unknown }: RepositoryLine): string {
  const open = SERIOUS_PLACES.flatMap(([status, place]) => (serious[status] ? `${serious[status]} ${place}` : []));
  const merged = `${dismissed.length} dismissed by ${formatLogins(dismissed.map(({ by }) => by))} and merged`;
  return [
    ...open,
    ...(unknown ? [`unknown on ${plural(unknown, 'pull request')}`] : []),
    ...(dismissed.length > 0 ? [merged] : []),
  ].join(', ');
}

function listDecisions({ repositories }: RepositoriesView): string[] {
  const all = repositories.flatMap(listMergedDecisions);
  const lines = all.slice(0, MAX_LISTED_DECISIONS).map(({ subject, text }) => `  ${sanitize(`${subject}: ${text}`)}`);
  if (all.length > lines.length) lines.push(`  and ${all.length - lines.length} more (list all with -o json)`);
  return lines.length === 0 ? [] : [`Merged after a dismissal or an override:\n${lines.join('\n')}\n`];
}

function formatState(line: RepositoryLine): string {
  const { poll } = line;
  const problem = findRepositoryProblem(line);
  if (problem !== undefined || poll === undefined) return problem ?? 'webhook';
  if (poll.state === 'ok') return 'polled';
  return poll.state === 'starting' ? 'not polled yet' : 'unknown';
}

function paintState(line: RepositoryLine, paint: Paint): (text: string) => string {
  if (findRepositoryProblem(line) !== undefined) return paint.red;
  return line.poll === undefined || line.poll.state === 'ok' ? paint.green : paint.yellow;
}

function ageColumn(head: string, timeOf: (line: RepositoryLine) => number | undefined): Column<RepositoryLine> {
  const cell: Column<RepositoryLine>['cell'] = (line, { now }) => {
    const at = timeOf(line);
    return at === undefined ? '' : `${formatAge(at, now)} ago`;
  };
  return { head, right: true, cell };
}

function listNotes({ repositories, unnamed, cut }: RepositoriesView): string[] {
  const notes = [
    repositories.length + unnamed === 0 && 'Connect a repository with: mindmesh init',
    repositories.some(findRepositoryProblem) && 'For causes and fixes, run: mindmesh status',
    ...repositories.map(
      ({ name, waitingForOfflineNode: count }) =>
        count &&
        `${sanitize(name)}: ${plural(count, 'review waits', 'reviews wait')} for an offline node. Run: mindmesh tasks`,
    ),
    repositories.some(({ serious }) => serious) && 'List the serious findings with: mindmesh events --severity high',
    unnamed > 0 && `Not listed: ${plural(unnamed, 'polled repository', 'polled repositories')} without an event.`,
    cut && 'There are too many pull requests to count them all.',
  ].filter(Boolean);
  return notes.length === 0 ? [] : [`${notes.join('\n')}\n`];
}
