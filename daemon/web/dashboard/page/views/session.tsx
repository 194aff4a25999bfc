import { truncate } from '#lib/truncate.ts';
import type { AuditLine } from '#protocols/records/audit-line.ts';
import { DAY_MS } from '#protocols/time.ts';
import { runAction } from '../actions.ts';
import { ActionButton } from '../parts/action-button.tsx';
import { More, QueryResult } from '../parts/query-result.tsx';
import { State } from '../parts/state.tsx';
import { Prose, Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { buildHref } from '../router.ts';
import { useQuery } from '../use-query.ts';

/** A session: the agent's steps and the messages that people sent it. */
export function Session({ id: sessionKey }: { readonly id: string }) {
  const [id = '', slot = ''] = sessionKey.split(' ');
  const query = useQuery(
    'session',
    { id, slot },
    { changes: (message) => message.type === 'changed' && message.lists.includes('sessions') },
  );
  return (
    <QueryResult asked={query}>
      {({ subject, state, since, words, nodeName, step }) => (
        <article>
          <p class="quiet">
            <a href={buildHref('work', '', { tab: 'sessions' })}>Agent sessions</a> / {slot}
          </p>
          <h1>
            <Text>{subject}</Text> <State is={state} />
          </h1>
          <p class="quiet">
            since <Ago at={since} />
            {nodeName && ` on ${nodeName}`}
            {step && `, next: ${step}`} · <a href={buildHref('events', id)}>view event</a>
          </p>
          <div class="acts">
            <ActionButton
              isMain
              asks="Message to the agent"
              run={(text) =>
                runAction(
                  'orderSession',
                  { id, slot, order: 'steer', text },
                  'The agent reads the message on its next turn.',
                )
              }
            >
              Steer
            </ActionButton>
          </div>
          <h2>Conversation</h2>
          <Conversation subject={subject} general={slot.split('@')[0] ?? ''} words={words} />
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
