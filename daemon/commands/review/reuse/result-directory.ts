import { createHmac, randomUUID, timingSafeEqual } from 'node:crypto';
import { lstatSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import { errorMessage } from '#protocols/errors.ts';

export const MAX_RESULT_FILES = 50;
export const MAX_RESULT_BYTES = 2 ** 20;

/** Also matches the temporary file of a process that was killed. */
const RESULT_FILE = /(?:^|\/)review-[0-9a-f]{64}\.json(?:\.[0-9a-f-]{36})?$/;
const IGNORE_FILE = '.gitignore';
const SignedSchema = z.object({ signature: z.hex().length(64), result: z.unknown() });

export function isResultFile(path: string): boolean {
  return RESULT_FILE.test(path);
}

interface ResultDirectoryOptions {
  readonly dir: string;
  /** Sign the files, because a CI cache can be written by jobs that do not have these secrets. */
  readonly secrets: readonly string[];
  readonly onProblem: (line: string) => void;
}

/** Stores signed results, one file for each fingerprint. Never throws: a review works without them. */
export class ResultDirectory {
  readonly #options: ResultDirectoryOptions;

  constructor(options: ResultDirectoryOptions) {
    this.#options = options;
  }

  read<T>(fingerprint: string, schema: z.ZodType<T>): T | undefined {
    const file = this.#toFile(fingerprint);
    const ignore = (problem: string) => void this.#options.onProblem(`Ignoring the earlier result ${file}: ${problem}`);
    try {
      const stats = lstatSync(file, { throwIfNoEntry: false });
      if (stats === undefined) return undefined;
      if (!stats.isFile()) return ignore('it is not a regular file');
      if (stats.size > MAX_RESULT_BYTES) return ignore(`it is larger than ${MAX_RESULT_BYTES} bytes`);
      const signed = SignedSchema.safeParse(parseJson(readFileSync(file, 'utf8'))).data;
      if (signed === undefined) return ignore('it is damaged');
      if (!timingSafeEqual(Buffer.from(signed.signature, 'hex'), this.#sign(fingerprint, signed.result)))
        return ignore('it was modified, or signed with another API key');
      return schema.safeParse(signed.result).data ?? ignore('it is damaged');
    } catch (error) {
      return ignore(errorMessage(error));
    }
  }

  write(fingerprint: string, result: unknown): void {
    const { dir, onProblem } = this.#options;
    const report = (problem: string) => onProblem(`Cannot save the result in ${dir}: ${problem}`);
    const text = JSON.stringify({ signature: this.#sign(fingerprint, result).toString('hex'), result });
    if (Buffer.byteLength(text) > MAX_RESULT_BYTES) {
      report(`it is larger than ${MAX_RESULT_BYTES} bytes`);
      return;
    }
    const file = this.#toFile(fingerprint);
    const partial = `${file}.${randomUUID()}`;
    try {
      mkdirSync(dir, { recursive: true });
      this.#prepare();
      writeFileSync(partial, text, { flag: 'wx', mode: 0o600 });
      renameSync(partial, file);
    } catch (error) {
      report(errorMessage(error));
    }
  }

  /** Deletes the oldest results to stay within the limit, and hides a directory that holds nothing else from git. */
  #prepare(): void {
    const { dir } = this.#options;
    const entries = readdirSync(dir, { withFileTypes: true });
    const results = entries.filter((entry) => isResultFile(entry.name) && !entry.isDirectory());
    if (results.length === entries.length) writeFileSync(join(dir, IGNORE_FILE), `/${IGNORE_FILE}\n/review-*.json*\n`);
    const files = results
      .map(({ name }) => join(dir, name))
      .map((path) => ({ path, at: lstatSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }));
    for (const { path } of files.sort((a, b) => b.at - a.at).slice(MAX_RESULT_FILES - 1)) rmSync(path, { force: true });
  }

  /** Covers the fingerprint, so that the result of one change cannot be renamed to that of another. */
  #sign(fingerprint: string, result: unknown): Buffer {
    const key = JSON.stringify(['mindmesh review result', ...this.#options.secrets]);
    return createHmac('sha256', key)
      .update(`${fingerprint}\n${JSON.stringify(result)}`)
      .digest();
  }

  #toFile(fingerprint: string): string {
    return join(this.#options.dir, `review-${fingerprint}.json`);
  }
}
