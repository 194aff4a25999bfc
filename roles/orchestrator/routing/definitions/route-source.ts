import type { AppliedDefinitions, AppliedSet } from '../../../ports/applied-definitions.ts';
import type { Route } from '../routes.ts';
import { buildRouteTable, type LocalRouting, type RouteTable } from './route-table.ts';

/** The routes in force, which change with every applied set. Read `current` for each decision. */
export interface RouteSource {
  current(): RouteTable;
  /** Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void;
}

export function followRoutes(
  local: LocalRouting,
  definitions: Pick<AppliedDefinitions, 'current' | 'onChange'>,
): RouteSource {
  let built: { readonly id: string | undefined; readonly table: RouteTable } | undefined;
  const build = (set: AppliedSet | undefined) => ({ id: set?.stamp.id, table: buildRouteTable(local, set) });
  return {
    current: () => {
      const set = definitions.current();
      if (built === undefined || built.id !== set?.stamp.id) built = build(set);
      return built.table;
    },
    onChange: (listener) => definitions.onChange(listener),
  };
}

/** Returns a source whose routes never change. */
export function fixRoutes(routes: readonly Route[]): RouteSource {
  const table: RouteTable = { routes, generals: new Map() };
  return { current: () => table, onChange: () => () => {} };
}
