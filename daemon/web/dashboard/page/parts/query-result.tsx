import type { ComponentChildren } from 'preact';
import { isConnected } from '../live.ts';
import type { QueryState } from '../use-query.ts';

interface QueryResultProps<T> {
  readonly asked: QueryState<T>;
  /** Replaces the children if the response is an empty list. */
  readonly empty?: ComponentChildren;
  readonly children: (answer: T) => ComponentChildren;
}

/** Renders a response once it has loaded. After a failed refetch it stays, below a warning. */
export function QueryResult<T>({ asked: { answer, problem, more }, empty, children }: QueryResultProps<T>) {
  if (answer !== undefined)
    return (
      <>
        {/* The shell reports a lost connection once for the whole page. */}
        {problem && isConnected.value !== false && (
          <p class="banner" role="alert">
            This may be out of date, because it could not be refreshed: {problem.message}
          </p>
        )}
        {empty && Array.isArray(answer) && answer.length === 0 ? empty : children(answer)}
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

/** Indicates a truncated list and loads its next page. */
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

/** Empty state of a list, with a hint on what to do next. */
export function Empty({ title, children }: { readonly title: string; readonly children?: ComponentChildren }) {
  return (
    <div class="empty">
      <p>{title}</p>
      {children && <p class="quiet">{children}</p>}
    </div>
  );
}
