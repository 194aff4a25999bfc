import * as z from 'zod';
import {
  INVALID_REPOSITORY_MESSAGE,
  isEventRepository,
  isOwnerAndName,
  readRepositoryPattern,
} from '../repositories/repository-pattern.ts';
import { TOKEN_COUNT_HINT, TYPE_HINTS } from './type-hints.ts';
import { parseDuration } from './units.ts';

// Building blocks that the configuration of a node shares with definitions.

/** `30s`, `1h30m` → milliseconds. */
export function duration(fallback: string) {
  return z
    .string({ error: 'must be a duration with a unit, like 30s, 5m or 24h' })
    .transform((text, ctx) => parseDuration(text) ?? addIssue(ctx, 'is not a duration like 500ms, 30s, 5m, 24h or 7d'))
    .register(TYPE_HINTS, { takes: 'time' })
    .prefault(fallback);
}

/** Lets people write a number of tokens as `128k`, `1M` or `128,000`. */
export function tokenCount(schema: z.ZodInt): z.ZodInt {
  return schema.register(TYPE_HINTS, { takes: TOKEN_COUNT_HINT });
}

/**
 * A name that becomes part of slots, topics and file names (W6).
 * @param noun for the error message
 */
export function slug(noun: string) {
  return z
    .string()
    .regex(
      /^[a-z0-9][a-z0-9.-]{0,62}$/,
      `is not a valid ${noun} name: use at most 63 lowercase letters, digits, hyphens and dots`,
    );
}

/**
 * Keeps the original spelling, which people look for in `config view` and `routes`; `matchesRepository` interprets it.
 */
function repositorySchema(isValid: (pattern: string) => boolean) {
  return z
    .string()
    .refine((text) => isValid(text) || isValid(readRepositoryPattern(text)), {
      error: ({ input }) => describeInvalidRepository(String(input), isValid),
    })
    .transform((text) => (text === '*' ? '**' : text));
}

function describeInvalidRepository(text: string, isValid: (pattern: string) => boolean): string {
  const withoutPort = text.replace(/^([\w.-]+):\d+(?=\/[^/]+\/)/, '$1');
  return isValid(withoutPort) ? `must not have a port: write ${withoutPort}` : INVALID_REPOSITORY_MESSAGE;
}

/** `owner/name` with `*` and `**`; rejects names that no repository can have. */
export const repositoryPattern = repositorySchema(isOwnerAndName);
export const eventRepositoryPattern = repositorySchema(isEventRepository);
/** The same, or an exclusion with `!`. */
export const repositorySelector = repositorySchema((pattern) => isEventRepository(pattern.replace(/^!/, '')));

function addIssue(ctx: z.RefinementCtx, message: string): never {
  ctx.addIssue({ code: 'custom', message });
  return z.NEVER;
}
