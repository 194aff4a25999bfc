import { runAction } from '../actions.ts';
import { hasRole } from '../me.ts';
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

function TaskForm({ orgs }: { readonly orgs: readonly string[] }) {
  const submit = async (form: FormData) => {
    const readField = (name: string) => String(form.get(name) ?? '').trim();
    const [repository, labels] = [readField('repository'), readField('labels')];
    const scheduled = await runAction(
      'schedule',
      {
        org: readField('org'),
        task: readField('task'),
        ifRunnable: true,
        ...(repository !== '' && { repository }),
        ...(labels !== '' && { labels: labels.split(/[\s,]+/) }),
      },
      'Task scheduled.',
    );
    if (scheduled !== undefined) navigate(buildHref('events', scheduled.eventId));
  };
  return (
    <form
      class="narrow"
      onSubmit={(event) => {
        event.preventDefault();
        void submit(new FormData(event.currentTarget));
      }}
    >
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
        <input name="repository" placeholder="owner/name" pattern="[\w.\-]+/[\w.\-]+" required />
      </label>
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
      <button type="submit" class="main" disabled={!hasRole('operator')}>
        Schedule
      </button>
      {!hasRole('operator') && <p class="quiet">Requires the operator role.</p>}
    </form>
  );
}
