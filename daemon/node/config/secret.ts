import { inspect } from 'node:util';
import * as z from 'zod';
import { isOff } from '#protocols/settings/off.ts';
import { INLINE_SECRET_MESSAGE, SECRET_TYPE_HINT, TYPE_HINTS } from '#protocols/settings/type-hints.ts';
import type { ParseText } from './section.ts';
import { asPath } from './values.ts';

/** Where a secret is stored. The configuration itself never contains it. */
export const SecretRefSchema = z
  .strictObject(
    {
      file: z.string().min(1).optional().describe('Path of a file that contains only the secret.'),
      env: z.string().min(1).optional().describe('Name of a variable with the secret.'),
    },
    { error: ({ input }) => describeInvalidRef(input) },
  )
  .refine(({ file, env }) => (file === undefined) !== (env === undefined), 'must have either file or env')
  .register(TYPE_HINTS, { takes: SECRET_TYPE_HINT });
export type SecretRef = z.infer<typeof SecretRefSchema>;

function describeInvalidRef(input: unknown): string {
  if (input === undefined) return `is missing: use ${SECRET_TYPE_HINT}`;
  return isOff(input) ? 'is not a switch: to use no secret, delete the key' : INLINE_SECRET_MESSAGE;
}

const MASK = '***';

/** What a service has reported about one value of a secret. */
export interface KeyState {
  /** Why the service rejects the key. Undefined if the key is accepted or has not been used. */
  refusal?: string;
  /** Wall-clock milliseconds, if the service reports an expiry. */
  expiresAt?: number;
  /** Repositories whose check runs the key is not allowed to read. `retryAt` is in monotonic milliseconds. */
  checkRefusals?: Map<string, { readonly error: Error; readonly retryAt: number }>;
}

/**
 * A value that is masked when printed. Only `reveal()` returns it, so a search for that name finds every use. The value
 * of a file may change while the node runs: call `reveal()` at each use, and keep no copy.
 */
export class Secret {
  #value: string;
  #state: KeyState = {};
  readonly #reread: () => Promise<string>;
  /** Its source: a path, or `$NAME`. */
  readonly origin: string;

  /** @param reread reads the source again. Default: the value never changes */
  constructor(value: string, origin: string, reread = async () => value) {
    this.#value = value;
    this.#reread = reread;
    this.origin = origin;
  }

  reveal(): string {
    return this.#value;
  }

  /**
   * A new value gets a new state. Capture it before a request, so that a late response is not attributed to the new
   * value.
   */
  get state(): KeyState {
    return this.#state;
  }

  /**
   * Reloads the value. If the source is unusable, the old value stays.
   * @param onNewValue called with a new value before `reveal()` returns it
   * @returns whether the value is new
   * @throws MeshError `secret-unreadable`, `secret-exposed`
   */
  async renew(onNewValue: (value: string) => void): Promise<boolean> {
    const value = await this.#reread();
    if (value === this.#value) return false;
    onNewValue(value);
    this.#value = value;
    this.#state = {};
    return true;
  }

  toString(): string {
    return MASK;
  }

  toJSON(): string {
    return MASK;
  }

  [inspect.custom](): string {
    return MASK;
  }
}

/** Parser for a variable that contains the secret itself. */
export function secretFromEnv(name: string): ParseText {
  return () => ({ env: name });
}

/** Parser for a variable that contains the path of the secret's file. */
export const secretFile: ParseText = (text, context) => ({ file: asPath(text, context) });
