import { requireReviewedPaths } from '#agents/context/settings/repository-settings.ts';
import type { ParsedRepositorySettings } from '#protocols/repositories/read-repository-settings.ts';
import type { ReviewLayer } from '#protocols/repositories/review-defaults.ts';

/**
 * Returns the exclusions of settings that a review does not otherwise use, as a layer below those of the base branch.
 * @param omitted patterns that apply in another way
 * @throws MeshError `exclusions-unknown`
 */
export function toExclusionLayers(
  read: ParsedRepositorySettings,
  source: string,
  omitted: readonly string[] = [],
): ReviewLayer[] {
  const paths = requireReviewedPaths(read, source).filter((each) => each.startsWith('!') && !omitted.includes(each));
  return paths.length === 0 ? [] : [{ source, values: { paths } }];
}
