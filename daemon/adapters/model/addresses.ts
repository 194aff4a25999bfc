import type { Config } from '../../node/config/config.ts';

/** Default base URLs of the providers. */
const DEFAULT_BASE_URLS = { openai: 'https://api.openai.com/v1', anthropic: 'https://api.anthropic.com/v1' } as const;

/** Bedrock and Azure document these URLs without the version, because Anthropic's SDK adds it. */
const UNVERSIONED_URL = /^https:\/\/[^/]+\.(amazonaws\.com|api\.aws|azure\.com)\/anthropic$/;

/** Appends a path to a provider's base URL, which may have a query such as Azure's `api-version`. */
export function buildProviderUrl(
  { provider, baseUrl = DEFAULT_BASE_URLS[provider] }: Pick<Config['model'], 'provider' | 'baseUrl'>,
  path: string,
): URL {
  const url = new URL(baseUrl);
  const base = url.pathname.replace(/\/+$/, '');
  url.pathname = `${base}${UNVERSIONED_URL.test(url.origin + base) ? '/v1' : ''}${path}`;
  return url;
}
