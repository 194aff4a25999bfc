import type { ComponentChildren } from 'preact';
import type { ExplainView } from '#protocols/api/operator.ts';
import { explainInvestigation } from '#protocols/display/alert-text.ts';
import { formatCampaignState } from '#protocols/display/campaign-text.ts';
import { formatCommand, labelEvent } from '#protocols/display/event-text.ts';
import { explainNoGeneral, explainWithheld, formatTrust } from '#protocols/display/explain-text.ts';
import { describeLearning } from '#protocols/display/learning-text.ts';
import { combineIncompleteStates } from '#protocols/work/incomplete.ts';
import { runAction } from '../actions.ts';
import { ActionButton } from '../parts/action-button.tsx';
import { CampaignTable } from '../parts/campaign.tsx';
import { Effects } from '../parts/effects.tsx';
import { Facts } from '../parts/facts.tsx';
import { count, formatElapsed, formatEventState, formatKind } from '../parts/format.ts';
import { Link } from '../parts/link.tsx';
import { NotAsked } from '../parts/not-asked.tsx';
import { QueryResult } from '../parts/query-result.tsx';
import { Redirect } from '../parts/redirect.tsx';
import { ReviewCard } from '../parts/review-card.tsx';
import { State } from '../parts/state.tsx';
import { TaskText } from '../parts/task-text.tsx';
import { Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { buildEventHref, buildHref, buildReturnHref, navigate, route } from '../router.ts';
import { useQuery } from '../use-query.ts';
import { EventTask } from './event-task.tsx';

/** One event: where it was routed, why, and its outcome. */
export function EventPage({ id }: { readonly id: string }) {
  const query = useQuery(
    'explain',
    { id },
    {
      changes: (message) =>
        message.type === 'event'
          ? message.event.eventId === id
          : message.type === 'changed' && message.lists.some((list) => WATCHED_LISTS.has(list)),
    },
  );
  const incidentId = query.answer?.incidentId;
  if (incidentId !== undefined && route.value.query.view !== 'event')
    return <Redirect to={buildHref('incidents', incidentId)} />;
  return <QueryResult asked={query}>{(view) => <EventDetails view={view} />}</QueryResult>;
}

/** A change to any of these lists affects this view. */
const WATCHED_LISTS: ReadonlySet<string> = new Set(['tasks', 'runs', 'effects', 'approvals']);

function EventDetails({ view }: { readonly view: ExplainView }) {
  const {
    eventId,
    title,
    subject,
    repository,
    receivedAt,
    receivedBy,
    campaign,
    campaignId,
    incidentId,
    names = {},
  } = view;
  const results = view.tasks.flatMap(({ result }) => result ?? []);
  const proposal = results.find((result) => result.proposal)?.proposal;
  const dead = view.tasks.filter((task) => task.state === 'dead');
  const state = formatEventState({
    type: view.type,
    state: view.settled?.outcome ?? 'open',
    incomplete: combineIncompleteStates(results),
    alert: view.alert,
    isCancelled: dead.length > 0 && dead.every((task) => task.isCancelled),
  });
  return (
    <article>
      <p class="quiet">
        <a rel="up" href={buildReturnHref('events')}>
          Events
        </a>{' '}
        / <code>{eventId}</code>
      </p>
      <h1>
        <Text>{(title !== view.type && title) || subject}</Text>{' '}
        <State is={campaign ? formatCampaignState(campaign) : state} />
      </h1>
      <Facts
        rows={[
          ['Kind', <EventKind key="what" view={view} />],
          ['Incident', incidentId && <a href={buildHref('incidents', incidentId)}>its diagnosis and alerts</a>],
          ['Subject', <EventSubject key="about" subject={subject} repository={repository} />],
          [
            'Received',
            <span key="received">
              <Ago at={receivedAt} /> by {names[receivedBy] ?? receivedBy}
            </span>,
          ],
          ['Campaign', campaignId && <a href={buildHref('events', campaignId)}>{campaignId}</a>],
          ['Proposal', proposal && <Link to={proposal.url}>{`${proposal.subject} (${proposal.outcome})`}</Link>],
          ...(campaign ? [] : buildDecisionRows(view)),
          ['Settled', !campaign && view.settled && `${formatElapsed(view.settled.at - receivedAt)} after arrival`],
        ]}
      />
      <div class="acts">
        <ActionButton
          confirm="Creates a new event with the same content. Anything published for the original is kept."
          run={async () => {
            const replayed = await runAction('replay', { id: eventId }, 'Replayed as a new event.');
            if (replayed?.eventId !== undefined) navigate(buildEventHref(replayed.eventId));
          }}
        >
          Replay
        </ActionButton>
      </div>
      <NotAsked reasons={view.question?.notAsked} />
      <TaskText text={view.taskText} />
      {view.review && <ReviewCard review={view.review} />}
      <h2>{campaign ? 'Repositories' : count(view.tasks.length, 'task')}</h2>
      {campaign && <CampaignTable eventId={eventId} campaign={campaign} />}
      {view.tasks.map((task) => (
        <EventTask key={task.slot} eventId={eventId} subject={subject} task={task} names={names} />
      ))}
      {view.waiting.map(({ general, cluster, reason }) => (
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
      {view.effects && (
        <section class="card">
          <h3>Published for all tasks</h3>
          <Effects effects={view.effects} />
        </section>
      )}
    </article>
  );
}

function EventKind({ view }: { readonly view: ExplainView }) {
  const { kind, type, actor, trust, author, command } = view;
  if (command !== undefined) return <Text>{formatCommand(command, actor)}</Text>;
  const label = labelEvent(view);
  return (
    <>
      {label && `${label}: `}
      {formatKind(kind)} <span class="quiet">({type})</span>
      {actor && (
        <>
          {' by '}
          <Text>{actor}</Text>
        </>
      )}
      {trust && <Text>{`, ${formatTrust({ type, trust, author })}`}</Text>}
    </>
  );
}

function EventSubject({ subject, repository }: Pick<ExplainView, 'subject' | 'repository'>) {
  return (
    <>
      <a href={buildHref('results', subject)}>
        <Text>{subject}</Text>
      </a>
      {repository && (
        <>
          {' · '}
          <a href={buildHref('events', '', { repository })}>all events of this repository</a>
        </>
      )}
    </>
  );
}

/** Who decided, when, and by which rule. */
function buildDecisionRows(view: ExplainView): readonly (readonly [string, ComponentChildren])[] {
  const {
    distributedAt,
    distributedBy = '',
    rule,
    strategy,
    priority,
    names = {},
    owner = '',
    reviewedFor = [],
    alert,
  } = view;
  if (distributedAt === undefined) return [['Routed', owner && `not yet: waiting for ${names[owner] ?? owner}`]];
  const isUnrouted = view.tasks.length === 0 && view.waiting.length === 0;
  return [
    [
      'Routed',
      `${formatElapsed(distributedAt - view.receivedAt)} after arrival by ${names[distributedBy] ?? distributedBy}`,
    ],
    ['Rule', rule && [rule, strategy, priority && `priority ${priority}`].filter(Boolean).join(' · ')],
    ...describeLearning(view, ['Variant', 'Weights']),
    ['Generals', isUnrouted && `none: ${explainNoGeneral(view)}`],
    ['Skipped', !isUnrouted && view.notStarted?.map(explainWithheld).join('; ')],
    ['Investigated', alert && explainInvestigation(alert, view.eventId)],
    ...reviewedFor.map(({ general, eventId }): [string, ComponentChildren] => [
      general,
      <span key={general}>
        reviews this commit for <a href={buildHref('events', eventId)}>{eventId}</a>
      </span>,
    ]),
  ];
}
