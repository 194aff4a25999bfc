import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { SignedCredentials } from './credentials.ts';
import { isRevocationsFile, readRevocations } from './org-files.ts';

export interface RevocationFilesParts {
  readonly runtime: Pick<Runtime, 'log'>;
  readonly credentials: Pick<SignedCredentials, 'learn'>;
}

/** Reads the revocation lists that people, or Kubernetes, put into directories. */
export class RevocationFiles {
  readonly #parts: RevocationFilesParts;
  readonly #accepted = new Set<string>();
  /** Retried on each read, because a key may become known, but logged only once. */
  readonly #refused = new Set<string>();
  readonly #files = new Set<string>();

  constructor(parts: RevocationFilesParts) {
    this.#parts = parts;
  }

  /**
   * Returns the files found so far; undefined while a list is rejected, because it must be read again even if
   * unchanged.
   */
  stableFiles(): readonly string[] | undefined {
    return this.#refused.isSubsetOf(this.#accepted) ? [...this.#files] : undefined;
  }

  /** @throws MeshError `file-unusable` */
  async read(folder: string): Promise<void> {
    const { runtime, credentials } = this.#parts;
    const names = await readdir(folder).catch(() => []);
    for (const name of names.filter(isRevocationsFile)) {
      const file = join(folder, name);
      this.#files.add(file);
      const signed = await readRevocations(file);
      if (signed === undefined || this.#accepted.has(signed.list)) continue;
      const problem = await credentials.learn(signed);
      if (problem === undefined) {
        this.#accepted.add(signed.list);
      } else if (!this.#refused.has(signed.list)) {
        this.#refused.add(signed.list);
        runtime.log.warn({ file, problem }, 'rejected a revocation list; the revocations in this file are not applied');
      }
    }
  }
}
