import { useState } from 'preact/hooks';
import type { Lesson } from '#protocols/records/lesson-record.ts';
import { runAction } from '../../actions.ts';
import { ActionButton } from '../../parts/action-button.tsx';
import { Link } from '../../parts/link.tsx';
import { Empty, QueryResult } from '../../parts/query-result.tsx';
import { Prose, Text } from '../../parts/text.tsx';
import { Ago } from '../../parts/time.tsx';
import { useQuery } from '../../use-query.ts';
import { Experiments } from './experiments.tsx';
import { Outcomes } from './outcomes.tsx';

/** The live feed has no message for these. */
const POLLED = { everyMs: 30_000 } as const;

export function Learning() {
  return (
    <>
      <h1>Learning</h1>
      <h2>Outcomes of findings</h2>
      <QueryResult asked={useQuery('outcomes', { by: 'general' }, POLLED)}>
        {(view) => <Outcomes view={view} />}
      </QueryResult>
      <h2>Experiments</h2>
      <QueryResult asked={useQuery('experiments', {}, POLLED)}>{(view) => <Experiments view={view} />}</QueryResult>
      <h2>Lessons</h2>
      <QueryResult asked={useQuery('lessons', {}, POLLED)}>{(lessons) => <Lessons lessons={lessons} />}</QueryResult>
    </>
  );
}

function Lessons({ lessons }: { readonly lessons: readonly Lesson[] }) {
  // The list is polled, so deleted lessons would stay visible for a while.
  const [forgotten, setForgotten] = useState<readonly string[]>([]);
  const forget = async (id: string) => {
    if (await runAction('forgetLesson', { id }, 'Lesson deleted.')) setForgotten((ids) => [...ids, id]);
  };
  const kept = lessons.filter(({ id }) => !forgotten.includes(id));
  if (kept.length === 0)
    return (
      <Empty title="No lessons yet.">Reply to a finding with a general rule, and later reviews will follow it.</Empty>
    );
  return kept.map(({ id, repository, text, paths, by, url, taughtAt }) => (
    <section key={id} class="card">
      <Prose>{text}</Prose>
      <p class="quiet">
        <Text>{`${repository}, ${paths.join(', ') || 'all files'} · ${by}`}</Text>, <Ago at={taughtAt} /> ·{' '}
        <Link to={url}>view comment</Link>
      </p>
      <ActionButton
        run={() => forget(id)}
        confirm="Later reviews will no longer use this lesson. This cannot be undone."
      >
        Forget
      </ActionButton>
    </section>
  ));
}
