import type { EffectLine } from '../../../../protocols/api/audit.ts';
import type { SessionLine } from '../../../../protocols/api/people.ts';
import type { RunLine } from '../../../../protocols/api/run.ts';
import type { TaskLine } from '../../../../protocols/api/work.ts';
import { Answered, Empty } from '../parts/answered.tsx';
import { Link } from '../parts/link.tsx';
import { LongList } from '../parts/long-list.tsx';
import { State } from '../parts/state.tsx';
import { Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { count, dollars } from '../parts/words.ts';
import { hrefOf, place } from '../place.ts';
import { useAnswer } from '../use-answer.ts';

const TABS = { tasks: 'Tasks', sessions: 'Agent sessions', runs: 'Coding agents' } as const;

/** What is under way, and the last thing that came of it. */
export function Work() {
  const tab = place.value.query.tab ?? 'tasks';
  return (
    <>
      <h1>Work</h1>
      <LastPullRequest />
      <nav class="tabs" aria-label="Kinds of work">
        {Object.entries(TABS).map(([name, title]) => (
          <a key={name} href={hrefOf('work', '', { tab: name })} aria-current={name === tab ? 'page' : undefined}>
            {title}
          </a>
        ))}
        <a class="button" href={hrefOf('schedule')}>
          Schedule a task
        </a>
      </nav>
      {tab === 'sessions' ? <Sessions /> : tab === 'runs' ? <Runs /> : <Tasks />}
    </>
  );
}

/** The newest pull request that an agent opened. */
function LastPullRequest() {
  const { answer } = useAnswer('effects', { limit: 100 });
  const last = answer?.find(({ kind }) => kind === 'pull-request');
  return last === undefined ? null : <PullRequestCard effect={last} />;
}

function PullRequestCard({ effect }: { readonly effect: EffectLine }) {
  const { repository = '', id, url, general, at, eventId } = effect;
  const { answer } = useAnswer('explain', { id: eventId });
  return (
    <section class="card">
      <h2>Last pull request</h2>
      <p>
        <Link to={url}>{`${repository}#${id}`}</Link> {answer && <Text>{answer.title}</Text>}
      </p>
      <p class="quiet">
        by {general}, <Ago at={at} /> · <a href={hrefOf('events', eventId)}>view event</a>
      </p>
    </section>
  );
}

function Tasks() {
  return (
    <Answered asked={useAnswer('tasks', { limit: 1_000 })}>
      {(tasks) =>
        tasks.length === 0 ? (
          <Empty title="No open tasks.">Tasks are created when events arrive.</Empty>
        ) : (
          <>
            <p class="quiet">{count(tasks.length, 'open task')}, oldest event first</p>
            <LongList items={tasks} keyOf={({ eventId, slot }) => `${eventId} ${slot}`} row={taskRow} />
          </>
        )
      }
    </Answered>
  );
}

function taskRow({ eventId, slot, subject, state, since, nodeName, note }: TaskLine) {
  return (
    <a class="row" href={hrefOf('events', eventId)}>
      <span class="title">
        {slot} · <Text>{subject}</Text>
      </span>
      <State is={state} />
      <span class="about">
        <Text>{note ?? (nodeName ? `on ${nodeName}` : 'unassigned')}</Text>
      </span>
      <Ago at={since} />
    </a>
  );
}

function Sessions() {
  return (
    <Answered asked={useAnswer('sessions', { limit: 1_000 })}>
      {(sessions) =>
        sessions.length === 0 ? (
          <Empty title="No active sessions.">A session starts when an event reaches a general.</Empty>
        ) : (
          <LongList items={sessions} keyOf={({ eventId, slot }) => `${eventId} ${slot}`} row={sessionRow} />
        )
      }
    </Answered>
  );
}

function sessionRow({ eventId, slot, subject, state, since, step, turn, nodeName }: SessionLine) {
  const progress = step === undefined ? 'just started' : `${count(turn ?? 0, 'step')} done, next: ${step}`;
  return (
    <a class="row" href={hrefOf('sessions', `${eventId} ${slot}`)}>
      <span class="title">
        {slot} · <Text>{subject}</Text>
      </span>
      <State is={state} />
      <span class="about">
        {progress}
        {nodeName && ` · on ${nodeName}`}
      </span>
      <Ago at={since} />
    </a>
  );
}

function Runs() {
  return (
    <Answered asked={useAnswer('runs', { limit: 200, all: 'true' })}>
      {(runs) =>
        runs.length === 0 ? (
          <Empty title="No coding agent has run yet.">
            Give one a task: <a href={hrefOf('schedule')}>schedule it here</a>, or <code>mindmesh task code</code>
          </Empty>
        ) : (
          <LongList items={runs} keyOf={({ run }) => run} row={runRow} />
        )
      }
    </Answered>
  );
}

function runRow({ run, kind, repository, branches, phase, since, cluster, message, usage }: RunLine) {
  return (
    <a class="row" href={hrefOf('runs', run)}>
      <span class="title">
        {kind} · <Text>{repository}</Text>
      </span>
      <State is={phase} />
      <span class="about">
        <Text>{message ?? branches.join(', ')}</Text> · {cluster}
        {usage && ` · ${dollars(usage.costNanoUsd)}`}
      </span>
      <Ago at={since} />
    </a>
  );
}
