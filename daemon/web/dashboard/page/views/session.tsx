import { truncate } from '#lib/truncate.ts';
import type { LiveMessage } from '#protocols/api/live.ts';
import type { AuditLine } from '#protocols/records/audit-line.ts';
import { DAY_MS } from '#protocols/time.ts';
import { ApiError } from '../api.ts';
import { More, QueryResult } from '../parts/query-result.tsx';
import { SessionActions } from '../parts/session-actions.tsx';
import { State } from '../parts/state.tsx';
import { Prose, Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { buildHref } from '../router.ts';
import { useQuery } from '../use-query.ts';

/** A session: the agent's steps and the messages that people sent it. */
export function Session({ id: sessionKey }: { readonly id: string }) {
  const [id = '', slot = ''] = sessionKey.split(' ');
  const changes = (message: LiveMessage) => message.type === 'changed' && message.lists.includes('sessions');
  const query = useQuery('session', { id, slot }, { changes });
  // A session exists only while its task is in progress. Afterwards, the event has the state of the task.
  const isOver = query.problem instanceof ApiError && query.problem.status === 404;
  const { answer: event } = useQuery('explain', { id }, { changes, when: isOver });
  const task = isOver ? event?.tasks.find((each) => each.slot === slot) : undefined;
  const ended = event && task && { subject: event.subject, state: task.isCancelled ? 'cancelled' : task.state };
  const session = isOver ? undefined : query.answer;
  return (
    <QueryResult asked={ended ? { answer: ended } : query}>
      {({ subject, state }) => (
        <article>
          <p class="quiet">
            <a href={buildHref('work', '', { tab: 'sessions' })}>Agent sessions</a> / {slot}
          </p>
          <h1>
            <Text>{subject}</Text> <State is={state} />
          </h1>
          <p class="quiet">
            {session ? (
              <>
                since <Ago at={session.since} />
              </>
            ) : (
              'The session has ended'
            )}
            {session?.nodeName && ` on ${session.nodeName}`}
            {session?.step && `, next: ${session.step}`} · <a href={buildHref('events', id)}>view event</a>
          </p>
          {session && (
            <SessionActions id={id} slot={slot} actions={session.actions} hasRun={session.run !== undefined} />
          )}
          <h2>Conversation</h2>
          <Conversation subject={subject} general={slot.split('@')[0] ?? ''} words={query.answer?.words ?? []} />
        </article>
      )}
    </QueryResult>
  );
}

interface ConversationProps {
  readonly subject: string;
  readonly general: string;
  readonly words: readonly { readonly at: number; readonly by: string; readonly text: string }[];
}

/** The agent's steps and people's messages, in chronological order. */
function Conversation({ subject, general, words }: ConversationProps) {
  const { answer = [], more } = useQuery('audit', {
    subject,
    general,
    limit: 200,
    since: Math.floor(Date.now() / DAY_MS - 7) * DAY_MS,
  });
  const lines = [
    ...answer.map(({ id, at, action, payload }) => ({ id, at, who: action, text: formatPayload(payload) })),
    ...words.map(({ at, by, text }) => ({ id: `${at} ${by}`, at, who: by, text })),
  ].sort((a, b) => a.at - b.at);
  if (lines.length === 0) return <p class="quiet">No activity yet.</p>;
  return (
    <>
      <More load={more} />
      <ol class="talk">
        {lines.map(({ id, at, who, text }) => (
          <li key={id}>
            <span class="quiet">
              <Text>{who}</Text> <Ago at={at} />
            </span>
            <Prose>{text}</Prose>
          </li>
        ))}
      </ol>
    </>
  );
}

const MAX_PAYLOAD_CHARACTERS = 2_000;

function formatPayload(payload: AuditLine['payload']): string {
  const text = typeof payload === 'string' ? payload : JSON.stringify(payload, null, 2);
  return truncate(text, MAX_PAYLOAD_CHARACTERS);
}
