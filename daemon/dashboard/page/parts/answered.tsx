import type { ComponentChildren } from 'preact';
import type { Asked } from '../use-answer.ts';

interface AnsweredProps<T> {
  readonly asked: Asked<T>;
  readonly children: (answer: T) => ComponentChildren;
}

/** Shows an answer once it is there. An older one stays while the node is away. */
export function Answered<T>({ asked: { answer, problem, more }, children }: AnsweredProps<T>) {
  if (answer !== undefined)
    return (
      <>
        {children(answer)}
        <More load={more} />
      </>
    );
  if (problem === undefined) return <p class="quiet">Loading …</p>;
  const { message, fix } = problem as Error & { readonly fix?: string };
  return (
    <div class="empty" role="alert">
      <p>{message}</p>
      {fix && <p class="quiet">{fix}</p>}
    </div>
  );
}

/** Says that a list was cut, and continues it. */
export function More({ load }: { readonly load: (() => void) | undefined }) {
  if (load === undefined) return null;
  return (
    <p class="quiet">
      More results are available.{' '}
      <button type="button" onClick={load}>
        Show more
      </button>
    </p>
  );
}

/** What a list says that has nothing to show: what to do next. */
export function Empty({ title, children }: { readonly title: string; readonly children?: ComponentChildren }) {
  return (
    <div class="empty">
      <p>{title}</p>
      {children && <p class="quiet">{children}</p>}
    </div>
  );
}
