import type { JsonObject } from '#lib/json.ts';
import type { Config } from '../../node/config/config.ts';

type Server = Pick<Config['model'], 'provider' | 'baseUrl'>;

/** Default base URLs of the providers. */
const DEFAULT_BASE_URLS = { openai: 'https://api.openai.com/v1', anthropic: 'https://api.anthropic.com/v1' } as const;

/** Bedrock and Azure document these URLs without the version, because Anthropic's SDK adds it. */
const UNVERSIONED_URL = /^https:\/\/[^/]+\.(amazonaws\.com|api\.aws|azure\.com)\/anthropic$/;

const AZURE_OPENAI_URL = /^https:\/\/[^/]+\.(openai|cognitiveservices|services\.ai)\.azure\.com(\/openai\b|\/?(\?|$))/;
/** Azure's older form of URL, which its gateways and other clouds also use. */
const DEPLOYMENT_PATH = /\/openai\/deployments\/([^/?]+)/;

export function isAzureOpenAi({ baseUrl = '' }: Server): boolean {
  return AZURE_OPENAI_URL.test(baseUrl);
}

/** Puts the deployment that the base URL names into a request, because the URL of `/responses` has none. */
export function withDeployment({ baseUrl = '' }: Server, body: JsonObject): JsonObject {
  const [, model] = DEPLOYMENT_PATH.exec(baseUrl) ?? [];
  return model === undefined ? body : { ...body, model };
}

/** Appends a path to a provider's base URL, which may have a query such as Azure's `api-version`. */
export function buildProviderUrl(server: Server, path: string): URL {
  const url = new URL(server.baseUrl ?? DEFAULT_BASE_URLS[server.provider]);
  const base = url.pathname.replace(/\/+$/, '');
  // Azure serves this protocol below no deployment, and its v1 API rejects a dated version.
  if (path === '/responses' && (isAzureOpenAi(server) || DEPLOYMENT_PATH.test(base))) {
    url.pathname = `${base.replace(/\/openai(\/(deployments|v1|responses)\b.*)?$/, '')}/openai/v1${path}`;
    url.searchParams.delete('api-version');
    return url;
  }
  url.pathname = `${base}${UNVERSIONED_URL.test(url.origin + base) ? '/v1' : ''}${path}`;
  return url;
}
