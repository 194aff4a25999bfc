import type * as z from 'zod';
import { hasCode, type MeshError } from '#protocols/errors.ts';
import type { EventId, SlotId } from '#protocols/ids.ts';
import type { ModelClass } from '#protocols/records/agent-records.ts';
import type { AssumedContext } from '#protocols/work/context-window.ts';
import type { Usage } from '#protocols/work/result.ts';

/** A tool call requested by the model. */
export interface ToolCall {
  /** Identifies the call to the model: its result is returned under this id. */
  readonly id: string;
  readonly name: string;
  /** As the model wrote them, usually JSON. Untrusted until validated against the tool's schema (T7). */
  readonly arguments: string;
}

export type Message =
  | { readonly role: 'system'; readonly text: string; readonly isStable?: true }
  | {
      readonly role: 'user';
      readonly text: string;
      /** Tasks about other events are the same up to the end of this message, so a provider should always cache them. */
      readonly isStable?: true;
      /** Other conversations or later turns are the same up to the end of this message, so caching it may pay off. */
      readonly isShared?: true;
      /** Asks to correct an unusable answer. */
      readonly isRepair?: true;
    }
  | {
      readonly role: 'assistant';
      readonly text: string;
      readonly calls?: readonly ToolCall[];
      readonly reasoning?: Reasoning;
    }
  /** The result of a call. `isError` and `fields` are for workflows, and are not sent to providers. */
  | {
      readonly role: 'tool';
      readonly callId: string;
      readonly text: string;
      readonly isError?: boolean;
      readonly fields?: unknown;
    };

/**
 * What a model thought before it called tools, in a form that only that model can read. Sending it back improves the
 * next answer.
 */
interface Reasoning {
  /** `PROVIDER/MODEL`: no other model accepts it. */
  readonly by: string;
  /** As the provider sent them, in order. */
  readonly items: readonly unknown[];
}

export interface ToolSpec {
  readonly name: string;
  readonly description: string;
  /** JSON schema of its arguments, which form an object. */
  readonly parameters: Readonly<Record<string, unknown>>;
}

/** Structured output format of a final answer. */
export interface OutputFormat<T> {
  /** Letters, digits, `_` and `-`. */
  readonly name: string;
  /**
   * Must not contain transformations, because it is sent as JSON schema. A number `confidence` (0–1) in it says how
   * sure the model is.
   */
  readonly schema: z.ZodType<T>;
  /** The format of the first answer, if a conversation may start with another one. */
  readonly follows?: OutputFormat<unknown>;
}

/** The account that pays for a call. */
export interface Spender {
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly general: string;
  /** `owner/name`; empty for events without a repository. */
  readonly repository: string;
  /** Its calls get only a part of the organisation's budget, and of a rate limit. */
  readonly isBackground?: boolean;
  /** The account without write access that caused the call, and whose allowance pays for it. */
  readonly outsider?: string;
}

/** Token limit of the task that a turn belongs to. */
interface SessionTokens {
  readonly limit: number;
  /** Tokens used before this turn. */
  readonly used: number;
}

export interface TurnRequest<T = unknown> {
  /** The whole conversation so far, because models are stateless. */
  readonly messages: readonly Message[];
  /** Tools that the model may call. Default: none. */
  readonly tools?: readonly ToolSpec[];
  /** `none`: the model must answer now. `required`: it must call a tool. Default `auto`: it decides. */
  readonly toolChoice?: 'auto' | 'none' | 'required';
  /** Absent: the answer is plain text. */
  readonly form?: OutputFormat<T>;
  readonly modelClass: ModelClass;
  /** `PROVIDER/MODEL`: asks only this model, whatever the class. Absent: the models of the class. */
  readonly model?: string;
  /** True if the answer may be long, such as code: it gets more tokens and a longer idle timeout. */
  readonly isLong?: boolean;
  /** Absent: the cost is measured, but neither recorded nor limited by a budget. */
  readonly spender?: Spender;
  /** No call of the turn may exceed this limit. Absent: no limit. */
  readonly session?: SessionTokens;
  /** Aborts the call, even while it streams. */
  readonly signal: AbortSignal;
}

export interface TurnReply<T = unknown> {
  /** The model's text; often empty if it calls tools. */
  readonly text: string;
  /** Requested tool calls, in order; empty once the model has answered. */
  readonly calls: readonly ToolCall[];
  /** Present next to calls, for models that reason. */
  readonly reasoning?: Reasoning;
  /** The validated answer in the requested format; absent if none was requested or tools are called. */
  readonly value?: T;
  /** The answer's `confidence`, if its format has one. */
  readonly confidence?: number;
  readonly model: string;
  readonly provider: string;
  /** Usage of this turn, including repairs; zero if the answer was cached (`isCached`). */
  readonly usage: Usage;
  readonly isCached: boolean;
  /** The first try was unusable. The next one may have been forced to answer, without tools. */
  readonly isRepaired?: boolean;
}

export type ModelQuery = Pick<TurnRequest, 'modelClass' | 'model' | 'signal'>;

/** A language model that is called one turn at a time. A call has no side effect except its cost. */
export interface Model {
  /**
   * Returns one answer, or the tool calls that the model requests.
   * @throws MeshError `model-unavailable` if waiting (`retryAt`) or another attempt (`isTooSlow`) may help,
   * `model-refused` if neither does, `model-nonsense` or `model-cut` after further tries, or `budget-exceeded`,
   * `budget-too-small`, `allowance-spent` and `session-over-budget` before a call that would exceed a limit
   */
  turn<T>(request: TurnRequest<T>): Promise<TurnReply<T>>;
  /**
   * Reads the context windows that `promptTokens` needs from the servers, unless they are known. Await it before sizing
   * a prompt. Does not throw, and returns when the signal aborts.
   */
  prepare?(query: ModelQuery): Promise<void>;
  /**
   * Returns the maximum tokens of a prompt of the class, tools and output format included, at three bytes a token.
   * Holds for every model that may answer it, and shrinks after `isContextOverflow`. Absent or infinite: no known
   * limit.
   * @param model as in a request
   */
  promptTokens?(modelClass: ModelClass, model?: string): number;
  /** Returns the model behind `promptTokens` if its context window is neither configured nor known, but assumed. */
  assumedContext?(modelClass: ModelClass, model?: string): AssumedContext | undefined;
  /** Configured models whose context window neither a catalog nor their server states. */
  readonly assumedContexts?: readonly AssumedContext[];
  /** Returns the longest `model.timeout` among the models of the class, in milliseconds. */
  timeoutMs?(modelClass: ModelClass): number | undefined;
  /** Why the last turn failed; absent while the model works, and after a few minutes. */
  readonly problem?: MeshError;
  /** Configured models that have shut down or will do so soon. */
  readonly retiring?: readonly RetiringModel[];
}

export interface RetiringModel {
  /** `PROVIDER/MODEL` */
  readonly name: string;
  /** First day without the model, `YYYY-MM-DD`. */
  readonly date: string;
  readonly successor?: string;
}

/**
 * True if no model of a class can be used, or none answers in the requested format. Callers with offline rules then
 * fall back to them (W9).
 */
export function isModelFailure(error: unknown): error is MeshError {
  return MODEL_FAILURES.some((code) => hasCode(error, code));
}

/** True if a server refused the prompt as too long. `promptTokens` has shrunk, and a shorter prompt may succeed. */
export function isContextOverflow(error: unknown): error is MeshError<'model-refused'> {
  return hasCode(error, 'model-refused') && error.facts.reason === 'context';
}

const MODEL_FAILURES = [
  'model-unavailable',
  'model-refused',
  'model-nonsense',
  'model-cut',
  'budget-exceeded',
  'budget-too-small',
  'allowance-spent',
  'session-over-budget',
] as const;
