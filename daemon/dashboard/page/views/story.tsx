import type { ComponentChildren } from 'preact';
import type { ExplainView } from '../../../../protocols/api/operator.ts';
import { nobodyBecause, shownTrust } from '../../../../protocols/explain-words.ts';
import { incompleteStateOf, shownState } from '../../../../protocols/incomplete.ts';
import { act } from '../acts.ts';
import { ActButton } from '../parts/act-button.tsx';
import { Answered } from '../parts/answered.tsx';
import { Effects } from '../parts/effects.tsx';
import { Facts } from '../parts/facts.tsx';
import { State } from '../parts/state.tsx';
import { Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { count, duration, kindWords } from '../parts/words.ts';
import { go, hrefOf } from '../place.ts';
import { useAnswer } from '../use-answer.ts';
import { StoryTask } from './story-task.tsx';

/** One event: where it went, why, and what came of it. */
export function Story({ id }: { readonly id: string }) {
  const asked = useAnswer(
    'explain',
    { id },
    {
      changes: (message) =>
        message.type === 'event'
          ? message.event.eventId === id
          : message.type === 'changed' && message.lists.some((list) => CHANGING.has(list)),
    },
  );
  return <Answered asked={asked}>{(story) => <Told story={story} />}</Answered>;
}

/** Each of these changes something that a story shows. */
const CHANGING: ReadonlySet<string> = new Set(['tasks', 'runs', 'effects']);

function Told({ story }: { readonly story: ExplainView }) {
  const { eventId, title, subject, repository, receivedAt, receivedBy, names = {} } = story;
  const results = story.tasks.flatMap(({ result }) => result ?? []);
  const state = shownState(story.settled?.outcome ?? 'open', incompleteStateOf(results));
  return (
    <article>
      <p class="quiet">
        <a href={hrefOf('events')}>Events</a> / <code>{eventId}</code>
      </p>
      <h1>
        <Text>{title || subject}</Text> <State is={state} />
      </h1>
      <Facts
        rows={[
          ['What', <What key="what" story={story} />],
          ['About', <About key="about" subject={subject} repository={repository} />],
          [
            'Received',
            <span key="received">
              <Ago at={receivedAt} /> by {names[receivedBy] ?? receivedBy}
            </span>,
          ],
          ...decisionOf(story),
          ['Settled', story.settled && `${duration(story.settled.at - receivedAt)} after arrival`],
        ]}
      />
      <div class="acts">
        <ActButton
          confirm="Creates a new event with the same content. What was published for the original is kept."
          run={async () => {
            const replayed = await act('replay', { id: eventId }, 'Replayed as a new event.');
            if (replayed?.eventId !== undefined) go(hrefOf('events', replayed.eventId));
          }}
        >
          Replay
        </ActButton>
      </div>
      <h2>{count(story.tasks.length, 'task')}</h2>
      {story.tasks.map((task) => (
        <StoryTask key={task.slot} eventId={eventId} task={task} names={names} />
      ))}
      {story.waiting.map(({ general, cluster, reason }) => (
        <section class="card" key={`${general}@${cluster}`}>
          <h3>
            {general}
            {cluster && `@${cluster}`} <State is="waiting" />
          </h3>
          <p>
            <Text>{reason}</Text>
          </p>
        </section>
      ))}
      {story.effects && (
        <section class="card">
          <h3>Published for all tasks</h3>
          <Effects effects={story.effects} />
        </section>
      )}
    </article>
  );
}

function What({ story: { kind, type, actor, trust } }: { readonly story: ExplainView }) {
  return (
    <>
      {kindWords(kind)} <span class="quiet">({type})</span>
      {actor && (
        <>
          {' by '}
          <Text>{actor}</Text>
        </>
      )}
      {trust && `, ${shownTrust({ type, trust })}`}
    </>
  );
}

function About({ subject, repository }: Pick<ExplainView, 'subject' | 'repository'>) {
  return (
    <>
      <Text>{subject}</Text>{' '}
      {repository && <a href={hrefOf('events', '', { repository })}>all events of this repository</a>}
    </>
  );
}

/** Who decided, when, and by which rule. */
function decisionOf(story: ExplainView): readonly (readonly [string, ComponentChildren])[] {
  const {
    distributedAt,
    distributedBy = '',
    rule,
    strategy,
    priority,
    names = {},
    owner = '',
    reviewedFor = [],
  } = story;
  if (distributedAt === undefined) return [['Decided', owner && `not yet: waiting for ${names[owner] ?? owner}`]];
  const isNobodys = story.tasks.length === 0 && story.waiting.length === 0;
  return [
    [
      'Decided',
      `${duration(distributedAt - story.receivedAt)} after arrival by ${names[distributedBy] ?? distributedBy}`,
    ],
    ['Rule', rule && [rule, strategy, priority && `priority ${priority}`].filter(Boolean).join(' · ')],
    ['Goes to', isNobodys && `nobody: ${nobodyBecause(story)}`],
    ...reviewedFor.map(({ general, eventId }): [string, ComponentChildren] => [
      general,
      <span key={general}>
        reviews it for <a href={hrefOf('events', eventId)}>{eventId}</a>
      </span>,
    ]),
  ];
}
