import type { ModelClass } from '#protocols/records/agent-records.ts';
import type { AssumedContext } from '#protocols/work/context-window.ts';
import type { Message, Model, ModelQuery, RetiringModel, TurnReply, TurnRequest } from '../ports/models/model.ts';
import { type Redact, redactJsonText } from '../text/secrets/redact.ts';

/** A model that never gets to see a secret. Passes on every member of `Model`, also the optional ones. */
export class MaskingModel implements Record<keyof Model, unknown>, Model {
  readonly #model: Model;
  readonly #redact: Redact;

  constructor(parts: { readonly model: Model; readonly redact: Redact }) {
    this.#model = parts.model;
    this.#redact = parts.redact;
  }

  get problem(): Model['problem'] {
    return this.#model.problem;
  }

  get retiring(): readonly RetiringModel[] | undefined {
    return this.#model.retiring;
  }

  get assumedContexts(): readonly AssumedContext[] | undefined {
    return this.#model.assumedContexts;
  }

  async prepare(query: ModelQuery): Promise<void> {
    await this.#model.prepare?.(query);
  }

  assumedContext(modelClass: ModelClass, model?: string): AssumedContext | undefined {
    return this.#model.assumedContext?.(modelClass, model);
  }

  promptTokens(modelClass: ModelClass, model?: string): number {
    return this.#model.promptTokens?.(modelClass, model) ?? Number.POSITIVE_INFINITY;
  }

  timeoutMs(modelClass: ModelClass): number | undefined {
    return this.#model.timeoutMs?.(modelClass);
  }

  turn<T>(request: TurnRequest<T>): Promise<TurnReply<T>> {
    return this.#model.turn({ ...request, messages: request.messages.map((message) => this.#mask(message)) });
  }

  #mask(message: Message): Message {
    const text = this.#redact(message.text);
    if (message.role !== 'assistant' || message.calls === undefined) return { ...message, text };
    const calls = message.calls.map((call) => ({ ...call, arguments: redactJsonText(call.arguments, this.#redact) }));
    return { ...message, text, calls };
  }
}
