import { isDeepStrictEqual } from 'node:util';
import type { Settings } from '../../../../node/config/config.ts';
import { findRouteKind } from '../../../offline/setup.ts';
import { type Changes, ListEdit } from './edit-yaml.ts';

type Switches = Readonly<Record<string, string>>;

/** The product owner invites an approval, which is of use only if the mesh may build the issue. */
export const ISSUE_EFFECTS = ['comments', 'pullRequests'];

/** Built-in routes to generals that call a model, with the effects that their answers need. */
const OPTIONAL_ROUTES: readonly { readonly name: string; readonly about: string; readonly effects?: string[] }[] = [
  // Only an App's check run could show these; a commit status is too short.
  { name: 'commit-graph', about: 'statistics of each push, for the dashboard' },
  { name: 'issue-sorted', about: 'triage and priority of issues', effects: ['labels'] },
  // Its comment lists missing documentation when the pull request can no longer be changed.
  { name: 'pr-merged', about: 'documentation of merges; needed for runs with `from: [merges]`' },
  {
    name: 'pull-request-closed',
    about: 'what to watch after a merge, and the outcome of the developer’s pull requests',
    effects: ['pullRequests'],
  },
  ...['issue-opened', 'issue-labeled', 'issue-commented', 'issue-updated'].map((name) => ({
    name,
    about: 'the product owner',
    effects: ISSUE_EFFECTS,
  })),
];

const COMMENT =
  'Built-in routes that are disabled, because people could rarely see or act on their results. Delete a line to enable its route.';

/** Returns the routes of a new configuration. */
export function planRoutes(effects: Switches): Changes {
  return toChanges(listUnused(effects), []);
}

/** Updates the routes that `init` wrote after a change of effects. A configuration without any is left unchanged. */
export function replanRoutes({ routes }: Pick<Settings, 'routes'>, before: Switches, after: Switches): Changes {
  const off = listDisabledRoutes({ routes });
  if (off.length === 0) return {};
  const [old, now] = [listUnused(before), listUnused(after)];
  // Only the loss of an effect disables a route, so one that is already enabled without that effect stays enabled.
  const isLost = (effect: string) => before[effect] !== 'off' && after[effect] === 'off';
  return toChanges(
    OPTIONAL_ROUTES.filter(({ name, effects }) => effects?.some(isLost) && !off.includes(name)).map(({ name }) => name),
    old.filter((name) => !now.includes(name) && off.includes(name)),
  );
}

/** Returns the names of the routes that are still as `init` wrote them. */
export function listDisabledRoutes({ routes }: Pick<Settings, 'routes'>): string[] {
  const isOff = (name: string) =>
    routes.some(
      (route) =>
        route.name === name &&
        route.generals.length === 0 &&
        isDeepStrictEqual(route.match, { kind: [findRouteKind(name)].flat() }),
    );
  return OPTIONAL_ROUTES.map(({ name }) => name).filter(isOff);
}

function listUnused(switches: Switches): string[] {
  return OPTIONAL_ROUTES.filter(({ effects }) => effects?.some((effect) => switches[effect] === 'off') ?? true).map(
    ({ name }) => name,
  );
}

/** With `enabled: false` the events would be unrouted, and go to the general-purpose general. */
function toChanges(added: readonly string[], removed: readonly string[]): Changes {
  const items = OPTIONAL_ROUTES.filter(({ name }) => added.includes(name)).map(({ name, about, effects }) => ({
    value: { name, match: { kind: findRouteKind(name) }, generals: [] },
    comment: effects === undefined ? about : `${about}; requires effects.${effects.join(' and effects.')}`,
  }));
  return items.length + removed.length === 0 ? {} : { routes: new ListEdit(COMMENT, items, removed) };
}
