import type { Config } from '../../node/config/config.ts';
import { buildProviderUrl } from './addresses.ts';

export type ProviderAccount = Pick<Config['model'], 'provider' | 'baseUrl' | 'apiKey' | 'workspace'>;

/** https://docs.anthropic.com/en/api/versioning */
const ANTHROPIC_VERSION = '2023-06-01';
/** https://platform.claude.com/docs/en/manage-claude/authentication */
export const WORKSPACE_HEADER = 'anthropic-workspace-id';
const ANTHROPIC_TOKEN_PREFIX = 'sk-ant-oat';
const JWT = /^eyJ[\w-]+\.[\w-]+\.[\w-]+$/;

/**
 * Returns the headers that every request to a provider needs.
 * @param isAnthropicApi whether the request uses the format of Anthropic's own API
 * @param forwarded headers of a coding agent, which may choose the version but not replace the node's settings
 */
export function buildProviderHeaders(
  account: ProviderAccount,
  isAnthropicApi: boolean,
  forwarded: Readonly<Record<string, string>> = {},
): Record<string, string> {
  const headers: Record<string, string> = { ...forwarded };
  if (isAnthropicApi) headers['anthropic-version'] ??= ANTHROPIC_VERSION;
  if (account.workspace !== undefined) headers[WORKSPACE_HEADER] = account.workspace;
  const key = account.apiKey?.reveal();
  if (key === undefined) return headers;
  // Not every gateway reads a static key from `authorization`.
  if (isAnthropicApi && !isAccessToken(key, account)) return { ...headers, 'x-api-key': key };
  return { ...headers, authorization: `Bearer ${key}` };
}

/** A token of Anthropic's workload identities, or of Microsoft Entra. Elsewhere, a JWT may be a static key. */
function isAccessToken(key: string, account: ProviderAccount): boolean {
  if (key.startsWith(ANTHROPIC_TOKEN_PREFIX)) return true;
  return JWT.test(key) && buildProviderUrl(account, '').hostname.endsWith('.azure.com');
}
