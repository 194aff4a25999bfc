import { inspect } from 'node:util';
import * as z from 'zod';
import { NO_SECRET, SECRET_TAKES, TAKES } from '../../protocols/settings/takes.ts';
import type { ParseText } from './section.ts';
import { asPath } from './values.ts';

/** Where a secret is stored. The configuration itself never contains it. */
export const SecretRefSchema = z
  .strictObject(
    {
      file: z.string().min(1).exactOptional().describe('Path of a file that contains only the secret.'),
      env: z.string().min(1).exactOptional().describe('Name of a variable with the secret.'),
    },
    { error: NO_SECRET },
  )
  .refine(({ file, env }) => (file === undefined) !== (env === undefined), 'needs either file or env')
  .register(TAKES, { takes: SECRET_TAKES });
export type SecretRef = z.infer<typeof SecretRefSchema>;

const MASK = '***';

/** What a service has said about one value of a secret. */
export interface KeyState {
  /** Why the service refuses the key; undefined if it accepts it, or has not been asked. */
  refusal?: string | undefined;
  /** Wall-clock milliseconds, if the service names an end. */
  expiresAt?: number | undefined;
}

/**
 * A value that does not print. Only `reveal()` returns it, so a search for that name finds every use. The value of a
 * file may change while the node runs: call `reveal()` at each use, and keep no copy.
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

  /** A new value gets a new state. Take it before a request, so that a late answer does not judge the new value. */
  get state(): KeyState {
    return this.#state;
  }

  /**
   * Takes over a changed value. If the source is unusable, the old value stays.
   * @param learn called with a new value before `reveal()` returns it
   * @returns whether the value is new
   * @throws MeshError `secret-unreadable`, `secret-exposed`
   */
  async renew(learn: (value: string) => void): Promise<boolean> {
    const value = await this.#reread();
    if (value === this.#value) return false;
    learn(value);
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
export function secretIn(name: string): ParseText {
  return () => ({ env: name });
}

/** Parser for a variable that contains the path of the secret's file. */
export const secretFile: ParseText = (text, around) => ({ file: asPath(text, around) });
