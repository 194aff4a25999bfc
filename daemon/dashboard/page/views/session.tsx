import type { AuditLine } from '../../../../protocols/api/audit.ts';
import { DAY_MS } from '../../../../protocols/time.ts';
import { act } from '../acts.ts';
import { ActButton } from '../parts/act-button.tsx';
import { Answered, More } from '../parts/answered.tsx';
import { State } from '../parts/state.tsx';
import { Prose, Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { hrefOf } from '../place.ts';
import { useAnswer } from '../use-answer.ts';

/** An agent at work: what it did, and what people told it. */
export function Session({ id: named }: { readonly id: string }) {
  const [id = '', slot = ''] = named.split(' ');
  const asked = useAnswer(
    'session',
    { id, slot },
    { changes: (message) => message.type === 'changed' && message.lists.includes('sessions') },
  );
  return (
    <Answered asked={asked}>
      {({ subject, state, since, words, nodeName, step }) => (
        <article>
          <p class="quiet">
            <a href={hrefOf('work', '', { tab: 'sessions' })}>Agent sessions</a> / {slot}
          </p>
          <h1>
            <Text>{subject}</Text> <State is={state} />
          </h1>
          <p class="quiet">
            since <Ago at={since} />
            {nodeName && ` on ${nodeName}`}
            {step && `, next: ${step}`} · <a href={hrefOf('events', id)}>view event</a>
          </p>
          <div class="acts">
            <ActButton
              isMain
              asks="Message to the agent"
              run={(text) =>
                act('orderSession', { id, slot, order: 'steer', text }, 'The agent reads it at its next turn.')
              }
            >
              Steer
            </ActButton>
          </div>
          <h2>Conversation</h2>
          <Conversation subject={subject} general={slot.split('@')[0] ?? ''} words={words} />
        </article>
      )}
    </Answered>
  );
}

interface ConversationProps {
  readonly subject: string;
  readonly general: string;
  readonly words: readonly { readonly at: number; readonly by: string; readonly text: string }[];
}

/** The agent's steps and people's messages, in the order of time. */
function Conversation({ subject, general, words }: ConversationProps) {
  const { answer = [], more } = useAnswer('audit', {
    subject,
    general,
    limit: 200,
    since: Math.floor(Date.now() / DAY_MS - 7) * DAY_MS,
  });
  const lines = [
    ...answer.map(({ id, at, action, payload }) => ({ id, at, who: action, text: textOf(payload) })),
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

const SHOWN = 2_000;

function textOf(payload: AuditLine['payload']): string {
  const text = typeof payload === 'string' ? payload : JSON.stringify(payload, null, 2);
  return text.length > SHOWN ? `${text.slice(0, SHOWN)} …` : text;
}
