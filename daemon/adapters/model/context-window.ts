import { asList, asObject, type JsonObject, parseJson } from '#lib/json.ts';
import type { ReportedContext } from '#roles/ports/models/model-provider.ts';
import type { Config } from '../../node/config/config.ts';
import { isOfficialEndpoint } from '../../node/config/sections/model-defaults.ts';
import { buildProviderUrl } from './addresses.ts';
import { MAX_LISTED_MODELS } from './model-list.ts';
import { resolveProtocol } from './protocols.ts';
import { buildProviderHeaders, type ProviderAccount } from './provider-headers.ts';
import { WatchedRequest } from './watched-request.ts';

type Server = ProviderAccount & Pick<Config['model'], 'protocol'>;

const REQUEST_TIMEOUT_MS = 5_000;
const LOAD_TIMEOUT_MS = 120_000;
/** Values outside these limits are placeholders, such as the 0 of a llama.cpp router. */
const MIN_TOKENS = 256;
const MAX_TOKENS = 100_000_000;

/** The names of the context window in an entry of `/models`. */
const LISTED_FIELDS = [
  // vLLM
  'max_model_len',
  // OpenRouter, Together
  'context_length',
  // Groq
  'context_window',
  // Mistral
  'max_context_length',
  // Anthropic, LiteLLM
  'max_input_tokens',
] as const;

/**
 * Asks a server for the context window with which it serves a model. A local server usually has far less than the model
 * was trained for, so that maximum is never used. Only the origin of the base URL is asked.
 * @throws if the server is unavailable
 */
export async function fetchContextWindow(server: Server, model: string, mayLoad: boolean): Promise<ReportedContext> {
  const query: ServerRequest['query'] =
    resolveProtocol(server) === 'messages' ? { limit: String(MAX_LISTED_MODELS) } : {};
  const list = await requestJson(server, { path: '/models', query });
  // Together sends a bare array.
  const entry = findEntry(asList(asObject(list).data ?? list).map(asObject), model);
  if (entry === undefined) return 'unstated';
  const id = String(entry.id);
  if (entry.owned_by === 'organization_owner') return askLmStudio(server, id);
  const listed = pickTokens(...LISTED_FIELDS.map((field) => entry[field]), asObject(entry.meta).n_ctx);
  if (listed !== 'unstated') return listed;
  if (entry.owned_by === 'llamacpp') return askLlamaCpp(server, entry, mayLoad);
  if (entry.owned_by === 'google') return askGemini(server, id);
  // LiteLLM lists all models as OpenAI's.
  if (entry.owned_by === 'openai' && !isOfficialEndpoint(server)) return askLiteLlm(server, id);
  // Ollama's names always have a tag.
  return id.includes(':') ? askOllama(server, id, mayLoad) : 'unstated';
}

function findEntry(entries: readonly JsonObject[], model: string): JsonObject | undefined {
  // Ollama adds the default tag, and Gemini a prefix.
  const ids: readonly unknown[] = [model, `${model}:latest`, `models/${model}`];
  const named = entries.find(({ id, aliases }) => ids.includes(id) || asList(aliases).includes(model));
  // With a single model, llama.cpp answers to every name.
  return named ?? entries.find((entry) => entries.length === 1 && entry.owned_by === 'llamacpp');
}

/** `n_ctx` is the window of one slot. A router lists the state of each model, and loads it for this request. */
async function askLlamaCpp(server: Server, { id, status }: JsonObject, mayLoad: boolean): Promise<ReportedContext> {
  const { value: state = 'loaded' } = asObject(status);
  if (state !== 'loaded' && !mayLoad) return 'not-loaded';
  const props = await requestJson(server, { path: '../props', query: { model: String(id) }, isLoading: mayLoad });
  return pickTokens(asObject(asObject(props).default_generation_settings).n_ctx);
}

/** Ollama chooses the window when it loads a model, which a request without a prompt does. */
async function askOllama(server: Server, model: string, mayLoad: boolean): Promise<ReportedContext> {
  const { models } = asObject(await requestJson(server, { path: '../api/ps' }));
  if (models === undefined) return 'unstated';
  const [loaded] = selectBy(models, 'name', model);
  if (loaded !== undefined) return pickTokens(loaded.context_length);
  if (!mayLoad) return 'not-loaded';
  await requestJson(server, { path: '../api/generate', body: { model, stream: false }, isLoading: true });
  const afterwards = await askOllama(server, model, false);
  // Cloud models are never loaded.
  return afterwards === 'not-loaded' ? 'unstated' : afterwards;
}

async function askLmStudio(server: Server, model: string): Promise<ReportedContext> {
  const [entry] = selectBy(asObject(await requestJson(server, { path: '../api/v0/models' })).data, 'id', model);
  return entry?.state === 'not-loaded' ? 'not-loaded' : pickTokens(entry?.loaded_context_length);
}

/** Older versions have the limits only here. Any deployment of a name may get the request. */
async function askLiteLlm(server: Server, model: string): Promise<ReportedContext> {
  const deployments = selectBy(asObject(await requestJson(server, { path: '/model/info' })).data, 'model_name', model);
  const limits = deployments.map((each) => asObject(each.model_info).max_input_tokens).filter(isTokenCount);
  return pickTokens(Math.min(...limits));
}

/** @param id `models/NAME` */
async function askGemini(server: Server, id: string): Promise<ReportedContext> {
  const headers = server.apiKey && { 'x-goog-api-key': server.apiKey.reveal() };
  return pickTokens(asObject(await requestJson(server, { path: `../${id}`, headers })).inputTokenLimit);
}

function selectBy(list: unknown, field: string, value: string): readonly JsonObject[] {
  return asList(list)
    .map(asObject)
    .filter((entry) => entry[field] === value);
}

function pickTokens(...values: readonly unknown[]): number | 'unstated' {
  return values.find(isTokenCount) ?? 'unstated';
}

function isTokenCount(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= MIN_TOKENS && value <= MAX_TOKENS;
}

interface ServerRequest {
  /** Below the base URL; with `../` beside its last segment, such as `/v1`. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  /** Default: the key, as the server's protocol expects it. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: JsonObject;
  /** The server may first load a model. */
  readonly isLoading?: boolean;
}

/** Returns undefined if the server has no such JSON resource. @throws if a later request may succeed */
async function requestJson(server: Server, request: ServerRequest): Promise<unknown> {
  const { path, query = {}, body, isLoading } = request;
  const headers = request.headers ?? buildProviderHeaders(server, resolveProtocol(server) === 'messages');
  const url = buildProviderUrl(server, path.startsWith('/') ? path : `/${path}`);
  for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
  const timeoutMs = isLoading === true ? LOAD_TIMEOUT_MS : REQUEST_TIMEOUT_MS;
  const watched = new WatchedRequest({ timeoutMs, signal: AbortSignal.timeout(timeoutMs) });
  const content = body && {
    method: 'POST',
    body: JSON.stringify(body),
    headers: { ...headers, 'content-type': 'application/json' },
  };
  const response = await watched.fetch(url, { headers, redirect: 'manual', ...content });
  if (response.ok) return parseJson(await response.text());
  await response.body?.cancel();
  if (response.status === 429 || response.status >= 500) throw new Error(`HTTP ${response.status}`);
  return undefined;
}
