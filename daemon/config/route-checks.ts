import type { Settings } from './config.ts';

type Route = Settings['routes'][number];

/** Returns what keeps a route from splitting its subjects, or from weighing its generals. */
export function checkLearningRoutes({ routes }: Pick<Settings, 'routes'>) {
  return routes.flatMap((route, i) => listProblems(route, routes).map((text) => ({ key: `routes[${i}]`, text })));
}

function listProblems(route: Route, routes: readonly Route[]): string[] {
  const { name, variants, orgs = [] } = route;
  const setups = variants?.map((variant) => ({ ...route, ...variant })) ?? [route];
  const isLearning = variants !== undefined || route.strategy === 'learned';
  const problems: readonly (readonly [isFound: boolean, text: string])[] = [
    [variants !== undefined && name === undefined, 'has variants, so it needs a name: its position may change'],
    [
      isLearning && name !== undefined && routes.some((other) => other !== route && other.name === name),
      'has the name of another route; give it one of its own',
    ],
    [
      setups.some(({ strategy, generals }) => strategy === 'learned' && new Set(generals).size < 2),
      'uses the strategy learned, which chooses among generals; name at least two, or use load_balanced',
    ],
    [
      orgs.some((org) => org !== 'self') && variants?.some(({ model }) => model !== undefined) === true,
      'has a variant with a model, but a partner in orgs uses its own; remove one of the two',
    ],
  ];
  return problems.flatMap(([isFound, text]) => (isFound ? [text] : []));
}

/** The event of a schedule carries its generals, strategy and priority, and nothing else of its route. */
const SCHEDULE_KEYS: ReadonlySet<string> = new Set(['name', 'schedule', 'generals', 'strategy', 'priority', 'enabled']);

export function checkSchedules({ routes, node }: Pick<Settings, 'routes' | 'node'>) {
  return routes.flatMap((route, i) => {
    const { name, schedule, generals, strategy } = route;
    if (schedule === undefined) return [];
    const conflict = (isSo: boolean, key: string, text: string) => (isSo ? [{ key: `routes[${i}].${key}`, text }] : []);
    const isTaken = name !== undefined && routes.slice(0, i).some((each) => each.name === name && each.schedule);
    const isSet = ([key, value]: [string, unknown]) => !SCHEDULE_KEYS.has(key) && Object.keys(value ?? {}).length > 0;
    const idle = Object.entries(route).filter(isSet);
    return [
      ...conflict(name === undefined, 'name', 'is missing: a route with a schedule needs one'),
      ...conflict(isTaken, 'name', 'is that of two schedules; rename one'),
      ...conflict(generals.length === 0, 'generals', 'is empty: a route with a schedule needs at least one'),
      ...conflict(strategy === 'learned', 'strategy', 'cannot be used with a schedule; use load_balanced'),
      // A time whose event has expired would be fired again.
      ...conflict(schedule.catchUp > node.retention, 'schedule.catchUp', 'is longer than node.retention; shorten it'),
      ...idle.flatMap(([key]) => conflict(true, key, 'has no effect on a route with a schedule; remove it')),
    ];
  });
}
