import { CONFIGURATION_ERRORS } from './errors/configuration.ts';
import { CREDENTIAL_ERRORS } from './errors/credentials.ts';
import { DISCORD_ERRORS } from './errors/discord.ts';
import { ENDPOINT_ERRORS } from './errors/endpoint.ts';
import type { ErrorCategory, ErrorEntry, ForgeErrorEntry } from './errors/entry.ts';
import { GITEA_ERRORS } from './errors/gitea.ts';
import { GITHUB_ERRORS } from './errors/github.ts';
import { INGEST_ERRORS } from './errors/ingest.ts';
import { KUBERNETES_ERRORS } from './errors/kubernetes.ts';
import { MODEL_ERRORS } from './errors/model.ts';
import { ORG_ERRORS } from './errors/orgs.ts';
import { REPOSITORY_ERRORS } from './errors/repositories.ts';
import { REQUEST_ERRORS } from './errors/requests.ts';
import { SLACK_ERRORS } from './errors/slack.ts';
import { STORE_ERRORS } from './errors/store.ts';
import { WIRE_ERRORS } from './errors/wire.ts';
import { WORK_ERRORS } from './errors/work.ts';

/**
 * Every error of the product. The code is for programs, the message for people, the cause for the stack trace.
 * Callers compare codes, never messages. `docs/errors.md` is generated from this table.
 */

export const ERRORS = {
  ...CONFIGURATION_ERRORS,
  ...REQUEST_ERRORS,
  ...STORE_ERRORS,
  ...WIRE_ERRORS,
  ...CREDENTIAL_ERRORS,
  ...INGEST_ERRORS,
  ...WORK_ERRORS,
  ...ORG_ERRORS,
  ...MODEL_ERRORS,
  ...ENDPOINT_ERRORS,
  ...REPOSITORY_ERRORS,
  ...KUBERNETES_ERRORS,
  ...GITHUB_ERRORS,
  ...GITEA_ERRORS,
  ...DISCORD_ERRORS,
  ...SLACK_ERRORS,
} as const satisfies Record<string, ErrorEntry>;

export type ErrorCode = keyof typeof ERRORS;

/** The names of the `{placeholders}` in a text. */
type FactNames<T extends string> = T extends `${string}{${infer Name}}${infer Rest}` ? Name | FactNames<Rest> : never;

/** The facts that a code requires: each name in its text or fix. */
export type Facts<C extends ErrorCode> = {
  readonly [K in FactNames<(typeof ERRORS)[C]['text']> | FactNames<(typeof ERRORS)[C]['fix']>]: string | number;
};

export interface MeshErrorOptions {
  readonly cause?: unknown;
  /** Wall-clock milliseconds at which the failed service accepts requests again, if it reported that. */
  readonly retryAt?: number;
  /** Overrides the table's fix with a more specific one. */
  readonly fix?: string;
}

export class MeshError<C extends ErrorCode = ErrorCode> extends Error {
  readonly code: C;
  readonly facts: Readonly<Record<string, string | number>>;
  readonly retryAt: number | undefined;
  readonly #fix: string | undefined;

  constructor(code: C, facts: Facts<C>, options: MeshErrorOptions = {}) {
    super(interpolate(ERRORS[code].text, facts), 'cause' in options ? { cause: options.cause } : undefined);
    this.name = 'MeshError';
    this.code = code;
    this.facts = facts;
    this.retryAt = options.retryAt;
    this.#fix = options.fix;
  }

  /** What the reader can do. */
  get fix(): string {
    return this.#fix ?? interpolate(ERRORS[this.code].fix, this.facts);
  }

  get retryable(): boolean {
    return ERRORS[this.code].retryable;
  }

  get http(): number {
    return ERRORS[this.code].http;
  }
}

/**
 * Returns any thrown value as a `MeshError`. Other errors are wrapped as `internal`, with the original as the cause.
 */
export function asMeshError(error: unknown): MeshError {
  if (error instanceof MeshError) return error;
  return new MeshError('internal', { problem: errorMessage(error) }, { cause: error });
}

/** Restores an error that arrived as plain data, from another thread or a record. */
export function restoreError(code: ErrorCode, facts: Readonly<Record<string, string | number>>): MeshError {
  return new MeshError(code, facts as Facts<ErrorCode>);
}

export function hasCode<C extends ErrorCode>(error: unknown, code: C): error is MeshError<C> {
  return error instanceof MeshError && error.code === code;
}

/** Returns which forge reported an error, and its category; undefined for all other errors. */
export function forgeErrorOf(error: unknown): Pick<ForgeErrorEntry, 'forge' | 'category'> | undefined {
  if (!(error instanceof MeshError)) return undefined;
  const { code }: MeshError = error;
  const entry = ERRORS[code];
  return 'category' in entry ? entry : undefined;
}

export function hasCategory(error: unknown, category: ErrorCategory): boolean {
  return forgeErrorOf(error)?.category === category;
}

export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

function interpolate(text: string, facts: Readonly<Record<string, string | number>>): string {
  return text.replace(/\{(\w+)\}/g, (placeholder, name: string) => String(facts[name] ?? placeholder));
}
