import { isDeepStrictEqual } from 'node:util';
import type { ModelCall } from '../../roles/ports/model-provider.ts';
import type { Config } from '../config/config.ts';
import { isOwnServer } from '../config/sections/model-defaults.ts';
import { withCallsInWords, withoutTools } from './calls-in-words.ts';
import type { JsonObject } from './json.ts';
import type { OptionalPart, ProtocolName } from './protocol.ts';
import { PROTOCOLS, protocolOf, statedProtocolOf } from './protocols.ts';
import type { ServerError } from './server-errors.ts';
import { overflowIn, refusedParts } from './server-habits.ts';

/** How a call is put to a server. */
export interface RequestPlan {
  readonly protocol: ProtocolName;
  readonly body: JsonObject;
  /** Parts that were refused during this call, the latest last. */
  readonly refused: readonly Refused[];
}

interface Refused {
  readonly part: OptionalPart;
  /** The requests to which the refusal applies. */
  readonly scope: string;
}

/** A refusal of these says nothing about the next transcript. */
const OF_TRANSCRIPT: ReadonlySet<OptionalPart> = new Set(['reasoning', 'calls']);
/** Some models accept these, and accept tools, but refuse both together. */
const BESIDE_TOOLS: ReadonlySet<OptionalPart> = new Set(['form', 'effort', 'no effort', 'stream', 'chat']);

/** Builds the requests for one provider, leaving out what each of its models has refused. */
export class RequestPlans {
  readonly #provider: Pick<Config['model'], 'provider' | 'baseUrl' | 'protocol'>;
  readonly #refused: Refused[] = [];

  constructor(provider: Pick<Config['model'], 'provider' | 'baseUrl' | 'protocol'>) {
    this.#provider = provider;
  }

  first(call: ModelCall): RequestPlan {
    return this.#plan(call, []);
  }

  /** Returns a request without the part that an error is about; undefined if no other request would help. */
  next(call: ModelCall, failed: RequestPlan, error: ServerError): RequestPlan | undefined {
    if (overflowIn(error) !== undefined) return undefined;
    const parts = refusedParts(error, failed.protocol);
    // A protocol that is configured is given up last.
    if (this.#provider.protocol === 'chat') parts.sort((a, b) => Number(a === 'chat') - Number(b === 'chat'));
    // What other calls have learnt meanwhile may be enough.
    const known = this.#plan(call, failed.refused);
    if (parts.length > 0 && !isSame(known, failed)) return known;
    for (const part of parts) {
      const refused = { part, scope: scopeOf(part, call, failed.protocol) };
      const plan = this.#plan(call, [...failed.refused, refused]);
      if (!isSame(plan, failed)) return plan;
    }
    return undefined;
  }

  /** Remembers what a request that succeeded left out. An error alone may have named a part by chance. */
  remember({ refused }: RequestPlan): void {
    this.#refused.push(...refused.filter(({ part }) => !OF_TRANSCRIPT.has(part)));
  }

  #plan(call: ModelCall, refused: readonly Refused[]): RequestPlan {
    const refusedIn = (protocol: ProtocolName) => {
      const all = [...this.#refused, ...refused].filter(({ part, scope }) => scope === scopeOf(part, call, protocol));
      return new Set(all.map(({ part }) => part));
    };
    const protocol = this.#protocolWithout(refusedIn('chat'));
    const without = refusedIn(protocol);
    // Anthropic's endpoint for chat completions accepts a form but ignores it: docs.anthropic.com, OpenAI SDK
    // compatibility.
    if (this.#provider.provider === 'anthropic' && protocol === 'chat') without.add('form');
    const quoted = without.has('calls') ? withCallsInWords(call) : call;
    const terms = { without, isOwnServer: isOwnServer(this.#provider) };
    return {
      protocol,
      body: PROTOCOLS[protocol].body(without.has('tools') ? withoutTools(quoted) : quoted, terms),
      refused,
    };
  }

  #protocolWithout(refused: ReadonlySet<OptionalPart>): ProtocolName {
    if (refused.has('protocol')) return statedProtocolOf(this.#provider) ?? 'chat';
    return refused.has('chat') ? 'responses' : protocolOf(this.#provider);
  }
}

function scopeOf(part: OptionalPart, { model, tools = [] }: ModelCall, protocol: ProtocolName): string {
  const where = part === 'chat' || part === 'protocol' ? 'any' : protocol;
  return `${model} ${where}${BESIDE_TOOLS.has(part) && tools.length > 0 ? ' beside tools' : ''}`;
}

function isSame(a: RequestPlan, b: RequestPlan): boolean {
  return a.protocol === b.protocol && isDeepStrictEqual(a.body, b.body);
}
