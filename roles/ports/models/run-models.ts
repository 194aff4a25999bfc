/** Protocols in which agents talk to models, and the path of each under a provider's base URL. */
export const WIRE_PATHS = {
  /** https://platform.claude.com/docs/en/api/messages */
  messages: '/messages',
  /** Free of charge: https://platform.claude.com/docs/en/api/messages-count-tokens */
  count: '/messages/count_tokens',
  /** https://platform.openai.com/docs/api-reference/chat */
  chat: '/chat/completions',
  /** https://platform.openai.com/docs/api-reference/responses */
  responses: '/responses',
} as const;
export type WirePath = keyof typeof WIRE_PATHS;

/** A request as an agent made it. */
export interface WireRequest {
  readonly protocol: WirePath;
  readonly body: Readonly<Record<string, unknown>>;
  /** Length of the original body. */
  readonly bytes: number;
  /** Replaces the agent's own answer limit, which is higher or missing. */
  readonly answerTokens?: number;
  /** Headers that belong to the protocol, without credentials. */
  readonly headers: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
}

/** A request on its way to a provider. */
export interface ProviderRequest extends WireRequest {
  /** Idle timeout. */
  readonly timeoutMs: number;
}

/** A provider's streaming response. */
export interface WireReply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /** Throws if the connection breaks, the idle timeout passes or the response exceeds the byte limit. */
  readonly body: AsyncIterable<Uint8Array>;
}

/** Sends requests to the configured providers, with their keys. */
export interface ModelWire {
  /** True if the provider is expected to speak the protocol. Custom servers may speak any. */
  speaks(provider: string, protocol: WirePath): boolean;
  /** @throws MeshError `model-unavailable` if no answer begins, `model-unknown` if the provider has no such path */
  send(provider: string, request: ProviderRequest): Promise<WireReply>;
}

/** Access to models for the agent of a run, with the run's token and within the budgets (T7). */
export interface RunModels {
  /** Must be called before the body of a request is read. @throws MeshError `run-token-refused` */
  admit(token: string): Promise<void>;
  /** @throws MeshError `run-token-refused`, `model-unknown`, `budget-exceeded`, `budget-too-small`, `model-unavailable` */
  ask(token: string, request: WireRequest): Promise<WireReply>;
}
