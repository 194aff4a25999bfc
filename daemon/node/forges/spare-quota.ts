import type { Platforms } from '#roles/ports/forge/platform.ts';

/** Returns a test for whether the rate limits of a repository's forge leave room for optional work. */
export function createSpareQuotaCheck(platform: Platforms): (repository: string) => boolean {
  return (repository) => platform.of(repository).client?.hasSpareQuota?.(repository) ?? true;
}
