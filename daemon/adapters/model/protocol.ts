import type { JsonObject } from '#lib/json.ts';
import type { Completion, ModelCall } from '#roles/ports/models/model-provider.ts';
import type { Config } from '../../node/config/config.ts';
import type { PolicyRefusal } from './errors/policy-refusals.ts';

export type ProtocolName = NonNullable<Config['model']['protocol']>;

/** Parts of a request that some servers or models refuse. Each can be omitted or expressed differently. */
export type OptionalPart =
  /** Chat completions; the fallback is the Responses protocol. */
  | 'chat'
  /** A protocol that was guessed, not configured; the fallback is chat completions. */
  | 'protocol'
  | 'stream'
  /** The request to report the usage at the end of a stream. */
  | 'usage'
  | 'tools'
  /** One tool of an MCP server, which the error names. */
  | 'tool'
  /** All tools of MCP servers, if the error names none. */
  | 'mcp tools'
  | 'temperature'
  /** The response format. Without it, the schema goes into the prompt. */
  | 'form'
  /** The newer or older name of the token limit. */
  | 'limit'
  | 'effort'
  /** The request not to reason at all. */
  | 'no effort'
  | 'choice'
  | 'cache'
  /** A cache mark inside a tool result. The fallback is a mark on the result's message. */
  | 'result cache'
  /** The request to return the reasoning in encrypted form, so that it can be sent back. */
  | 'encrypted'
  /** Earlier reasoning, which is valid only in the transcript in which it was created. */
  | 'reasoning'
  /** Earlier calls and their results, which are then quoted in the prompt. */
  | 'calls';

/** A protocol for calling models: builds the requests and reads the responses. */
export interface Protocol {
  /** Path below the provider's base URL. */
  readonly path: string;
  body(call: ModelCall, terms: RequestTerms): JsonObject;
  assembler(): Assembler;
  /** Reads the complete response of a server, whatever it contains. */
  read<T>(response: unknown, call?: ModelCall<T>): ServerCompletion<T>;
}

export interface ServerCompletion<T> extends Completion<T> {
  /** If present, `reading` is at most the start of an answer, and must not be used. */
  readonly refusal?: PolicyRefusal;
}

/** Assembles the events of one stream into a response. */
export interface Assembler {
  add(event: JsonObject): void;
  /** Handles the `[DONE]` that ends a stream. @param maxTokens the limit of the answer */
  done?(maxTokens: number): void;
  /** What has arrived so far, as the server would have sent it without streaming. */
  readonly response: unknown;
  /** `answered`: the answer is complete, but its usage may follow. `ended`: nothing follows. */
  readonly state: 'open' | 'answered' | 'ended';
}

export interface RequestTerms {
  /** Parts that this model has refused. */
  readonly without: ReadonlySet<OptionalPart>;
  /** Whether this is the provider's own server, not a compatible one. */
  readonly isOwnServer: boolean;
}
