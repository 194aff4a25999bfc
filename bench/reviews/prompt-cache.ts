// The rules of OpenAI for GPT-5.6 and later: https://developers.openai.com/api/docs/guides/prompt-caching
import { createHash } from 'node:crypto';
import type { ModelRequest, PromptMessage } from './model-request.ts';

/** Usual for code with the tokenizers of hosted models. */
export const BYTES_PER_TOKEN = 3.6;

const MIN_CACHED_TOKENS = 1_024;
const MAX_WRITES = 4;
const LOOKUPS = { firstExplicit: 2, lastExplicit: 50, earlierMessages: 20 } as const;

export interface InputTokens {
  /** Includes the other two. */
  readonly promptTokens: number;
  readonly cachedTokens: number;
  readonly cacheWriteTokens: number;
}

export interface CacheLookup extends InputTokens {
  /** Makes the written entries available to later requests. */
  commit(): void;
}

/** A prompt from its start to the end of one part of a message. */
interface Prefix {
  readonly digest: string;
  readonly tokens: number;
  readonly isExplicit: boolean;
  /** Set if it ends a message at which the provider may set a breakpoint. */
  readonly ends?: PromptMessage['role'];
}

/** Has entries only at breakpoints, so text that two prompts share up to any other place is paid for twice. */
export class PromptCache {
  readonly #digests = new Set<string>();

  lookUp(request: ModelRequest): CacheLookup {
    const prefixes = listPrefixes(request);
    const explicit = prefixes.filter(({ isExplicit }) => isExplicit);
    const ends = request.isExplicitOnly ? [] : prefixes.filter((prefix) => prefix.ends !== undefined);
    const candidates = [
      ...explicit.slice(0, LOOKUPS.firstExplicit),
      ...explicit.slice(-LOOKUPS.lastExplicit),
      ...ends.slice(-1 - LOOKUPS.earlierMessages),
      ...ends.filter((prefix) => prefix.ends === 'system'),
    ];
    const breakpoints = [...explicit, ...ends.slice(-1)].slice(-MAX_WRITES);
    const written = breakpoints.filter(({ tokens }) => tokens >= MIN_CACHED_TOKENS);
    const cachedTokens = findLongest(candidates.filter(({ digest }) => this.#digests.has(digest)));
    return {
      promptTokens: findLongest(prefixes),
      cachedTokens,
      cacheWriteTokens: Math.max(0, findLongest(written) - cachedTokens),
      commit: () => {
        for (const { digest } of written) this.#digests.add(digest);
      },
    };
  }

  clear(): void {
    this.#digests.clear();
  }
}

export function countTokens(bytes: number): number {
  return Math.ceil(bytes / BYTES_PER_TOKEN);
}

function listPrefixes({ model, settings, preamble, messages }: ModelRequest): readonly Prefix[] {
  const hash = createHash('sha256').update(JSON.stringify([model, settings, preamble]));
  let bytes = Buffer.byteLength(preamble);
  return messages.flatMap(({ role, parts }, index) =>
    parts.map(({ text, isBreakpoint }, position) => {
      hash.update(JSON.stringify([index, role, text]));
      bytes += Buffer.byteLength(text);
      const isEnd = position === parts.length - 1 && isEligible(messages, index);
      const digest = hash.copy().digest('hex');
      return { digest, tokens: countTokens(bytes), isExplicit: isBreakpoint, ...(isEnd && { ends: role }) };
    }),
  );
}

/** A message of the user, the last of consecutive tool results, or the last of the system messages at the start. */
function isEligible(messages: readonly PromptMessage[], index: number): boolean {
  const role = messages[index]?.role;
  if (role === 'user') return true;
  if (role === messages[index + 1]?.role) return false;
  return role === 'tool' || messages.slice(0, index + 1).every((message) => message.role === 'system');
}

function findLongest(prefixes: readonly Prefix[]): number {
  return Math.max(0, ...prefixes.map(({ tokens }) => tokens));
}
