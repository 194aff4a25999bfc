import { runAction } from '../actions.ts';
import { ActionForm } from '../parts/action-form.tsx';
import { Conversation, describeAsked } from '../parts/conversation.tsx';
import { Heading } from '../parts/heading.tsx';
import { QueryResult } from '../parts/query-result.tsx';
import { buildHref, navigate, route } from '../router.ts';
import { useQuery } from '../use-query.ts';

/** The form for a question, or the answers to the question in the URL. */
export function Ask() {
  const { id } = route.value;
  return (
    <>
      <Heading parent="Mesh" place="question" title="Ask a cluster" />
      {id === '' ? <QuestionForm /> : <Conversation id={id} />}
    </>
  );
}

function QuestionForm() {
  const ask = async ({ question = '', cluster, general }: Readonly<Record<string, string>>) => {
    const { eventId } = await runAction(
      'ask',
      { question, general: general || undefined, clusters: cluster ? [cluster] : [] },
      describeAsked,
    );
    navigate(buildHref('ask', eventId));
  };
  return (
    <QueryResult asked={useQuery('generals')}>
      {(generals) => (
        <ActionForm label="Ask" class="narrow" run={ask}>
          <label>
            Question (every viewer can read it)
            <textarea name="question" rows={4} placeholder="Why is checkout slow?" required />
          </label>
          <label>
            Cluster
            <select name="cluster">
              <option value="">Any one cluster</option>
              <option value="*">All clusters</option>
              {renderOptions(generals.map(({ cluster }) => cluster))}
            </select>
          </label>
          <label>
            General
            <select name="general">
              <option value="">Triage (the default)</option>
              {renderOptions(generals.map(({ name }) => name))}
            </select>
          </label>
        </ActionForm>
      )}
    </QueryResult>
  );
}

function renderOptions(names: readonly string[]) {
  return [...new Set(names)].sort().map((name) => <option key={name}>{name}</option>);
}
