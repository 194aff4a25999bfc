/** Longer URLs are unlikely to be links to pages. */
const MAX_URL_CHARS = 500;

/** Returns a URL that is safe to show as a link: http or https, without user name and password. */
export function toSafeUrl(url: string | undefined): string | undefined {
  if (url === undefined || url.length > MAX_URL_CHARS || !URL.canParse(url)) return undefined;
  const { protocol, username, password, href } = new URL(url);
  const isWeb = protocol === 'https:' || protocol === 'http:';
  return isWeb && username === '' && password === '' && !/[<>\s]/.test(href) ? href : undefined;
}
