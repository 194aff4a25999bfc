import { errorMessage, MeshError } from '#protocols/errors.ts';
import { buildProviderUrl } from './addresses.ts';
import { isWorkspaceProblem, WORKSPACE_FIX } from './errors/workspace.ts';
import { MAX_LISTED_MODELS, ModelListSchema } from './model-list.ts';
import { buildProviderHeaders } from './provider-headers.ts';
import type { WireProvider } from './provider-wire.ts';

const REQUEST_TIMEOUT_MS = 15_000;

/**
 * Lists a provider's models, which is free. Success does not validate the key, because some servers list their models
 * without authentication.
 * @returns the model names, or undefined if the server has no list
 * @throws MeshError `model-unavailable`
 */
export async function fetchModelIds(provider: WireProvider, model: string): Promise<readonly string[] | undefined> {
  const url = buildProviderUrl(provider, '/models');
  const isAnthropic = provider.provider === 'anthropic';
  if (isAnthropic) url.searchParams.set('limit', String(MAX_LISTED_MODELS));
  const headers = buildProviderHeaders(provider, isAnthropic);
  const key = provider.apiKey?.state ?? {};
  const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
  const response = await fetch(url, { headers, signal, redirect: 'error' }).catch((error: unknown) => {
    const reason = error instanceof Error && error.cause !== undefined ? error.cause : error;
    const problem = `connection failed: ${errorMessage(reason)}`;
    throw new MeshError('model-unavailable', { model, problem }, { cause: error });
  });
  if (response.status === 401 || response.status === 403) {
    // A restricted key of OpenAI may call models without being allowed to list them.
    if (/missing scopes/i.test(await response.text().catch(() => ''))) return undefined;
    if (response.status === 401) key.refusal = 'HTTP 401';
    const problem = `${provider.name} rejected the API key (HTTP ${response.status})`;
    throw new MeshError('model-unavailable', { model, problem }, { fix: 'Set a valid key in model.apiKey.' });
  }
  if (!response.ok && isWorkspaceProblem(response.status, await response.text().catch(() => ''))) {
    const problem = `${provider.name} requires a valid workspace for this API key`;
    throw new MeshError('model-unavailable', { model, problem }, { fix: WORKSPACE_FIX });
  }
  const { data } = ModelListSchema.safeParse(response.ok ? await response.json().catch(() => undefined) : undefined);
  return data?.data.map(({ id }) => id);
}
