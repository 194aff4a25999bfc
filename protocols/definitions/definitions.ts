import type { Manifest } from '../manifest.ts';
import type { WrittenReviews } from '../repositories/repository-settings.ts';
import type { FileRule } from '../work/route.ts';

/** A set must fit into one record, also with JSON escapes. */
export const DEFINITION_LIMITS = { files: 64, fileBytes: 32 * 1024, setBytes: 192 * 1024 } as const;

/** The largest budget of a built-in general other than the developer. */
export const MAX_DEFINED_BUDGET = { turns: 12, tokens: 600_000, seconds: 1_800 } as const;
/** The fixed prompt, the tools, a small event and the answer. The instructions are added to it. */
export const MIN_DEFINED_TOKENS = 16_000;
export const MAX_SCHEDULED_TIMES_PER_HOUR = 4;
export const MAX_DEFINED_ROUTES = 100;
/** Applies to each list of patterns, clusters or paused repositories. */
export const MAX_DEFINED_LIST_ITEMS = 100;
export const DEFINITION_YAML_BOUNDS = { aliases: 100, depth: 20 } as const;

export const ROUTES_FILE = 'routes.yaml';

/** `NAME.md` or `routes.yaml`, as its author wrote it. */
export interface DefinitionFile {
  readonly name: string;
  readonly text: string;
}

/** A general that is defined by one Markdown file. */
export interface GeneralDefinition {
  readonly file: string;
  readonly manifest: Manifest;
  /** Plain text, never a template. */
  readonly instructions: string;
  /** Of the general's name and the whole file. A waiver names it. */
  readonly digest: string;
  /** The clusters that `where` lists. Absent: it runs in all. */
  readonly clusters?: readonly string[];
  /** The patterns of `when.repositories`. In a campaign, those with `!` exclude. */
  readonly repositories?: string[];
  /** Only `mindmesh generals run` starts it. */
  readonly isManual?: true;
  /** The routes that `when` and `where` stand for. */
  readonly routes: readonly FileRule[];
}

/** Instructions that a Markdown file adds to a built-in general. */
export interface GeneralExtension {
  readonly file: string;
  readonly general: string;
  readonly instructions: string;
}

/** The content of a directory of definitions. */
export interface Definitions {
  readonly generals: readonly GeneralDefinition[];
  readonly extensions: readonly GeneralExtension[];
  /** The routes of `routes.yaml`. */
  readonly routes: readonly FileRule[];
  /** Patterns of the repositories that `routes.yaml` pauses. */
  readonly paused?: readonly string[];
  /** The defaults for all repositories in `routes.yaml`. */
  readonly reviews?: WrittenReviews;
}

/** Returns the general's `when.command`. */
export function getCommand({ routes }: Pick<GeneralDefinition, 'routes'>): string | undefined {
  return routes[0]?.match?.command;
}

/** Returns the generals that the files define or extend. */
export function listDefinedNames({ generals, extensions }: Pick<Definitions, 'generals' | 'extensions'>): string[] {
  return [...generals.map(({ manifest }) => manifest.name), ...extensions.map(({ general }) => general)];
}

/** Returns the routes of `routes.yaml` and of the generals, each with its file. */
export function listDefinedRoutes({ generals, routes }: Definitions): (FileRule & { readonly file: string })[] {
  const files = [{ file: ROUTES_FILE, routes }, ...generals];
  return files.flatMap((each) => each.routes.map((route) => ({ ...route, file: each.file })));
}
