import { TOKEN_RATE_FIX } from '#protocols/display/context-text.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { ToolCall, TurnRequest } from './model.ts';

const EFFORTS = ['low', 'medium', 'high'] as const;
export type Effort = (typeof EFFORTS)[number];

/** One request to one model of a provider. */
export interface ModelCall<T = unknown>
  extends Pick<TurnRequest<T>, 'messages' | 'tools' | 'toolChoice' | 'form' | 'signal'> {
  readonly model: string;
  /** Maximum tokens of the answer. */
  readonly maxTokens: number;
  readonly temperature?: number;
  /** How much the model reasons. Default: the provider's. */
  readonly effort?: Effort;
  /** Idle timeout. Only `signal` limits the total duration. Default: the provider's. */
  readonly timeoutMs?: number;
  /** The prompt is unlikely to be sent again, so writing it to the provider's cache would not pay off. */
  readonly isSingleUse?: boolean;
  /** An earlier answer in this turn was unusable. */
  readonly isRetry?: boolean;
}

/** A usable answer. */
export interface UsableReply<T> {
  readonly ok: true;
  readonly text: string;
  readonly calls: readonly ToolCall[];
  /** Reasoning items that must be sent back together with the results of these calls. */
  readonly reasoning?: readonly unknown[];
  /** Present if an output format was requested and no tool is called. */
  readonly value?: T;
}

/** An unusable answer: the problem in words that the model can act on, and its text if there was any. */
export interface UnusableReply {
  readonly ok: false;
  readonly problem: string;
  readonly text?: string;
  /** True if the answer was truncated at its token limit. */
  readonly isCut?: true;
}

export type ParsedReply<T> = UsableReply<T> | UnusableReply;

/** The provider's own usage figures for one request. */
export interface TokenCounts {
  readonly promptTokens: number;
  readonly completionTokens: number;
  /** Prompt tokens that the provider had in its cache. */
  readonly cachedTokens: number;
  /** Prompt tokens that the provider wrote to its cache, if that costs more. */
  readonly cacheWriteTokens?: number;
  /** The cost in billionths of a US dollar, if the provider reports one. */
  readonly billedNanoUsd?: number;
}

export interface Completion<T> {
  readonly reading: ParsedReply<T>;
  /** Name that the server reports. */
  readonly model?: string;
  /** Absent if the server reports none. */
  readonly tokens?: TokenCounts;
}

/** A model server. Keeps no conversation, tracks no cost and does not retry. */
export interface ModelProvider {
  /**
   * @throws MeshError `model-unavailable` if no answer came because of the server, the network, an idle timeout
   * (`isIdleTimeout`) or the signal; `model-refused` if none will come until somebody changes the key, the account or
   * the request (`getContextOverflow`, `isPolicyRefusal`). Either may have cost tokens (`getSpentTokens`).
   */
  complete<T>(call: ModelCall<T>): Promise<Completion<T>>;
  /**
   * Returns the shutdown date of each model, `YYYY-MM-DD`; nothing if the provider does not publish any or cannot be
   * reached.
   */
  shutdownDates?(): Promise<ReadonlyMap<string, string>>;
  /**
   * Asks the server for the context window with which it serves a model.
   * @param mayLoad the model is about to be asked, so the server may load it first
   * @throws if the server is unavailable
   */
  contextWindow?(model: string, mayLoad: boolean): Promise<ReportedContext>;
}

/** Tokens. `not-loaded`: the server decides when it loads the model. `unstated`: the server does not report it. */
export type ReportedContext = number | 'not-loaded' | 'unstated';

/** A call that failed. */
export interface CallFailure {
  readonly model: string;
  readonly problem: string;
  /** Reported or estimated usage, if the server had begun to work. */
  readonly tokens?: TokenCounts;
}

export interface ContextOverflow {
  /** Size of the context window; absent if the server does not name it. */
  readonly contextTokens?: number;
  /** `contextTokens` is the account's limit of tokens per minute, which no request can exceed. */
  readonly isRateLimit?: true;
}

const CONTEXT_FIX =
  "Set the model's context window (`context` in model.catalog), raise it on the server (Ollama: OLLAMA_CONTEXT_LENGTH), or use a larger model.";

/** The prompt exceeds the model's context window: the server rejected or truncated it. */
export function contextOverflowError(failure: CallFailure & ContextOverflow, cause?: unknown): MeshError {
  const { model, problem, tokens, contextTokens, isRateLimit } = failure;
  const limit = contextTokens && { contextTokens, ...(isRateLimit && { limit: 'rate' }) };
  const facts = { model, problem, reason: 'context', ...tokens, ...limit };
  return new MeshError('model-refused', facts, { cause, fix: isRateLimit ? TOKEN_RATE_FIX : CONTEXT_FIX });
}

export function getContextOverflow(error: unknown): ContextOverflow | undefined {
  if (!hasCode(error, 'model-refused') || error.facts.reason !== 'context') return undefined;
  const { contextTokens, limit } = error.facts;
  return typeof contextTokens === 'number' ? { contextTokens, ...(limit === 'rate' && { isRateLimit: true }) } : {};
}

/** A safety classifier or the model declined the content. It would do so again, but another model may answer. */
export function policyRefusalError({ model, problem, tokens }: CallFailure, cause?: unknown): MeshError {
  const fix =
    'Add a fallback model: in mindmesh.yaml, list a second PROVIDER/MODEL in model.classes.small and model.classes.large. Older models often have no such filter.';
  const facts = { model, problem, reason: 'policy', ...tokens };
  return new MeshError('model-refused', facts, { cause, fix });
}

export function isPolicyRefusal(error: unknown): boolean {
  return hasCode(error, 'model-refused') && error.facts.reason === 'policy';
}

/** The server accepted the request and then sent nothing for `timeoutMs`. It may well answer other requests. */
export function idleTimeoutError({ model, tokens }: Omit<CallFailure, 'problem'>, timeoutMs: number): MeshError {
  const facts = { model, problem: `the server sent no data for ${timeoutMs} ms`, reason: 'silence', ...tokens };
  const fix =
    'If the model needs more time, raise model.timeout (or the timeout of the provider in model.providers). Otherwise check the server.';
  return new MeshError('model-unavailable', facts, { fix });
}

export function isIdleTimeout(error: unknown): boolean {
  return hasCode(error, 'model-unavailable') && error.facts.reason === 'silence';
}

/** Returns the usage of a failed call: one that timed out, was interrupted, aborted or refused, or was truncated. */
export function getSpentTokens(error: unknown): TokenCounts | undefined {
  if (!(error instanceof MeshError) || error.facts.promptTokens === undefined) return undefined;
  const { promptTokens, completionTokens = 0, cachedTokens = 0, cacheWriteTokens, billedNanoUsd } = error.facts;
  return {
    promptTokens: Number(promptTokens),
    completionTokens: Number(completionTokens),
    cachedTokens: Number(cachedTokens),
    ...(cacheWriteTokens !== undefined && { cacheWriteTokens: Number(cacheWriteTokens) }),
    ...(billedNanoUsd !== undefined && { billedNanoUsd: Number(billedNanoUsd) }),
  };
}

export function keyRefusedError(
  facts: { readonly model: string; readonly problem: string },
  cause: unknown,
): MeshError {
  const keyFacts = { ...facts, reason: 'key' };
  return new MeshError('model-refused', keyFacts, { cause });
}

/** The provider requires a workspace for the key, or rejects the configured one. */
export function isWorkspaceRefused(error: unknown): boolean {
  return hasCode(error, 'model-refused') && error.facts.reason === 'workspace';
}

export function isKeyRefused(error: unknown): error is MeshError {
  return hasCode(error, 'model-refused') && error.facts.reason === 'key';
}
