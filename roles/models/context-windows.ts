import { HOUR_MS } from '#protocols/time.ts';
import type { AssumedContext } from '#protocols/work/context-window.ts';
import type { ContextOverflow } from '../ports/models/model-provider.ts';
import type { Runtime } from '../ports/runtime.ts';
import { type ModelChoice, modelIdOf } from './model-plan.ts';
import type { ReportedContexts } from './reported-contexts.ts';

/** Assumed for a model that is in no catalog if its server reports no window. A rejection corrects it. */
export const DEFAULT_CONTEXT_TOKENS = 32_768;
/** Enough for a short answer. */
export const MIN_ANSWER_TOKENS = 2_048;
/** Maximum fraction of the context window that is reserved for the answer. */
const ANSWER_SHARE = 0.25;
/** Prompts are only estimated, and servers add a template. */
const ESTIMATE_MARGIN = 1.1;
/** After a rejection that names no useful limit, requests shrink to this fraction of the rejected one. */
const SHRINK_FACTOR = 0.7;
/** A server may be restarted with a larger context window. */
const LEARNED_LIMIT_TTL_MS = HOUR_MS;

/** A request that a server refused as too long. */
export interface RefusedRequest extends ContextOverflow {
  /** Estimated. */
  readonly promptTokens: number;
  readonly maxTokens: number;
}

/** Infinite where nothing was learned. */
interface LearnedLimit {
  readonly context: number;
  readonly prompt: number;
  readonly answer: number;
  /** The server named `context`. */
  readonly isStated: boolean;
  /** The account's limit of tokens per minute, if a request exceeded it. */
  readonly tokensPerMinute?: number;
  /** Monotonic milliseconds. */
  readonly until: number;
}

/** Divides each model's context window between prompt and answer, and learns lower limits from rejections. */
export class ContextWindows {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  readonly #reported: Pick<ReportedContexts, 'get'>;
  readonly #learned = new Map<string, LearnedLimit>();

  constructor(runtime: Pick<Runtime, 'monotonic'>, reported: Pick<ReportedContexts, 'get'>) {
    this.#runtime = runtime;
    this.#reported = reported;
  }

  /** Returns the window of a model if that is only a guess, or a rate limit. */
  findAssumed(choice: ModelChoice): AssumedContext | undefined {
    const tokens = this.#learnedLimit(choice)?.tokensPerMinute;
    if (tokens !== undefined) return { model: modelIdOf(choice), tokens, isRateLimit: true };
    if (this.#statedContext(choice) !== undefined || this.#learnedLimit(choice)?.isStated === true) return undefined;
    return { model: modelIdOf(choice), tokens: this.#effectiveContext(choice) ?? DEFAULT_CONTEXT_TOKENS };
  }

  /** Returns the token limit of a prompt. */
  promptTokens(choice: ModelChoice): number {
    const context = this.#effectiveContext(choice) ?? DEFAULT_CONTEXT_TOKENS;
    const fitting = Math.floor((context - reservedAnswerTokens(choice, context)) / ESTIMATE_MARGIN);
    return Math.max(1, Math.min(fitting, this.#learnedLimit(choice)?.prompt ?? fitting));
  }

  /** Returns the answer limit that fits beside a prompt: many servers refuse a request whose limit does not. */
  answerTokens(choice: ModelChoice, promptTokens: number): number {
    const context = this.#effectiveContext(choice);
    const maxTokens = Math.min(choice.maxTokens, this.#learnedLimit(choice)?.answer ?? choice.maxTokens);
    if (context === undefined) return maxTokens;
    const free = context - withMargin(promptTokens);
    return Math.min(maxTokens, Math.max(free, reservedAnswerTokens(choice, context)));
  }

  /** Learns from a refusal. Returns true if the same prompt may fit with a lower answer limit. */
  refused(choice: ModelChoice, { promptTokens, maxTokens, contextTokens, isRateLimit }: RefusedRequest): boolean {
    // If the request should have fitted the named limit, its text has more tokens than estimated.
    const isExplained = contextTokens !== undefined && contextTokens < withMargin(promptTokens) + maxTokens;
    this.#learn(choice, {
      context: isExplained ? contextTokens : Math.floor((promptTokens + maxTokens) * SHRINK_FACTOR),
      isStated: isExplained,
      tokensPerMinute: isRateLimit && contextTokens,
    });
    if (promptTokens <= this.promptTokens(choice) && this.answerTokens(choice, promptTokens) < maxTokens) return true;
    const isTooLong = isExplained && promptTokens > this.promptTokens(choice);
    if (!isTooLong) this.#learn(choice, { prompt: Math.floor(promptTokens * SHRINK_FACTOR) });
    return false;
  }

  /** Learns that the server refuses an answer limit. Returns true if a lower one is worth a try. */
  answerRefused(choice: ModelChoice, maxTokens: number): boolean {
    // Servers' limits are mostly powers of two.
    const answer = 2 ** Math.floor(Math.log2(maxTokens - 1));
    if (answer < MIN_ANSWER_TOKENS) return false;
    this.#learn(choice, { answer });
    return true;
  }

  #learn(choice: ModelChoice, limits: Partial<Omit<LearnedLimit, 'until'>>): void {
    const before = this.#learnedLimit(choice);
    const lowest = (key: 'context' | 'prompt' | 'answer') =>
      Math.min(limits[key] ?? Number.POSITIVE_INFINITY, before?.[key] ?? Number.POSITIVE_INFINITY);
    this.#learned.set(modelIdOf(choice), {
      context: lowest('context'),
      prompt: lowest('prompt'),
      answer: lowest('answer'),
      isStated: limits.isStated === true || before?.isStated === true,
      tokensPerMinute: limits.tokensPerMinute ?? before?.tokensPerMinute,
      until: this.#runtime.monotonic() + LEARNED_LIMIT_TTL_MS,
    });
  }

  #statedContext(choice: ModelChoice): number | undefined {
    const reported = this.#reported.get(choice);
    return typeof reported === 'number' ? reported : choice.context;
  }

  #effectiveContext(choice: ModelChoice): number | undefined {
    const limits = [this.#statedContext(choice), this.#learnedLimit(choice)?.context];
    const context = Math.min(...limits.map((limit) => limit ?? Number.POSITIVE_INFINITY));
    return Number.isFinite(context) ? context : undefined;
  }

  #learnedLimit(choice: ModelChoice): LearnedLimit | undefined {
    const learned = this.#learned.get(modelIdOf(choice));
    return learned !== undefined && this.#runtime.monotonic() < learned.until ? learned : undefined;
  }
}

function withMargin(promptTokens: number): number {
  return Math.ceil(promptTokens * ESTIMATE_MARGIN);
}

function reservedAnswerTokens({ maxTokens, retryMaxTokens = maxTokens }: ModelChoice, context: number): number {
  return Math.max(1, Math.min(retryMaxTokens, Math.floor(context * ANSWER_SHARE)));
}
