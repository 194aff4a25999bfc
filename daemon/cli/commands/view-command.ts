import type { ListName, ListPage } from '../../../protocols/api/operator-api.ts';
import type { Command } from '../command.ts';
import type { Rendering } from '../output/rendering.ts';
import type { Ask, QueryOf } from './view-verb.ts';

/**
 * Returns the `load` of a command that asks the daemon for a view and prints it. Client and rendering are imported when
 * the command is called, so that help and completion do without them.
 */
export function view<T>(ask: Ask<T>, rendering: () => Promise<Rendering<T>>): Command['load'] {
  return async () => {
    const [{ viewVerb }, loaded] = await Promise.all([import('./view-verb.ts'), rendering()]);
    return { run: viewVerb(ask, loaded) };
  };
}

/** The same for a list that is read in pages. The command needs the options `LIMIT` and `CURSOR`. */
export function list<Name extends ListName>(
  name: Name,
  queryOf: QueryOf<Name>,
  rendering: () => Promise<Rendering<ListPage<Name>['items']>>,
): Command['load'] {
  return async () => {
    const [{ listVerb }, loaded] = await Promise.all([import('./view-verb.ts'), rendering()]);
    return { run: listVerb(name, queryOf, loaded) };
  };
}
