import { useEffect, useRef, useState } from 'preact/hooks';
import type { RunCheck } from '#protocols/work/run-check.ts';
import { runAction } from '../actions.ts';
import { ApiError, describeError, formatSentences } from '../api.ts';
import { hasRole } from '../me.ts';
import { ActionForm } from '../parts/action-form.tsx';
import { CodeText } from '../parts/fix.tsx';
import { QueryResult } from '../parts/query-result.tsx';
import { buildHref, navigate } from '../router.ts';
import { type QueryState, useQuery } from '../use-query.ts';

/** Form that schedules a free-text task for a coding agent. */
export function Schedule() {
  return (
    <>
      <h1>Schedule a task</h1>
      <QueryResult asked={useQuery('status')}>
        {({ org, orgs = [] }) => <TaskForm orgs={[org, ...orgs.map(({ name }) => name)]} />}
      </QueryResult>
    </>
  );
}

async function submit({ org = '', task = '', repository, labels }: Readonly<Record<string, string>>): Promise<void> {
  const request = { org, task, repository, labels: labels ? labels.split(/[\s,]+/) : undefined };
  const { eventId } = await runAction('schedule', request, ({ warning = '' }) => `Task scheduled. ${warning}`.trim());
  navigate(buildHref('events', eventId));
}

/** A check sends requests to the forge, so it waits for a pause in the typing. */
const TYPING_PAUSE_MS = 500;

function TaskForm({ orgs }: { readonly orgs: readonly string[] }) {
  const { repositories = [] } = useQuery('repositories', {}).answer ?? {};
  const org = useRef<HTMLSelectElement>(null);
  const repository = useRef<HTMLInputElement>(null);
  const [edits, setEdits] = useState(0);
  const [target, setTarget] = useState<{ readonly org: string; readonly repository: string }>();
  // Also runs for a restored draft, which fires no event.
  useEffect(() => {
    const read = () => setTarget({ org: org.current?.value ?? '', repository: repository.current?.value.trim() ?? '' });
    const timer = setTimeout(read, TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [edits]);
  const checkAgain = () => {
    setTarget(undefined);
    setEdits(edits + 1);
  };
  const check = useQuery('checkSchedule', target, { when: Boolean(target?.repository) && hasRole('operator') });
  const problems = listProblems(check);
  const isBlocked = problems.length > 0;
  const again = (
    <button type="button" onClick={checkAgain}>
      Check again
    </button>
  );
  return (
    <ActionForm label="Schedule" class="narrow" run={submit} isBlocked={isBlocked} buttons={isBlocked && again}>
      <label>
        Organisation to run it in
        <select name="org" ref={org} onInput={checkAgain}>
          {orgs.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
      <label>
        Repository
        <input
          name="repository"
          ref={repository}
          onInput={checkAgain}
          list="repositories"
          placeholder="Name or URL"
          autocomplete="off"
          required
        />
      </label>
      {problems.map((text) => (
        <p key={text} role="alert">
          <CodeText>{text}</CodeText>
        </p>
      ))}
      {!isBlocked && <Outlook {...check} />}
      <datalist id="repositories">
        {repositories.map(({ name }) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      <label>
        Task (the first line is the title)
        <textarea name="task" rows={8} required />
      </label>
      {orgs.length > 1 && (
        <label>
          Labels (the policy uses them to decide what is shared with another organisation)
          <input name="labels" />
        </label>
      )}
    </ActionForm>
  );
}

/** The repository is unknown, ambiguous, or on a forge that is not configured. */
const BAD_NAME_STATUSES = [400, 404, 409, 501];

/** Returns why the task would be refused. A check that failed for a temporary reason refuses nothing. */
function listProblems({ answer, problem }: QueryState<RunCheck>): readonly string[] {
  if (problem instanceof ApiError && BAD_NAME_STATUSES.includes(problem.status)) return [describeError(problem)];
  return (answer?.problems ?? []).map(({ problem: detail, fix }) => formatSentences(detail, fix));
}

function Outlook({ answer, problem }: QueryState<RunCheck>) {
  const warning = problem ? `Not checked. ${describeError(problem)}` : answer?.warnings.join(' ');
  const text = answer
    ? 'A coding agent will make the change, and mindmesh will open a draft pull request.'
    : 'mindmesh checks whether a coding agent can work on this repository.';
  return (
    <p role="status" class={warning ? 'banner' : 'quiet'}>
      <CodeText>{warning || text}</CodeText>
    </p>
  );
}
