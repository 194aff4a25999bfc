import type { Config } from '../config/config.ts';

/** Default addresses of the providers. */
const DEFAULT_BASE_URLS = { openai: 'https://api.openai.com/v1', anthropic: 'https://api.anthropic.com/v1' } as const;

/** Bedrock and Azure state these addresses without the version, because Anthropic's SDK adds it. */
const UNVERSIONED_URL = /^https:\/\/[^/]+\.(amazonaws\.com|api\.aws|azure\.com)\/anthropic$/;

/** Returns the URL of a path below a provider's address, which may have a query, such as Azure's `api-version`. */
export function buildProviderUrl(
  { provider, baseUrl = DEFAULT_BASE_URLS[provider] }: Pick<Config['model'], 'provider' | 'baseUrl'>,
  path: string,
): URL {
  const url = new URL(baseUrl);
  const base = url.pathname.replace(/\/+$/, '');
  url.pathname = `${base}${UNVERSIONED_URL.test(url.origin + base) ? '/v1' : ''}${path}`;
  return url;
}
