import type { FileLink } from '#roles/ports/forge/platform.ts';

const REPOSITORY = /^[\w.-]+\/[\w.-]+(?=\/)/;
/** Decoding can produce segments that the parser of URLs has not resolved. */
const INVALID_PATH = /(?:^|\/)\.{0,2}(?:\/|$)|[\\\p{Cc}]/u;

/**
 * Parses `SITE/OWNER/NAME/VIEW/REF/PATH#ANCHOR`. Returns undefined for any other URL.
 * @param view matches `/VIEW/` at the start of a text
 */
export function parseFileUrl(text: string, siteUrl: string, view: RegExp): FileLink | undefined {
  const [url, site] = [URL.parse(text), new URL(`${siteUrl}/`)];
  if (url?.host !== site.host || !url.pathname.startsWith(site.pathname)) return undefined;
  const path = decode(url.pathname.slice(site.pathname.length));
  if (path === undefined || INVALID_PATH.test(path)) return undefined;
  const [repository = ''] = REPOSITORY.exec(path) ?? [];
  const rest = path.slice(repository.length);
  if (repository === '' || !view.test(rest)) return undefined;
  return { repository, refAndPath: rest.replace(view, ''), anchor: decode(url.hash.slice(1)) ?? '' };
}

function decode(text: string): string | undefined {
  try {
    return decodeURIComponent(text);
  } catch {
    return undefined;
  }
}
