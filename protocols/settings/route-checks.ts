import type { WrittenRoute } from './route-schema.ts';

/** Returns the problems of routes that have variants or the strategy `learned`. */
export function checkLearningRoutes(routes: readonly WrittenRoute[]) {
  return routes.flatMap((route, i) => listProblems(route, routes).map((text) => ({ path: ['routes', i], text })));
}

function listProblems(route: WrittenRoute, routes: readonly WrittenRoute[]): string[] {
  const { name, variants, orgs = [] } = route;
  const setups = variants?.map((variant) => ({ ...route, ...variant })) ?? [route];
  const isLearning = variants !== undefined || route.strategy === 'learned';
  const problems: readonly (readonly [isFound: boolean, text: string])[] = [
    [variants !== undefined && name === undefined, 'has variants, so it needs a name that identifies the experiment'],
    [
      isLearning && name !== undefined && routes.some((other) => other !== route && other.name === name),
      'has the same name as another route; give it a unique name',
    ],
    [
      setups.some(({ strategy, generals }) => strategy === 'learned' && new Set(generals).size < 2),
      'uses the strategy "learned", which chooses among generals; list at least two, or use "load_balanced"',
    ],
    [
      orgs.some((org) => org !== 'self') && variants?.some(({ model }) => model !== undefined) === true,
      'has a variant with a model, but partner orgs use their own models; remove the model, or the partners in orgs',
    ],
  ];
  return problems.flatMap(([isFound, text]) => (isFound ? [text] : []));
}

/** The event of a schedule carries its generals, strategy and priority, and nothing else of its route. */
const SCHEDULE_KEYS: ReadonlySet<string> = new Set(['name', 'schedule', 'generals', 'strategy', 'priority', 'enabled']);

/** @param retention of the node, in milliseconds */
export function checkSchedules(routes: readonly WrittenRoute[], retention = Number.POSITIVE_INFINITY) {
  return routes.flatMap((route, i) => {
    const { name, schedule, generals, strategy } = route;
    if (schedule === undefined) return [];
    const conflict = (isFound: boolean, key: string, text: string) =>
      isFound ? [{ path: ['routes', i, ...key.split('.')], text }] : [];
    const isTaken = name !== undefined && routes.slice(0, i).some((each) => each.name === name && each.schedule);
    const isSet = ([key, value]: [string, unknown]) => !SCHEDULE_KEYS.has(key) && Object.keys(value ?? {}).length > 0;
    const ignored = Object.entries(route).filter(isSet);
    return [
      ...conflict(name === undefined, 'name', 'is missing: a route with a schedule needs a name'),
      ...conflict(isTaken, 'name', 'is used by two schedules; rename one'),
      ...conflict(generals.length === 0, 'generals', 'is empty: a route with a schedule needs at least one general'),
      ...conflict(strategy === 'learned', 'strategy', 'cannot be used with a schedule; use "load_balanced"'),
      // A time whose event has expired would be fired again.
      ...conflict(schedule.catchUp > retention, 'schedule.catchUp', 'is longer than node.retention; shorten it'),
      ...ignored.flatMap(([key]) => conflict(true, key, 'has no effect on a route with a schedule; remove it')),
    ];
  });
}
