/**
 * Returns `/` as a URL relative to a request's. Links that start with it also work below a prefix that a reverse proxy
 * strips.
 */
export function relativeRoot(url: string): string {
  const [path = ''] = url.split('?', 1);
  return '../'.repeat(Math.max(0, path.split('/').length - 2)) || './';
}
