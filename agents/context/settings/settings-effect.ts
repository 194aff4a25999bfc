import type { RepositorySettings } from '#protocols/repositories/repository-settings.ts';
import { matchesGlob } from '#roles/text/patterns/glob.ts';
import { isSelected } from '#roles/text/patterns/selection.ts';

/**
 * Describes which pull requests the settings select. A list from another tool can be valid and mean the opposite here,
 * which only its author can notice.
 */
export function describeSettingsEffect({ reviews }: RepositorySettings, defaultBranch: string | undefined): string {
  if (!reviews.enabled) return 'Reviews pull requests only on request';
  const { included, excluded } = splitPatterns(reviews.branches);
  const skipsDefault = defaultBranch && !isSelected(reviews.branches, [defaultBranch], matchesGlob);
  const skipped = skipsDefault ? [defaultBranch, ...excluded.filter((each) => each !== defaultBranch)] : excluded;
  const exception = skipped.length === 0 ? '' : `, but not into ${skipped.join(', ')}`;
  return [
    `Reviews pull requests into ${included.join(', ') || 'all branches'}${exception}`,
    ...describeList('labels', reviews.labels),
    ...describeList('authors', reviews.authors),
    ...describeList('files', reviews.paths),
    ...(reviews.drafts && !reviews.once ? [] : ['skips drafts']),
    ...(reviews.once ? ['skips later pushes unless a serious finding is open'] : []),
  ].join('; ');
}

function describeList(subject: string, patterns: readonly string[]): string[] {
  const { included, excluded } = splitPatterns(patterns);
  return [
    ...(included.length === 0 ? [] : [`only the ${subject} ${included.join(', ')}`]),
    ...(excluded.length === 0 ? [] : [`skips the ${subject} ${excluded.join(', ')}`]),
  ];
}

function splitPatterns(patterns: readonly string[]): { included: string[]; excluded: string[] } {
  return {
    included: patterns.filter((pattern) => !pattern.startsWith('!')),
    excluded: patterns.filter((pattern) => pattern.startsWith('!')).map((pattern) => pattern.slice(1)),
  };
}
