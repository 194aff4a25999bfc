import type { EffectLine } from '#protocols/api/audit.ts';
import type { SessionLine } from '#protocols/api/people.ts';
import type { RunLine } from '#protocols/api/run.ts';
import { formatUsageCost } from '#protocols/display/usage-text.ts';
import { count, formatDollars } from '../parts/format.ts';
import { Link } from '../parts/link.tsx';
import { LongList } from '../parts/long-list.tsx';
import { Name } from '../parts/name.tsx';
import { OpenTasks } from '../parts/open-tasks.tsx';
import { Empty, QueryResult } from '../parts/query-result.tsx';
import { State } from '../parts/state.tsx';
import { Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { buildHref, route } from '../router.ts';
import { SCANNING, useQuery } from '../use-query.ts';

const TABS = { tasks: 'Tasks', sessions: 'Agent sessions', runs: 'Coding agents' } as const;

/** Work in progress, and the latest pull request. */
export function Work() {
  const tab = route.value.query.tab ?? 'tasks';
  return (
    <>
      <h1>Work</h1>
      <LastPullRequest />
      <nav class="tabs" aria-label="Kinds of work">
        {Object.entries(TABS).map(([name, title]) => (
          <a key={name} href={buildHref('work', '', { tab: name })} aria-current={name === tab ? 'page' : undefined}>
            {title}
          </a>
        ))}
        <a class="button" href={buildHref('schedule')}>
          Schedule a task
        </a>
      </nav>
      {tab === 'sessions' ? <Sessions /> : tab === 'runs' ? <Runs /> : <OpenTasks />}
    </>
  );
}

/** The newest pull request that an agent opened. */
function LastPullRequest() {
  const { answer } = useQuery('effects', { limit: 100 });
  const last = answer?.find(({ kind }) => kind === 'pull-request');
  return last === undefined ? null : <PullRequestCard effect={last} />;
}

function PullRequestCard({ effect }: { readonly effect: EffectLine }) {
  const { repository = '', id, url, general, at, eventId } = effect;
  const subject = `${repository}#${id}`;
  const [pull] = useQuery('subjects', { subject, all: 'true' }, SCANNING).answer ?? [];
  // Until the forge reports the pull request, only its cause is known. An event without a title has its type instead.
  const { answer: cause } = useQuery('explain', { id: eventId });
  return (
    <section class="card">
      <h2>Last pull request</h2>
      <p>
        <Link to={url}>{subject}</Link>{' '}
        <Text>{pull?.title || (cause?.title !== cause?.type && cause?.title) || ''}</Text>
      </p>
      <p class="quiet">
        by {general}, <Ago at={at} /> · <a href={buildHref('events', eventId)}>view event</a>
      </p>
    </section>
  );
}

function Sessions() {
  return (
    <QueryResult
      asked={useQuery('sessions', { limit: 1_000 })}
      empty={<Empty title="No active sessions.">A session starts when an event reaches a general.</Empty>}
    >
      {(sessions) => (
        <LongList items={sessions} keyOf={({ eventId, slot }) => `${eventId} ${slot}`} row={renderSessionRow} />
      )}
    </QueryResult>
  );
}

function renderSessionRow({ eventId, slot, subject, state, since, step, turn, nodeName }: SessionLine) {
  const progress = step === undefined ? 'just started' : `${count(turn ?? 0, 'step')} done, next: ${step}`;
  return (
    <a class="row" href={buildHref('sessions', `${eventId} ${slot}`)}>
      <span class="title named">
        <Name>{subject}</Name>
      </span>
      <State is={state} />
      <span class="about">
        {slot} · {progress}
        {nodeName && ` · on ${nodeName}`}
      </span>
      <Ago at={since} />
    </a>
  );
}

function Runs() {
  return (
    <QueryResult
      asked={useQuery('runs', { limit: 200, all: 'true' })}
      empty={
        <Empty title="No coding agent has run yet.">
          <a href={buildHref('schedule')}>Schedule a task</a>, or run <code>mindmesh task code</code>
        </Empty>
      }
    >
      {(runs) => <LongList items={runs} keyOf={({ run }) => run} row={renderRunRow} />}
    </QueryResult>
  );
}

function renderRunRow({ run, kind, title, repository, branches, phase, since, cluster, message, usage }: RunLine) {
  return (
    <a class="row" href={buildHref('runs', run)}>
      <span class="title named">
        <Name>{repository}</Name>
      </span>
      <State is={phase} />
      <span class="about">
        {usage && `${formatUsageCost(usage, formatDollars)} · `}
        <Text>{[title ?? kind, message ?? branches.join(', '), cluster].join(' · ')}</Text>
      </span>
      <Ago at={since} />
    </a>
  );
}
