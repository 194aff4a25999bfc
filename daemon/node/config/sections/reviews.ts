import { ReviewDefaultsSchema } from '#protocols/repositories/review-defaults.ts';
import type { Section } from '../section.ts';

export const reviewsSection = {
  name: 'reviews',
  about: 'Defaults for all repositories. Used by orchestrators, which tell the other nodes.',
  schema: ReviewDefaultsSchema.prefault({}).describe(
    'The keys of `reviews` in `.mindmesh.yaml` (docs/reference/repository-settings.md).',
  ),
  variables: [],
  flags: [],
} as const satisfies Section;
