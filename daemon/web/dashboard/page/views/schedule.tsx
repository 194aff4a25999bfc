import { runAction } from '../actions.ts';
import { ActionForm } from '../parts/action-form.tsx';
import { QueryResult } from '../parts/query-result.tsx';
import { buildHref, navigate } from '../router.ts';
import { useQuery } from '../use-query.ts';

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
  const request = { org, task, repository, labels: labels ? labels.split(/[\s,]+/) : undefined, ifRunnable: true };
  const { eventId } = await runAction('schedule', request, 'Task scheduled.');
  navigate(buildHref('events', eventId));
}

function TaskForm({ orgs }: { readonly orgs: readonly string[] }) {
  const { repositories = [] } = useQuery('repositories', {}).answer ?? {};
  return (
    <ActionForm label="Schedule" class="narrow" run={submit}>
      <label>
        Organisation to run it in
        <select name="org">
          {orgs.map((org) => (
            <option key={org}>{org}</option>
          ))}
        </select>
      </label>
      <label>
        Repository
        <input name="repository" list="repositories" placeholder="Name or URL" autocomplete="off" required />
      </label>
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
