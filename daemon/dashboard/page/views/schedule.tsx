import { act } from '../acts.ts';
import { may } from '../me.ts';
import { Answered } from '../parts/answered.tsx';
import { go, hrefOf } from '../place.ts';
import { useAnswer } from '../use-answer.ts';

/** Gives a coding agent a task in one's own words. */
export function Schedule() {
  return (
    <>
      <h1>Schedule a task</h1>
      <Answered asked={useAnswer('status')}>
        {({ org, orgs = [] }) => <TaskForm orgs={[org, ...orgs.map(({ name }) => name)]} />}
      </Answered>
    </>
  );
}

function TaskForm({ orgs }: { readonly orgs: readonly string[] }) {
  const send = async (form: FormData) => {
    const textOf = (name: string) => String(form.get(name) ?? '').trim();
    const [repository, labels] = [textOf('repository'), textOf('labels')];
    const scheduled = await act(
      'schedule',
      {
        org: textOf('org'),
        task: textOf('task'),
        ifRunnable: true,
        ...(repository !== '' && { repository }),
        ...(labels !== '' && { labels: labels.split(/[\s,]+/) }),
      },
      'Task scheduled.',
    );
    if (scheduled !== undefined) go(hrefOf('events', scheduled.eventId));
  };
  return (
    <form
      class="narrow"
      onSubmit={(event) => {
        event.preventDefault();
        void send(new FormData(event.currentTarget));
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
      <button type="submit" class="main" disabled={!may('operator')}>
        Schedule
      </button>
      {!may('operator') && <p class="quiet">Requires the operator role.</p>}
    </form>
  );
}
