import type { ComponentChildren } from 'preact';
import { type AnswerLine, buildAnswersView, formatAnswerText } from '#protocols/api/answers.ts';
import type { AskResult } from '#protocols/api/ask.ts';
import type { ExplainView } from '#protocols/api/operator.ts';
import { formatCommand } from '#protocols/display/event-text.ts';
import { runAction } from '../actions.ts';
import { buildEventHref } from '../router.ts';
import { isAboutEvents, type QueryState, useQuery } from '../use-query.ts';
import { ActionForm } from './action-form.tsx';
import { AskedQuestions } from './asked-questions.tsx';
import { NotAsked } from './not-asked.tsx';
import './conversation.css';
import { Markdown } from './markdown.tsx';
import { QueryResult } from './query-result.tsx';
import { State } from './state.tsx';
import { Prose, Text } from './text.tsx';
import { Ago } from './time.tsx';

/** A question with its answers, its follow-ups, and the form for the next one. */
export function Conversation({ id }: { readonly id: string }) {
  return (
    <QueryResult asked={useExplanation(id)}>
      {(view) => (
        <>
          <ExchangeCard view={view} />
          <FollowUps follows={view.eventId} questions={view.followUps ?? []} />
        </>
      )}
    </QueryResult>
  );
}

interface FollowUpsProps {
  /** Id of a question or an alert. */
  readonly follows: string;
  readonly questions: readonly string[];
}

export function FollowUps({ follows, questions }: FollowUpsProps) {
  return (
    <>
      {questions.map((id) => (
        <Exchange key={id} id={id} />
      ))}
      <ActionForm
        label="Ask"
        class="follow-up"
        run={({ question = '' }) => runAction('ask', { question, follows }, describeAsked)}
      >
        <label>
          Follow-up question
          <textarea name="question" rows={2} required />
        </label>
      </ActionForm>
    </>
  );
}

export function describeAsked({ asked, notAsked }: AskResult): string {
  return `${[`Asked ${asked.join(', ')}`, ...notAsked].join('. ')}.`;
}

function useExplanation(id: string): QueryState<ExplainView> {
  return useQuery('explain', { id }, { changes: isAboutEvents });
}

function Exchange({ id }: { readonly id: string }) {
  return <QueryResult asked={useExplanation(id)}>{(view) => <ExchangeCard view={view} />}</QueryResult>;
}

function ExchangeCard({ view }: { readonly view: ExplainView }) {
  const { eventId, actor, receivedAt, question, command, title, tasks } = view;
  const { answers, state, notAsked } = buildAnswersView(view);
  return (
    <section class="card exchange">
      <p class="quiet">
        <Text>{command === undefined ? actor : formatCommand(command, actor)}</Text> · <Ago at={receivedAt} /> ·{' '}
        <a href={buildEventHref(eventId)}>details</a>
      </p>
      {command === undefined && <Prose>{question?.text ?? title}</Prose>}
      <NotAsked reasons={notAsked} />
      <div aria-live="polite">
        {answers.map((line, at) => (
          <Answer key={line.from} line={line}>
            {tasks[at]?.tree && <AskedQuestions tree={tasks[at].tree} />}
          </Answer>
        ))}
        {answers.length === 0 && (
          <p class="quiet">{state === 'open' ? 'Waiting for a general …' : 'No general got this question.'}</p>
        )}
      </div>
    </section>
  );
}

function Answer({
  line: { from, state, answer, problem },
  children,
}: {
  readonly line: AnswerLine;
  readonly children: ComponentChildren;
}) {
  return (
    <div class="reply">
      <p class="quiet">
        {/* A failed attempt is repeated. */}
        <Text>{from}</Text> {state !== 'done' && <State is={state === 'failed' ? 'waiting' : state} />}
      </p>
      {answer && <Markdown>{formatAnswerText(answer)}</Markdown>}
      {problem && <Markdown>{problem}</Markdown>}
      {children}
    </div>
  );
}
