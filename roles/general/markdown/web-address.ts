/** Longer addresses are not those of pages. */
const MOST_CHARS = 500;

/** Returns an address that is safe to show as a link: http or https, without user name and password. */
export function webAddress(url: string | undefined): string | undefined {
  if (url === undefined || url.length > MOST_CHARS || !URL.canParse(url)) return undefined;
  const { protocol, username, password, href } = new URL(url);
  const isWeb = protocol === 'https:' || protocol === 'http:';
  return isWeb && username === '' && password === '' && !/[<>\s]/.test(href) ? href : undefined;
}
