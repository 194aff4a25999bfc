import { randomUUID } from 'node:crypto';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { isObject, parseJson } from '#lib/json.ts';
import packageJson from '#package.json' with { type: 'json' };
import { BUG_VERDICTS } from '#protocols/api/backtest.ts';
import type { ReviewFinding, ReviewUsage } from '#protocols/api/review.ts';
import { computeDigest } from '#protocols/ids.ts';

const UsageSchema = z.custom<ReviewUsage>(isObject);

export const KeptReviewSchema = z.object({
  findings: z.array(z.custom<ReviewFinding>(isObject)).readonly(),
  notes: z.array(z.string()).readonly(),
  checkFailure: z.string().optional(),
  contextLimits: z.array(z.string()).readonly().optional(),
  usage: UsageSchema,
});
export type KeptReview = z.infer<typeof KeptReviewSchema>;

export const KeptJudgementSchema = z.object({
  verdict: z.enum(BUG_VERDICTS),
  reason: z.string(),
  isDiffTruncated: z.boolean().optional(),
  finding: z.string().optional(),
  usage: UsageSchema,
});

/** Keeps paid results for later runs, each in a file that is named after everything that it depends on. */
export class ResultStore<T> {
  readonly #dir: string | undefined;
  readonly #schema: z.ZodType<T>;
  readonly #settings: string;
  readonly #prefix: string;

  /**
   * @param dir undefined: nothing is kept
   * @param settings what all results depend on
   * @param prefix of the files' names
   */
  constructor(dir: string | undefined, schema: z.ZodType<T>, settings: unknown, prefix = '') {
    this.#prefix = prefix;
    this.#dir = dir;
    this.#schema = schema;
    this.#settings = JSON.stringify([packageJson.version, settings]);
  }

  /** A damaged file counts as missing. */
  get(input: unknown): T | undefined {
    const file = this.#toFile(input);
    if (file === undefined) return undefined;
    try {
      return this.#schema.safeParse(parseJson(readFileSync(file, 'utf8'))).data;
    } catch {
      return undefined;
    }
  }

  /** Returns whether the result was kept. A full disk must not discard the report of a paid run. */
  set(input: unknown, result: T): boolean {
    const file = this.#toFile(input);
    if (file === undefined) return false;
    const partial = `${file}.${randomUUID()}`;
    try {
      writeFileSync(partial, JSON.stringify(result), { mode: 0o600 });
      renameSync(partial, file);
      return true;
    } catch {
      return false;
    }
  }

  #toFile(input: unknown): string | undefined {
    return (
      this.#dir && join(this.#dir, `${this.#prefix}${computeDigest([this.#settings, JSON.stringify(input)], 32)}.json`)
    );
  }
}
