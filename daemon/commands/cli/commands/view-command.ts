import type { ListName, ListPage } from '#protocols/api/operator-api.ts';
import type { Command } from '../command.ts';
import type { Rendering } from '../output/rendering.ts';
import type { FetchView, ListNote, QueryBuilder } from './view-handler.ts';

/**
 * Returns the `load` of a command that fetches a view from the daemon and prints it. Client and rendering are imported
 * lazily, so that help and completion do not load them.
 */
export function createViewLoader<T>(fetchView: FetchView<T>, rendering: () => Promise<Rendering<T>>): Command['load'] {
  return async () => {
    const [{ createViewHandler }, loaded] = await Promise.all([import('./view-handler.ts'), rendering()]);
    return { run: createViewHandler(fetchView, loaded) };
  };
}

/** The same for a list that is read in pages. The command needs the options `LIMIT` and `CURSOR`. */
export function createListLoader<Name extends ListName>(
  name: Name,
  buildQuery: QueryBuilder<Name>,
  rendering: () => Promise<Rendering<ListPage<Name>['items']>>,
  note?: ListNote,
): Command['load'] {
  return async () => {
    const [{ createListHandler }, loaded] = await Promise.all([import('./view-handler.ts'), rendering()]);
    return { run: createListHandler(name, buildQuery, loaded, note) };
  };
}
