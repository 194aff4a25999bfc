import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Set by unless-green.ts to a folder that stands for all inputs but the test files themselves. */
export const GREEN_FILES_VARIABLE = 'TEST_GREEN_FILES';

/** Remembers which test files have passed, so that one failure does not repeat an hour of other tests. */
export class GreenFiles {
  readonly #marks = new Map<string, string>();

  /** @param files relative to the working directory. They are hashed now: one may be edited while it runs. */
  constructor(folder: string | undefined, files: readonly string[]) {
    if (folder === undefined) return;
    for (const file of files) {
      const hash = createHash('sha256').update(`${file}\0`).update(readFileSync(file)).digest('hex');
      this.#marks.set(file, join(folder, hash));
    }
  }

  has(file: string): boolean {
    const mark = this.#marks.get(file);
    return mark !== undefined && existsSync(mark);
  }

  add(file: string): void {
    const mark = this.#marks.get(file);
    if (mark !== undefined) writeFileSync(mark, `${file}\n`);
  }
}
