import type { ApprovalLine, ConversationLine } from '../../../../protocols/api/people.ts';
import { act } from '../acts.ts';
import { ActButton } from '../parts/act-button.tsx';
import { Answered, Empty } from '../parts/answered.tsx';
import { DeadLetters } from '../parts/dead-letters.tsx';
import { readFields } from '../parts/fields.ts';
import { Prose, Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { hrefOf } from '../place.ts';
import { useAnswer } from '../use-answer.ts';

/** Everything that goes on only once a person has decided. */
export function Waiting() {
  return (
    <>
      <h1>Waiting for you</h1>
      <h2>Approvals</h2>
      <Answered asked={useAnswer('approvals', { limit: 200 })}>
        {(approvals) =>
          approvals.length === 0 ? (
            <Empty title="No pending approvals." />
          ) : (
            approvals.map((line) => <Approval key={`${line.subject} ${line.textHash}`} line={line} />)
          )
        }
      </Answered>
      <h2>Dead letters</h2>
      <Answered asked={useAnswer('deadLetters', { limit: 200 })}>
        {(letters) => (letters.length === 0 ? <Empty title="No dead letters." /> : <DeadLetters letters={letters} />)}
      </Answered>
      <h2>Questions</h2>
      <Answered asked={useAnswer('conversations', { limit: 200, status: 'needs_clarification' })}>
        {(talks) =>
          talks.length === 0 ? (
            <Empty title="No open questions." />
          ) : (
            talks.map((talk) => <Questions key={talk.id} talk={talk} />)
          )
        }
      </Answered>
    </>
  );
}

function Approval({ line }: { readonly line: ApprovalLine }) {
  const { subject, textHash: hash, code = hash, what, text, general, at, eventId } = line;
  const shown = text === undefined ? undefined : <Prose>{text}</Prose>;
  return (
    <section class="card">
      <h3>
        <Text>{what}</Text>
      </h3>
      <p class="quiet">
        <Text>{subject}</Text>
        {general && `, requested by ${general}`}, <Ago at={at} />
        {eventId && (
          <>
            {' · '}
            <a href={hrefOf('events', eventId)}>view event</a>
          </>
        )}
      </p>
      {shown}
      <p class="quiet">
        The approval applies to exactly this text: <code>{code.slice(0, 12)}</code>
      </p>
      <div class="acts">
        <ActButton isMain run={() => act('approve', { subject, hash, verdict: 'approved' }, `Approved: ${what}.`)}>
          Approve
        </ActButton>
        <ActButton
          asks="Reason (shown to the author)"
          isOptional
          run={(reason) =>
            act('approve', { subject, hash, verdict: 'denied', ...(reason !== '' && { reason }) }, `Denied: ${what}.`)
          }
        >
          Deny
        </ActButton>
      </div>
    </section>
  );
}

function Questions({ talk }: { readonly talk: ConversationLine }) {
  const { id, analysis, updatedAt, eventId } = talk;
  return (
    <section class="card">
      <h3>
        <Text>{id}</Text>
      </h3>
      <ul>
        {questionsIn(analysis).map((question) => (
          <li key={question}>
            <Text>{question}</Text>
          </li>
        ))}
      </ul>
      <p class="quiet">
        <Ago at={updatedAt} /> · Reply in a comment on the issue · <a href={hrefOf('events', eventId)}>view event</a>
      </p>
    </section>
  );
}

/** The analysis is an agent's own, so its form is not certain. */
function questionsIn(analysis: unknown): string[] {
  const { questions } = readFields(analysis);
  return Array.isArray(questions)
    ? questions.map((each) => (typeof each === 'string' ? each : JSON.stringify(each)))
    : [];
}
