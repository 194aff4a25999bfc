import { estimateTokens } from '../../../agents/runtime/loop/budget.ts';
import { MeshError } from '../../../protocols/errors.ts';
import type { EventId } from '../../../protocols/ids.ts';
import type { Model, TurnReply, TurnRequest } from '../../../roles/ports/models/model.ts';
import { ANSWER, replyWith, type Said } from '../../fakes/scripted-model.ts';
import type { Chance } from '../whole/chance.ts';
import type { SimClock } from '../whole/clock.ts';
import { FIRST, SECOND } from './asking-world.ts';

const THINKS_MS = { from: 200, to: 3_000 } as const;
/** Percentage of requests that find the model unavailable. */
const DOWN = 2;
/** Percentage of turns that ask, by the number of the turn. */
const ASKS = [65, 20];
const QUESTION = /Question \d+ of turn \d+/;

/** Returns the turn in which a question was asked. */
export function parseTurn(question: string): number {
  return Number(question.split(' ').at(-1));
}

/**
 * Asks whom it likes, also back, itself and generals that do not exist. It never repeats a question, and uses every
 * token that a request may use.
 */
export class CuriousModel implements Model {
  /** Tokens by event and turn. A turn that is repeated after a crash counts once. */
  readonly spent = new Map<EventId, Map<number, number>>();
  /** Events that were given the answer to another question than theirs. */
  readonly misled = new Set<EventId>();
  readonly #clock: SimClock;
  readonly #chance: Chance;
  #questions = 0;

  constructor(clock: SimClock, chance: Chance) {
    this.#clock = clock;
    this.#chance = chance;
  }

  async turn<T>(request: TurnRequest<T>): Promise<TurnReply<T>> {
    const { messages, spender } = request;
    await new Promise<void>((resolve) => this.#clock.after(this.#chance.whole(THINKS_MS.from, THINKS_MS.to), resolve));
    if (this.#chance.percent(DOWN))
      throw new MeshError('model-unavailable', { model: 'curious', problem: 'it is down' });
    const turn = messages.filter(({ role }) => role === 'assistant').length;
    const promptTokens = estimateTokens(messages);
    if (spender !== undefined) {
      this.spent.getOrInsertComputed(spender.eventId, () => new Map()).set(turn, promptTokens);
      if (hasForeignAnswer(request)) this.misled.add(spender.eventId);
    }
    return {
      ...replyWith(request, this.#decide(request, turn)),
      usage: { promptTokens, completionTokens: 0, costUsd: 0 },
    };
  }

  #decide({ messages, tools = [], toolChoice }: TurnRequest<unknown>, turn: number): Said {
    const chance = this.#chance;
    if (tools.length === 0 || toolChoice === 'none' || !chance.percent(ASKS[turn] ?? 0)) {
      const question = QUESTION.exec(messages.find(({ role }) => role === 'user')?.text ?? '');
      return { ...ANSWER, summary: `Re: ${question?.[0] ?? 'an alert'}.` };
    }
    const calls = Array.from({ length: chance.whole(1, 2) }, () => {
      const question = `Question ${++this.#questions} of turn ${turn}`;
      const whom = chance.pick<object>([{}, { general: FIRST }, { general: SECOND }, { specialisation: 'second' }]);
      const cluster = chance.pick(['us', 'eu', 'us', 'eu', '*', 'moon', null]);
      return { id: question, name: 'ask_general', arguments: JSON.stringify({ question, ...whom, cluster }) };
    });
    return { text: '', calls };
  }
}

function hasForeignAnswer({ messages }: TurnRequest<unknown>): boolean {
  return messages.some(
    (message) =>
      message.role === 'tool' && [...message.text.matchAll(/Re: ([^.]*)\./g)].some(([, to]) => to !== message.callId),
  );
}
