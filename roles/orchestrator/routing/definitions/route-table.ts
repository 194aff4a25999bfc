import { type Definitions, type GeneralDefinition, getCommand } from '#protocols/definitions/definitions.ts';
import type { SetStamp } from '#protocols/definitions/set-stamp.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { Manifest } from '#protocols/manifest.ts';
import type { ReviewerMode } from '#protocols/work/review-team.ts';
import { type FileRule, nameRules } from '#protocols/work/route.ts';
import type { AppliedSet } from '../../../ports/applied-definitions.ts';
import { mergeRoutes, type Route, toRoute } from '../routes.ts';
import { mayMatchReview } from './review-routes.ts';

/** What a node's own files say about routes. */
export interface LocalRouting {
  /** `routes` of the configuration. */
  readonly routes?: readonly FileRule[];
  readonly defaults?: boolean;
  readonly reviewers?: ReviewerMode;
  /** The Markdown generals in `node.generalsDir`. */
  readonly generals?: readonly GeneralDefinition[];
  /** The generals that have a directory there. */
  readonly directories?: readonly string[];
  /** Of all this, as the node reports it in its health. */
  readonly digest?: string;
}

/** The routes in force at one moment. */
export interface RouteTable {
  /** In the order of evaluation. */
  readonly routes: readonly Route[];
  /** The Markdown generals, by name. */
  readonly generals: ReadonlyMap<
    string,
    GeneralDefinition & { readonly isApplied: boolean; readonly command?: string }
  >;
  /** Of the local routes. */
  readonly digest?: string;
  /** Changes when a pull request may get other reviewers. */
  readonly reviewDigest?: string;
  /** Patterns of the repositories whose events go to no general. */
  readonly paused?: Definitions['paused'];
  readonly applied?: {
    readonly stamp: SetStamp;
    /** The routes that would be in force without the set. */
    readonly localRoutes: readonly Route[];
    /** Names of the set's routes that a local route or general replaces. */
    readonly overridden: readonly string[];
  };
}

const ROUTES_FILE = 'routes.yaml';

/**
 * Orders the routes of the configuration, of local Markdown generals, of the applied set, and the built-in ones. Of the
 * routes with one name, the earliest source wins. The route of a Markdown general is named after its file.
 */
export function buildRouteTable(local: LocalRouting, set?: Pick<AppliedSet, 'stamp' | 'definitions'>): RouteTable {
  const { routes: configured = [], generals: files = [], directories = [], digest } = local;
  const configuredNames = new Set(nameRules(configured).map(({ name }) => name));
  const merged = mergeRoutes(configured, local);
  const fromFiles = files.flatMap(listOwnRoutes);
  const own = [...merged.filter(({ origin }) => origin === 'file'), ...omitNamed(fromFiles, configuredNames)];
  const builtIn = merged.filter(({ origin }) => origin === 'default');
  const localRoutes = [...own, ...builtIn];
  if (set === undefined)
    return { routes: localRoutes, generals: indexGenerals(files, []), digest, reviewDigest: digest };

  const { stamp, definitions } = set;
  const localNames = configuredNames.union(new Set(fromFiles.map(({ name }) => name)));
  const localGenerals = new Set([...directories, ...files.map(({ manifest }) => manifest.name)]);
  const generals = definitions.generals.filter(({ manifest }) => !localGenerals.has(manifest.name));
  const rules = nameRules(definitions.routes, ROUTES_FILE);
  const offered = listAppliedRoutes(rules, generals);
  const applied = omitNamed(offered, localNames);
  const kept = omitNamed(builtIn, new Set(rules.map(({ name }) => name)));
  const replaced = definitions.generals.filter((each) => !generals.includes(each)).flatMap(listOwnRoutes);
  const shadowed = [...rules, ...offered].filter(({ name }) => localNames.has(name));
  const index = indexGenerals(files, generals);
  const mayReview = (route: Route) =>
    mayMatchReview(route) && (!route.isAdditional || route.generals.some((name) => isReviewing(index.get(name))));
  const { paused = [] } = definitions;
  const changed = [...applied, ...builtIn.filter((route) => !kept.includes(route))];
  const changes = [...changed.filter(mayReview), ...paused];
  return {
    routes: [...own, ...applied.map((route) => ({ ...route, definitions: stamp })), ...kept],
    generals: index,
    paused,
    digest,
    reviewDigest: changes.length === 0 ? digest : computeDigest([digest ?? '', JSON.stringify(changes)], 12),
    applied: { stamp, localRoutes, overridden: [...new Set([...shadowed, ...replaced].map(({ name }) => name))] },
  };
}

/** Whether each head of a pull request needs the review of this Markdown general. */
export function isReviewing(general: { readonly manifest: Manifest } | undefined): boolean {
  return general?.manifest.output === 'review' || general?.manifest.output === 'check-run';
}

function listAppliedRoutes(rules: ReturnType<typeof nameRules>, generals: Definitions['generals']): Route[] {
  return [
    ...rules.filter(({ enabled }) => enabled !== false).map((rule) => ({ ...toRoute(rule), file: ROUTES_FILE })),
    ...omitNamed(generals.flatMap(listOwnRoutes), new Set(rules.map(({ name }) => name))),
  ];
}

function listOwnRoutes({ file, manifest, routes }: GeneralDefinition): Route[] {
  return routes.map((rule, i) => ({
    ...toRoute({ ...rule, name: i === 0 ? `${manifest.name}.md` : `${manifest.name}.md-${i + 1}` }),
    isAdditional: true,
    file,
  }));
}

function omitNamed(routes: readonly Route[], names: ReadonlySet<string>): Route[] {
  return routes.filter(({ name }) => !names.has(name));
}

function indexGenerals(local: Definitions['generals'], applied: Definitions['generals']): RouteTable['generals'] {
  const all = [...local, ...applied];
  return new Map(
    all.map((each, i) => [each.manifest.name, { ...each, isApplied: i >= local.length, command: getCommand(each) }]),
  );
}
