import { plural } from '#lib/plural.ts';
import { runWithTimeout } from '#lib/timeout.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { SourceReply } from '#protocols/wire/source-frames.ts';
import { MAX_LISTED_REPOSITORIES } from '#roles/ports/forge/platform.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { matchesRepository } from '#roles/text/patterns/glob.ts';
import { servesRepository } from './listed.ts';
import { CODE_READ_TIMEOUT_MS } from './reader.ts';

export interface PatternParts {
  readonly self: NodeCard;
  readonly runtime: Runtime;
  /** May also return names that do not match. */
  listRepositories(pattern: string, signal: AbortSignal): Promise<readonly string[]>;
}

export const NAMES_TTL_MS = 10 * MINUTE_MS;

/** The repositories behind this node's own patterns. Cached, so that a storm of alerts lists them once. */
export class PatternMatches {
  readonly #parts: PatternParts;
  readonly #replies = new Map<string, { readonly reply: Promise<SourceReply>; readonly until: number }>();

  constructor(parts: PatternParts) {
    this.#parts = parts;
  }

  list(pattern: string): Promise<SourceReply> {
    const [known, now] = [this.#replies.get(pattern), this.#parts.runtime.monotonic()];
    if (known !== undefined && now < known.until) return known.reply;
    const reply = this.#load(pattern).catch((error: unknown) => {
      this.#replies.delete(pattern);
      this.#parts.runtime.log.warn(
        { pattern, problem: errorMessage(error) },
        'cannot list the repositories of alerts.repositories',
      );
      return { refusal: 'the forge did not list its repositories.' };
    });
    this.#replies.set(pattern, { reply, until: now + NAMES_TTL_MS });
    return reply;
  }

  /** Continues if the caller stops waiting, so that the next one gets the names from a slow forge. */
  async #load(pattern: string): Promise<SourceReply> {
    const { self, runtime, listRepositories } = this.#parts;
    const limits = { ms: CODE_READ_TIMEOUT_MS };
    const repositories = (await runWithTimeout((signal) => listRepositories(pattern, signal), limits, runtime))
      .map((name) => name.toLowerCase())
      .filter((name) => matchesRepository(pattern, name) && servesRepository(self, name))
      .slice(0, MAX_LISTED_REPOSITORIES);
    return { refusal: `this pattern matches ${plural(repositories.length, 'name')}.`, repositories };
  }
}
