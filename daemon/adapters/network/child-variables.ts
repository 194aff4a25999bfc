import { randomUUID } from 'node:crypto';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { getCaBundle } from './authorities.ts';
import { getProcessNetwork, PROXY_VARIABLES } from './settings.ts';

export const CA_BUNDLE_FILE = 'authorities.pem';

/** OpenSSL and Go, Node, git, curl, pip: each reads its own. */
const CA_VARIABLES = [
  'SSL_CERT_FILE',
  'NODE_EXTRA_CA_CERTS',
  'GIT_SSL_CAINFO',
  'GIT_PROXY_SSL_CAINFO',
  'CURL_CA_BUNDLE',
  'REQUESTS_CA_BUNDLE',
];

/**
 * Returns the variables that give another program these proxies, in upper and lower case: curl reads only `http_proxy`.
 */
export function buildProxyVariables(
  proxies: { readonly 'http:'?: URL; readonly 'https:'?: URL },
  noProxy: readonly string[],
): Record<string, string> {
  const configured = (['https:', 'http:'] as const).flatMap((protocol) => {
    const proxy = proxies[protocol];
    return proxy === undefined ? [] : [[PROXY_VARIABLES[protocol], formatProxyUrl(proxy)] as const];
  });
  if (configured.length === 0) return {};
  // curl knows `*` only as the whole list, and no `*` before a domain.
  const list = noProxy.includes('*') ? '*' : [...new Set(noProxy.map((each) => each.replace(/^\*\./, '.')))].join(',');
  const variables = [...configured, ['NO_PROXY', list] as const];
  return Object.fromEntries(variables.flatMap(([name, value]) => [name, name.toLowerCase()].map((n) => [n, value])));
}

/** Returns the variables that make other programs trust the authorities in a file. */
export function buildCaVariables(file: string): Record<string, string> {
  return Object.fromEntries(CA_VARIABLES.map((name) => [name, file]));
}

/** Writes this process's CA bundle to a directory, and returns the variables for it; none if no CA file is set. */
export async function writeCaBundle(dir: string): Promise<Record<string, string>> {
  const bundle = getCaBundle(getProcessNetwork());
  if (bundle === undefined) return {};
  const file = join(dir, CA_BUNDLE_FILE);
  // Another program may be reading it.
  const partial = `${file}.${randomUUID()}`;
  await mkdir(dir, { recursive: true, mode: 0o700 });
  await writeFile(partial, bundle);
  await rename(partial, file);
  return buildCaVariables(file);
}

/** Always with the port: without one, curl would take 1080. */
function formatProxyUrl(proxy: URL): string {
  const defaultPort = proxy.protocol === 'https:' ? 443 : 80;
  return `${proxy.href.slice(0, -1)}${proxy.port === '' ? `:${defaultPort}` : ''}`;
}
