import * as z from 'zod';
import { JITLESS } from '../compiled-parser.ts';
import { hasTrait } from '../generals.ts';
import { ReviewDefaultsSchema } from '../repositories/review-defaults.ts';
import { AMBIGUOUS_ZONE_MESSAGE, isAmbiguousZone } from '../settings/cron.ts';
import { parseSettings } from '../settings/document.ts';
import { isSwitchWord, RESTRICTIONS } from '../settings/off.ts';
import { checkLearningRoutes, checkSchedules } from '../settings/route-checks.ts';
import { RouteSchema, type WrittenRoute } from '../settings/route-schema.ts';
import { listOf } from '../settings/type-hints.ts';
import { eventRepositoryPattern } from '../settings/values.ts';
import type { FileRule } from '../work/route.ts';
import { checkFrequency } from './check-general.ts';
import {
  DEFINITION_YAML_BOUNDS,
  type DefinitionFile,
  type Definitions,
  MAX_DEFINED_LIST_ITEMS,
  MAX_DEFINED_ROUTES,
} from './definitions.ts';
import { findGeneralNameProblem } from './file-names.ts';
import { listProblems, type Mistake, mistakeIf, type Parsed, problemAt } from './file-problems.ts';

const RoutesFileSchema = z.strictObject({
  routes: listOf(RouteSchema)
    .refine(({ length }) => length <= MAX_DEFINED_ROUTES, `has more than ${MAX_DEFINED_ROUTES} routes: combine some`)
    .default([]),
  paused: listOf(eventRepositoryPattern)
    .refine(
      ({ length }) => length <= MAX_DEFINED_LIST_ITEMS,
      `has more than ${MAX_DEFINED_LIST_ITEMS} items: use acme/*`,
    )
    .optional()
    .register(RESTRICTIONS),
  reviews: ReviewDefaultsSchema.optional(),
});

export function parseRoutesFile({ name: file, text }: DefinitionFile): Parsed<Partial<Definitions>> {
  if (/^(?:(?:#.*|---|[ \t]*)\n)*- /.test(text))
    return { problems: [problemAt(file, 1, 'is a list: put the line `routes:` above it, as in mindmesh.yaml')] };
  const document = parseSettings(text, file, RoutesFileSchema, DEFINITION_YAML_BOUNDS);
  const { data } = RoutesFileSchema.safeParse(document.value, JITLESS);
  const routes = data?.routes ?? [];
  const problems = listProblems(document, RoutesFileSchema, [
    ...mistakeIf(
      data?.paused?.some((each) => isSwitchWord(each) || each === 'all') === true,
      ['paused'],
      'is a list of repositories: write `paused: "*"` to pause all, or remove the key to pause none',
    ),
    ...checkSchedules(routes),
    ...checkLearningRoutes(routes),
    ...routes.flatMap((route, at) =>
      checkRoute(route).map(({ path, text }) => ({ path: ['routes', at, ...path], text })),
    ),
  ]);
  if (data === undefined || problems.length > 0) return { problems };
  return { value: { ...data, routes: routes.map(excludeRuns) } };
}

const ONLY_LOCALLY = 'remove it, or move the route to mindmesh.yaml';

/** Returns what a route may do only in a node's own configuration. */
function checkRoute(route: WrittenRoute): Mistake[] {
  const { name = '', match, schedule, variants = [] } = route;
  const choices = [
    { path: ['generals'], generals: route.generals },
    ...variants.map(({ generals = [] }, at) => ({ path: ['variants', at, 'generals'], generals })),
  ];
  return [
    ...(['orgs', 'alsoAsk'] as const).flatMap((key) =>
      mistakeIf(route[key] !== undefined, [key], `would send work to a partner: ${ONLY_LOCALLY}`),
    ),
    ...mistakeIf(
      /\.md(?:-\d+)?$/.test(name),
      ['name'],
      'ends with .md, like the routes of Markdown generals: rename it',
    ),
    ...mistakeIf(
      match.kind?.includes('run_requested') === true,
      ['match', 'kind'],
      `run_requested starts a coding agent: ${ONLY_LOCALLY}`,
    ),
    ...(schedule === undefined ? [] : checkFrequency(schedule.cron, ['schedule', 'cron'])),
    ...mistakeIf(isAmbiguousZone(schedule?.timeZone ?? ''), ['schedule', 'timeZone'], AMBIGUOUS_ZONE_MESSAGE),
    ...variants.flatMap(({ model = '' }, at) =>
      mistakeIf(
        model.includes('://'),
        ['variants', at, 'model'],
        'is a URL: name a model of the nodes as PROVIDER/MODEL',
      ),
    ),
    ...choices.flatMap(({ path, generals }) =>
      generals.flatMap((general) => findGeneralProblem(general, route) ?? []).map((text) => ({ path, text })),
    ),
  ];
}

/** The built-in routes send events to these generals only after the approvals that their work needs. */
function findGeneralProblem(general: string, { match, schedule }: WrittenRoute): string | undefined {
  if (hasTrait(general, 'develops')) return `${general} writes code and starts coding agents: ${ONLY_LOCALLY}`;
  const getsApprovals = schedule === undefined && (match.kind?.includes('review_submitted') ?? true);
  return hasTrait(general, 'advises-rollout') && getsApprovals
    ? `${general} merges approved pull requests: set match.kind to kinds other than review_submitted`
    : findGeneralNameProblem(general);
}

/** Whichever general gets a `run_requested` starts a coding agent, so a route for all kinds must not match it. */
function excludeRuns(route: WrittenRoute): FileRule {
  const matchesAllKinds = route.schedule === undefined && route.match.kind === undefined;
  return matchesAllKinds ? { ...route, except: [{ kind: 'run_requested' }] } : route;
}
