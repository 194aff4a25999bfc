import { MeshError } from '../../protocols/errors.ts';
import type { Answer } from '../../protocols/work/result.ts';
import type { Model, ToolCall, TurnReply, TurnRequest } from '../../roles/ports/models/model.ts';

export const ANSWER: Answer = {
  summary: 'It was read.',
  findings: [{ severity: 'low', title: 'A small thing', detail: 'Here.', where: 'src/page.ts' }],
  recommendations: ['Go on.'],
  confidence: 0.8,
};

/** What the model returns: an answer in the requested form, text, or tool calls. */
export type Said =
  Answer | { readonly value: unknown } | { readonly text: string; readonly calls?: readonly ToolCall[] };

/**
 * How the model reacts to a request: it answers, fails, or hangs until the call is aborted; `hang deaf` ignores even
 * that.
 */
export type Turn = Said | MeshError | 'hang' | 'hang deaf';

/** Model that follows a script turn by turn and repeats the last turn. */
export class ScriptedModel implements Model {
  readonly requests: TurnRequest<unknown>[] = [];
  readonly #turns: Turn[];
  #gate: Promise<void> = Promise.resolve();

  constructor(...turns: Turn[]) {
    this.#turns = turns;
  }

  /** Delays all answers until this resolves. */
  after(gate: Promise<void>): this {
    this.#gate = gate;
    return this;
  }

  turn<T>(request: TurnRequest<T>): Promise<TurnReply<T>> {
    this.requests.push(request);
    const turn = (this.#turns.length > 1 ? this.#turns.shift() : this.#turns[0]) ?? ANSWER;
    if (turn instanceof Error) return Promise.reject(turn);
    if (typeof turn === 'object') return this.#gate.then(() => replyWith(request, turn));
    return new Promise((_, reject) => {
      const ended = () =>
        reject(new MeshError('model-unavailable', { model: 'scripted', problem: 'the call was aborted' }));
      if (turn === 'hang') request.signal.addEventListener('abort', ended, { once: true });
    });
  }
}

/** Returns the reply with these contents; throws `model-nonsense` if they do not match the requested form. */
export function replyWith<T>({ form }: TurnRequest<T>, said: Said, model = 'scripted'): TurnReply<T> {
  const usage = { promptTokens: 10, completionTokens: 5, costUsd: 0 };
  const common = { model, provider: model, usage, isCached: false };
  if ('text' in said) return { calls: [], ...said, ...common };
  const given: unknown = 'value' in said ? said.value : said;
  const text = JSON.stringify(given);
  if (form === undefined) return { text, calls: [], ...common };
  const parsed = form.schema.safeParse(given);
  if (!parsed.success) throw new MeshError('model-nonsense', { model, problem: parsed.error.message });
  const confidence = (given as { readonly confidence?: number }).confidence;
  return { text, calls: [], value: parsed.data, ...(confidence !== undefined && { confidence }), ...common };
}
