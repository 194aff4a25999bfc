import { useState } from 'preact/hooks';
import type { Lesson } from '../../../../../protocols/records/lesson-record.ts';
import { runAction } from '../../actions.ts';
import { ActionButton } from '../../parts/action-button.tsx';
import { Link } from '../../parts/link.tsx';
import { Empty } from '../../parts/query-result.tsx';
import { Prose, Text } from '../../parts/text.tsx';
import { Ago } from '../../parts/time.tsx';

export function Lessons({ lessons }: { readonly lessons: readonly Lesson[] }) {
  // The list is polled, so it would keep them for a while.
  const [forgotten, setForgotten] = useState<readonly string[]>([]);
  const forget = async (id: string) => {
    if (await runAction('forgetLesson', { id }, 'The lesson is forgotten.')) setForgotten((ids) => [...ids, id]);
  };
  const kept = lessons.filter(({ id }) => !forgotten.includes(id));
  if (kept.length === 0)
    return (
      <Empty title="No lessons yet.">Reply to a remark with a lasting rule, and later reviews are shown it.</Empty>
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
        confirm="Later reviews are no longer shown this lesson. This cannot be undone."
      >
        Forget
      </ActionButton>
    </section>
  ));
}
