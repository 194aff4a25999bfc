import { hasCode, messageOf } from '../../../../protocols/errors.ts';
import type { Syntax } from '../../../ports/syntax.ts';
import { maskSecrets, masksIn, plainSecrets, type Redact } from '../../../text/secrets/redact.ts';
import { applyEdit } from './apply-edits.ts';
import type { Change, FileEdit } from './form.ts';
import { whyProtected } from './protected-paths.ts';

/** Why a change is refused, in words that help the model fix it. */
export interface Problem {
  readonly path: string;
  readonly what: string;
}

export interface Reworked {
  /** Every file that differs from the base after all changes: its text, or null if it was removed. */
  readonly files: ReadonlyMap<string, string | null>;
  readonly problems: readonly Problem[];
}

export interface ReworkParts {
  /** Returns the text of a file at the base; undefined if there is none. @throws MeshError `path-outside` */
  base(path: string): Promise<string | undefined>;
  readonly syntax: Syntax;
  /** Default: masks secrets by their format. */
  readonly redact?: Redact | undefined;
}

/**
 * Applies changes to the base in order. The result depends only on the changes and the base, never on the contents of a
 * folder, so a process that takes over the task produces the same files.
 */
export async function rework(changes: readonly Change[], parts: ReworkParts): Promise<Reworked> {
  const work = new Work(parts);
  for (const change of changes) {
    for (const edit of [...change.files, ...change.tests]) await work.edit(edit);
    for (const path of change.remove) await work.remove(path);
  }
  await work.checkSyntax();
  await work.checkSecrets();
  return { files: work.files, problems: work.problems };
}

class Work {
  readonly files = new Map<string, string | null>();
  readonly problems: Problem[] = [];
  readonly #parts: ReworkParts;

  constructor(parts: ReworkParts) {
    this.#parts = parts;
  }

  async edit(edit: FileEdit): Promise<void> {
    await this.#change(edit.path, (current) => applyEdit(current, edit));
  }

  async remove(path: string): Promise<void> {
    await this.#change(path, () => null);
  }

  /** Checks changed files; skips those that were already broken at the base. */
  async checkSyntax(): Promise<void> {
    for (const [path, text] of this.files) {
      if (text === null) continue;
      const found = (await this.#parts.syntax.problems(path, text)) ?? [];
      const before = await this.#parts.base(path);
      const wasBroken = before !== undefined && ((await this.#parts.syntax.problems(path, before)) ?? []).length > 0;
      if (wasBroken) continue;
      for (const { line, column, what } of found)
        this.problems.push({ path, what: `line ${line}, column ${column}: ${what}` });
    }
  }

  /** Checks new lines. The agent sees marks instead of secrets; written back, the marks would replace the secrets. */
  async checkSecrets(): Promise<void> {
    const { base, redact = maskSecrets } = this.#parts;
    for (const [path, text] of this.files) {
      const before = new Set((await base(path))?.split('\n'));
      const added = (text ?? '').split('\n').filter((line) => !before.has(line));
      const found = (what: string) => this.problems.push({ path, what });
      for (const mask of masksIn(added.join('\n')))
        found(`${mask} stands for a secret that you cannot see: leave it unchanged, and edit only other lines`);
      for (const kind of plainSecrets(added.join('\n'), redact))
        found(`it holds ${kind}, which belongs in no repository`);
    }
  }

  async #change(path: string, make: (current: string | undefined) => string | null): Promise<void> {
    const why = whyProtected(path);
    if (why !== undefined) {
      this.problems.push({ path, what: `no agent may change this file: ${why}` });
      return;
    }
    try {
      const known = this.files.get(path);
      const current = known === undefined ? await this.#parts.base(path) : (known ?? undefined);
      this.files.set(path, make(current));
    } catch (error) {
      if (!hasCode(error, 'edit-refused') && !hasCode(error, 'path-outside')) throw error;
      this.problems.push({ path, what: messageOf(error) });
    }
  }
}
