import { sumBy } from '#lib/sum.ts';
import type { RepositoriesView, RepositoryLine, RepositoryPoll } from '#protocols/api/repositories.ts';
import { formatDismissed, formatLogins } from '#protocols/display/dismissal-text.ts';
import {
  findRepositoryProblem,
  formatReviewState,
  listMergedDecisions,
  REVIEW_STATES,
} from '#protocols/display/repository-text.ts';
import { SERIOUS_PLACES } from '#protocols/display/statuses.ts';
import { ConcernCard } from '../parts/concern-card.tsx';
import { matchesSearch, Search } from '../parts/filters.tsx';
import { count } from '../parts/format.ts';
import { Empty, QueryResult } from '../parts/query-result.tsx';
import { SERIOUS } from '../parts/severity.tsx';
import { State } from '../parts/state.tsx';
import { Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { buildHref } from '../router.ts';
import { SCANNING, useQuery } from '../use-query.ts';
import './repositories.css';

/** A poll that finds nothing sends no message. */
const REFRESH_MS = 10_000;

/** Connected repositories: do their events arrive, and are their pull requests reviewed? */
export function Repositories() {
  const { answer: status } = useQuery('status', undefined, { everyMs: REFRESH_MS });
  const concerns = status?.concerns.filter(({ about }) => about === 'ingest') ?? [];
  return (
    <>
      <h1>Repositories</h1>
      {concerns.map((concern) => (
        <ConcernCard key={concern.problem} concern={concern} />
      ))}
      <QueryResult asked={useQuery('repositories', { findings: 'true' }, { ...SCANNING, everyMs: REFRESH_MS })}>
        {(view) => <RepositoryList view={view} />}
      </QueryResult>
    </>
  );
}

function RepositoryList({ view: { repositories, unnamed, cut } }: { readonly view: RepositoriesView }) {
  if (repositories.length + unnamed === 0)
    return (
      <Empty title="No repositories yet.">
        Connect one with <code>mindmesh init</code>. A repository with only a webhook appears with its first delivery.
      </Empty>
    );
  const shown = repositories.filter(({ name }) => matchesSearch(name));
  const hasProblem = (line: RepositoryLine) => Number(findRepositoryProblem(line) !== undefined);
  return (
    <>
      <search class="filters">
        <Search label="Filter by name" />
      </search>
      {shown.length === 0 && repositories.length > 0 && <Empty title="No matching repositories." />}
      <ul class="repositories">
        {shown
          .toSorted((a, b) => hasProblem(b) - hasProblem(a))
          .map((line) => (
            <Repository key={line.name} line={line} />
          ))}
      </ul>
      {unnamed > 0 && (
        <p class="quiet">
          Not listed: {count(unnamed, 'polled repository', 'polled repositories')} without an event. See{' '}
          <code>ingest.poll.repositories</code> on the aggregators.
        </p>
      )}
      {cut && <p class="banner">There are too many pull requests to count them all.</p>}
    </>
  );
}

function Repository({ line }: { readonly line: RepositoryLine }) {
  const { name, poll, webhookAt, eventAt } = line;
  const problem = findRepositoryProblem(line);
  return (
    <li>
      <div>
        <h2>
          <a href={buildHref('results', '', { repository: name })}>
            <Text>{name}</Text>
          </a>{' '}
          {problem && <State is={problem} />}
        </h2>
        <p class="quiet">
          {poll && <Poll poll={poll} />}
          {webhookAt !== undefined && (
            <>
              Last webhook <Ago at={webhookAt} />.{' '}
            </>
          )}
          {poll === undefined && webhookAt === undefined && 'No aggregator polls it, and no webhook has arrived. '}
          {eventAt === undefined && 'No event yet.'}
          {eventAt !== undefined && eventAt !== webhookAt && (
            <>
              Last event <Ago at={eventAt} />.
            </>
          )}
        </p>
      </div>
      <div>
        <OpenPulls line={line} />
        <SeriousFindings line={line} />
        <MergedDecisions line={line} />
      </div>
    </li>
  );
}

function Poll({ poll: { node, state, at } }: { readonly poll: RepositoryPoll }) {
  if (at !== undefined)
    return (
      <>
        {state === 'failed' ? 'Last complete poll' : 'Last poll'} <Ago at={at} /> by <Text>{node}</Text>.{' '}
      </>
    );
  const isKnown = state === 'starting' || state === 'failed';
  return <Text>{isKnown ? `No complete poll since ${node} started. ` : `Polled by ${node}, time unknown. `}</Text>;
}

function OpenPulls({ line: { name, pulls } }: { readonly line: RepositoryLine }) {
  const states = REVIEW_STATES.filter((state) => pulls[state]);
  const total = sumBy(states, (state) => pulls[state] ?? 0);
  if (total === 0) return <p class="quiet">No known open pull requests</p>;
  return (
    <p class="pulls">
      <span>{count(total, 'open pull request')}:</span>
      {states.map((review) => (
        <a
          key={review}
          class={review === 'given-up' ? 'bad' : undefined}
          href={buildHref('results', '', { repository: name, review })}
        >
          {pulls[review]} {formatReviewState(review)}
        </a>
      ))}
    </p>
  );
}

function MergedDecisions({ line }: { readonly line: RepositoryLine }) {
  const decisions = listMergedDecisions(line);
  if (decisions.length === 0) return null;
  const counts = [
    line.dismissed && formatDismissed(line.dismissed),
    line.overridden &&
      `${count(line.overridden.length, 'commit')} overridden by ${formatLogins(line.overridden.map(({ by }) => by))}`,
  ];
  return (
    <details>
      <summary>
        <Text>{`Merged: ${counts.filter(Boolean).join('; ')}`}</Text>
      </summary>
      {decisions.map(({ subject, text }, index) => (
        <p key={index}>
          <a href={buildHref('results', subject)}>
            <Text>{subject}</Text>
          </a>
          : <Text>{text}</Text>
        </p>
      ))}
    </details>
  );
}

function SeriousFindings({ line: { name, serious = {}, unknown } }: { readonly line: RepositoryLine }) {
  if (Object.keys(serious).length === 0 && unknown === undefined) return null;
  return (
    <p class="pulls">
      {SERIOUS_PLACES.filter(([status]) => serious[status]).map(([status, place]) => (
        <a key={status} class="bad" href={buildHref('results', '', { ...SERIOUS, status, repository: name })}>
          {count(serious[status] ?? 0, 'serious finding')} {place}
        </a>
      ))}
      {unknown && (
        <a class="bad" href={buildHref('results', '', { ...SERIOUS, repository: name })}>
          {count(unknown, 'pull request')} with unknown findings
        </a>
      )}
    </p>
  );
}
