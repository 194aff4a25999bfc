import { asObject } from '#lib/json.ts';
import type { ApprovalLine, ConversationLine } from '#protocols/api/people.ts';
import { runAction } from '../actions.ts';
import { ActionButton } from '../parts/action-button.tsx';
import { ApprovalText } from '../parts/approval-text.tsx';
import { DeadLetters } from '../parts/dead-letters.tsx';
import { DenyButton } from '../parts/deny-button.tsx';
import { CodeText } from '../parts/fix.tsx';
import { sanitizeText } from '../parts/format.ts';
import { Link } from '../parts/link.tsx';
import { Markdown } from '../parts/markdown.tsx';
import { Empty, QueryResult } from '../parts/query-result.tsx';
import { ReviewCard } from '../parts/review-card.tsx';
import { Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { buildHref } from '../router.ts';
import { useQuery } from '../use-query.ts';
import { useStalledReviews } from '../use-waiting-lists.ts';

/** Everything that waits for a person's decision. */
export function Waiting() {
  return (
    <>
      <h1>Waiting for you</h1>
      <h2>Approvals</h2>
      <QueryResult asked={useQuery('approvals', { limit: 200 })} empty={<Empty title="No pending approvals." />}>
        {(approvals) => approvals.map((line) => <Approval key={`${line.subject} ${line.textHash}`} line={line} />)}
      </QueryResult>
      <h2>Unfinished reviews</h2>
      <QueryResult asked={useStalledReviews()} empty={<Empty title="No unfinished reviews." />}>
        {(reviews) => reviews.map((review) => <ReviewCard key={review.subject} review={review} />)}
      </QueryResult>
      <h2>Dead letters</h2>
      <QueryResult asked={useQuery('deadLetters', { limit: 200 })} empty={<Empty title="No dead letters." />}>
        {(letters) => <DeadLetters letters={letters} />}
      </QueryResult>
      <h2>Questions</h2>
      <QueryResult
        asked={useQuery('conversations', { limit: 200, status: 'needs_clarification' })}
        empty={<Empty title="No open questions." />}
      >
        {(conversations) => conversations.map((talk) => <Questions key={talk.id} talk={talk} />)}
      </QueryResult>
    </>
  );
}

function Approval({ line }: { readonly line: ApprovalLine }) {
  const { subject, textHash: hash, code = hash, revision, what, url, general, at, eventId } = line;
  return (
    <section class="card">
      <h3>
        <Text>{subject}</Text>: <CodeText>{what}</CodeText>
      </h3>
      <p class="quiet">
        <Link to={url}>{sanitizeText(subject)}</Link>
        {general && `, requested by ${general}`}, <Ago at={at} />
        {eventId && (
          <>
            {' · '}
            <a href={buildHref('events', eventId)}>view event</a>
          </>
        )}
      </p>
      <ApprovalText {...line} />
      <p class="quiet">
        The approval applies to exactly this text: <code>{code.slice(0, 12)}</code>
      </p>
      <div class="acts">
        <ActionButton
          isMain
          shown={<ApprovalText {...line} />}
          run={(_, seen = revision) =>
            runAction('approve', { subject, hash: code, seen, verdict: 'approved' }, `Approved ${subject}: ${what}.`)
          }
        >
          Approve
        </ActionButton>
        <DenyButton {...line} label="Deny" />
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
        {extractQuestions(analysis).map((question) => (
          <li key={question}>
            <Markdown>{question}</Markdown>
          </li>
        ))}
      </ul>
      <p class="quiet">
        <Ago at={updatedAt} /> · Reply in a comment on the issue · <a href={buildHref('events', eventId)}>view event</a>
      </p>
    </section>
  );
}

/** An agent wrote the analysis, so its shape is not guaranteed. */
function extractQuestions(analysis: unknown): string[] {
  const { questions } = asObject(analysis);
  return Array.isArray(questions)
    ? questions.map((each) => (typeof each === 'string' ? each : JSON.stringify(each)))
    : [];
}
