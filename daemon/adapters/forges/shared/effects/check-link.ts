import type { CheckBody } from '#protocols/effects/effect-bodies.ts';
import type { ForgeAddresses } from '#roles/ports/forge/platform.ts';

export type CheckAddresses = Pick<ForgeAddresses, 'repositoryUrl' | 'pullRequestUrl'>;

/** Returns the page that "Details" of a check opens; undefined if the body names none. */
export function buildCheckLink(
  repository: string,
  { url, pull, anchor }: Pick<CheckBody, 'url' | 'pull' | 'anchor'>,
  addresses: CheckAddresses,
): string | undefined {
  if (url !== undefined || pull === undefined) return url;
  const page = addresses.pullRequestUrl({ repository, number: pull });
  return anchor === undefined ? page : `${page}#${anchor}`;
}
