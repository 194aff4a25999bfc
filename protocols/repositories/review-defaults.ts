import * as z from 'zod';
import { parseLeniently } from '../settings/parse-leniently.ts';
import { formatSize } from '../settings/size.ts';
import { TYPE_HINTS } from '../settings/type-hints.ts';
import {
  DEFAULT_REVIEWS,
  EXTENDED_GLOB_MESSAGE,
  hasExtendedGlob,
  type RepositorySettings,
  type WrittenReviews,
  WrittenReviewsSchema,
} from './repository-settings.ts';

/** An orchestrator sends the defaults with each of its presences. */
export const MAX_DEFAULTS_BYTES = 8 * 1024;

/** Defaults for all repositories, as written in `mindmesh.yaml` or `routes.yaml`. */
export const ReviewDefaultsSchema = WrittenReviewsSchema.refine(({ paths = [] }) => !hasExtendedGlob(paths), {
  path: ['paths'],
  error: EXTENDED_GLOB_MESSAGE,
})
  .refine(
    (values) => Buffer.byteLength(JSON.stringify(values)) <= MAX_DEFAULTS_BYTES,
    `is larger than ${formatSize(MAX_DEFAULTS_BYTES)}: move long instructions to a file code-review.md, and apply it`,
  )
  .register(TYPE_HINTS, { takes: 'mapping' });

/** The keys of `reviews` that one place sets. */
export const ReviewLayerSchema = z.object({
  /** Where the values were set, as shown to users. */
  source: z.string(),
  /** Of the applied set; absent for a configuration. */
  version: z.int().optional(),
  /** Keys of a later version are dropped. */
  values: z.unknown().transform((values): WrittenReviews => parseLeniently(WrittenReviewsSchema.prefault({}), values)),
});
export type ReviewLayer = z.infer<typeof ReviewLayerSchema>;

/** Returns the organisation's defaults for all repositories as they are now. */
export type ReviewDefaults = () => readonly ReviewLayer[];

export const NO_REVIEW_DEFAULTS: ReviewDefaults = () => [];

function listExclusions(layers: readonly ReviewLayer[]): string[] {
  return layers.flatMap(({ values: { paths = [] } }) => paths.filter((pattern) => pattern.startsWith('!')));
}

/** A later layer replaces the keys of earlier ones, but cannot lift their exclusions of files. */
export function mergeReviewLayers(layers: readonly ReviewLayer[]): RepositorySettings['reviews'] {
  const merged = layers.reduce((all, { values }) => Object.assign(all, values), { ...DEFAULT_REVIEWS });
  const added = new Set(listExclusions(layers).filter((pattern) => !merged.paths.includes(pattern)));
  return { ...merged, paths: [...merged.paths, ...added] };
}

/** Returns each key that some layer sets, with the places that its value comes from. */
export function listReviewSources(layers: readonly ReviewLayer[]): [key: keyof WrittenReviews, sources: string[]][] {
  const keys = new Set(layers.flatMap(({ values }) => Object.keys(values) as (keyof WrittenReviews)[]));
  return [...keys].map((key) => {
    const last = layers.findLast(({ values }) => key in values);
    const counting = layers.filter((each) => each === last || (key === 'paths' && listExclusions([each]).length > 0));
    return [key, [...new Set(counting.map(({ source }) => source))]];
  });
}
