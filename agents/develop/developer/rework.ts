import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import { ALLOW_IN_TESTS_FIX } from '#protocols/repositories/repository-settings.ts';
import type { Syntax } from '#roles/ports/code/syntax.ts';
import { maskKeys } from '#roles/text/secrets/mask-keys.ts';
import { detectBlockedSecrets, findMasks, type Redact } from '#roles/text/secrets/redact.ts';
import type { SealedFile } from '../../context/gate/gate-workspace.ts';
import { checkSyntax, type Doubt, describeSyntaxProblem } from '../../repository/code/syntax-errors.ts';
import { applyEdit } from './apply-edits.ts';
import type { Change, FileEdit } from './form.ts';
import { findProtectionReason } from './protected-paths.ts';

/** Why a change is rejected, in words that help the model fix it. */
export interface ChangeProblem {
  readonly path: string;
  readonly what: string;
  /** The sandbox hides the file. */
  readonly isHidden?: true;
}

export interface AppliedChanges {
  /** Every file that differs from the base after all changes: its text, or null if it was removed. */
  readonly files: ReadonlyMap<string, string | null>;
  readonly problems: readonly ChangeProblem[];
  /** These do not reject the changes. */
  readonly doubts: readonly Doubt[];
}

export interface ApplyChangesParts {
  /** Returns the text of a file at the base; undefined if there is none. @throws MeshError `path-outside` */
  base(path: string): Promise<string | undefined>;
  describeBase?(path: string): Pick<SealedFile, 'isHidden' | 'mayMask'> | undefined;
  /** As in `Workspace`. */
  findWriteObstacle?(path: string): Promise<string | undefined>;
  readonly syntax: Syntax;
  readonly redact: Redact;
  /** As in the developer's state. */
  readonly ruleFiles?: readonly string[];
}

/**
 * Applies changes to the base in order. The result depends only on the changes and the base, never on the contents of a
 * directory, so a process that takes over the task produces the same files.
 */
export async function applyChanges(changes: readonly Change[], parts: ApplyChangesParts): Promise<AppliedChanges> {
  const overlay = new FileOverlay(parts);
  for (const change of changes) {
    for (const edit of [...change.files, ...change.tests]) await overlay.edit(edit);
    for (const path of change.remove) await overlay.remove(path);
  }
  await overlay.dropUnchanged();
  const doubts = await overlay.checkSyntax();
  await overlay.checkSecrets();
  return { files: overlay.files, problems: overlay.problems, doubts };
}

class FileOverlay {
  readonly files = new Map<string, string | null>();
  readonly problems: ChangeProblem[] = [];
  readonly #parts: ApplyChangesParts;

  constructor(parts: ApplyChangesParts) {
    this.#parts = parts;
  }

  async edit(edit: FileEdit): Promise<void> {
    await this.#change(edit.path, async (current) => {
      const { path } = edit;
      const obstacle = await this.#parts.findWriteObstacle?.(path);
      const refuse = (problem: string) => new MeshError('edit-refused', { path, problem });
      if (obstacle !== undefined) throw refuse(`it ${obstacle}, so a person must change it`);
      const text = applyEdit(current, edit);
      if (edit.madeBy === undefined && (await this.#losesKey(path, current, text)))
        throw refuse('its masked values are keys that you cannot see: leave these lines, and edit only others');
      return text;
    });
  }

  async remove(path: string): Promise<void> {
    await this.#change(path, async () => null);
  }

  /** Forgets files whose changes were reverted. */
  async dropUnchanged(): Promise<void> {
    for (const [path, text] of this.files) {
      if ((text ?? undefined) === (await this.#parts.base(path))) this.files.delete(path);
    }
  }

  /** Reports the certain errors of changed files, and returns the doubts. */
  async checkSyntax(): Promise<Doubt[]> {
    const found: (readonly Doubt[])[] = [];
    for (const [path, text] of this.files) {
      if (text === null) continue;
      const { errors, doubts } = await checkSyntax({ path, text }, () => this.#parts.base(path), this.#parts.syntax);
      for (const error of errors) this.problems.push({ path, what: describeSyntaxProblem(error) });
      found.push(doubts);
    }
    return found.flat();
  }

  /** Checks new lines. The agent sees masks instead of secrets; written back, the masks would replace the secrets. */
  async checkSecrets(): Promise<void> {
    const { base, redact } = this.#parts;
    for (const [path, text] of this.files) {
      const before = new Set((await base(path))?.split('\n'));
      const added = (text ?? '').split('\n').filter((line) => !before.has(line));
      const report = (what: string) => this.problems.push({ path, what });
      for (const mask of findMasks(added.join('\n')))
        report(`${mask} masks a secret that you cannot see: leave it unchanged, and edit only other lines`);
      for (const kind of detectBlockedSecrets(added.join('\n'), redact))
        report(`the file contains ${kind}, which must not be committed`);
    }
  }

  /** Whether a line that is masked in the base would be replaced, removed or no longer masked. */
  async #losesKey(path: string, current: string | undefined, text: string): Promise<boolean> {
    if (!this.#parts.describeBase?.(path)?.mayMask) return false;
    const base = (await this.#parts.base(path)) ?? '';
    const keys = listMaskedLines(path, base).intersection(listMaskedLines(path, current ?? base));
    return !keys.isSubsetOf(listMaskedLines(path, text));
  }

  async #change(path: string, transform: (current: string | undefined) => Promise<string | null>): Promise<void> {
    const why = findProtectionReason(path, this.#parts.ruleFiles);
    if (why !== undefined) {
      this.problems.push({ path, what: `agents may not change this file: ${why}` });
      return;
    }
    // Before the edit is tried, because its outcome would show what the file contains.
    if (this.#parts.describeBase?.(path)?.isHidden) {
      const what = `agents may not change this file: \`reviews.paths\` excludes it. ${ALLOW_IN_TESTS_FIX}`;
      this.problems.push({ path, what, isHidden: true });
      return;
    }
    try {
      const known = this.files.get(path);
      const current = known === undefined ? await this.#parts.base(path) : (known ?? undefined);
      this.files.set(path, await transform(current));
    } catch (error) {
      if (!hasCode(error, 'edit-refused') && !hasCode(error, 'path-outside')) throw error;
      this.problems.push({ path, what: errorMessage(error) });
    }
  }
}

function listMaskedLines(path: string, text: string): Set<string> {
  const masked = maskKeys(path, text).split('\n');
  return new Set(text.split('\n').flatMap((line, index) => (line === masked[index] ? [] : line.trim())));
}
