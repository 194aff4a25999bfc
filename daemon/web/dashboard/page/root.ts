/**
 * Base path of the node as the browser sees it, without a trailing slash: empty, or the prefix that a reverse proxy
 * strips. The built script is in `ui/assets/`.
 */
export const ROOT = new URL(import.meta.url).pathname.replace(/\/ui\/(assets\/)?[^/]*$/, '');
