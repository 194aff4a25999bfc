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
