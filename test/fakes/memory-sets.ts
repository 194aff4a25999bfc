import assert from 'node:assert/strict';
import type { Definitions } from '../../protocols/definitions/definitions.ts';
import { parseDefinitions } from '../../protocols/definitions/parse-definitions.ts';
import type { AppliedDefinitions, AppliedSet } from '../../roles/ports/applied-definitions.ts';

type Files = Readonly<Record<string, string>>;

const listFiles = (files: Files) => Object.entries(files).map(([name, text]) => ({ name, text }));

export function parseValid(files: Files): Definitions {
  const { definitions, problems } = parseDefinitions(listFiles(files));
  assert.deepEqual(problems, []);
  return definitions;
}

/** Applied sets without logs. alice applies each. */
export class MemorySets implements AppliedDefinitions {
  readonly #sets: AppliedSet[] = [];
  readonly #listeners = new Set<() => void>();

  apply(files: Files, at = 0): AppliedSet {
    const version = this.#sets.length + 1;
    const stamp = { id: `set-${version}`, version, by: 'alice', at };
    const set = { stamp, files: listFiles(files), definitions: parseValid(files) };
    this.#sets.push(set);
    for (const listener of this.#listeners) listener();
    return set;
  }

  current = () => this.#sets.at(-1);
  find = (id: string) => this.#sets.find(({ stamp }) => stamp.id === id);
  isAwaited = () => false;

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
