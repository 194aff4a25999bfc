import { sumBy } from '#lib/sum.ts';
import { hasCode } from '#protocols/errors.ts';
import type { Workspace } from '#roles/ports/code/workspace.ts';
import { readRawFile, type SealedFile, unsealWorkspace } from '../../../context/gate/gate-workspace.ts';
import type { Doubt } from '../../../repository/code/syntax-errors.ts';
import type { Change, FileEdit } from '../form.ts';
import { isProtectedFile } from '../protected-paths.ts';
import { applyChanges } from '../rework.ts';
import { applyToWorkspaceBase, isUnwritable, type WorkbenchParts, writeFiles } from '../workbench.ts';
import { type Draft, toChanges } from './conversation.ts';

/** Every checkpoint holds the whole change. */
export const MAX_CHANGED_FILES = 300;
const MAX_DRAFT_CHARS = 6_000_000;
export const MAX_FILE_BYTES = 2 * 2 ** 20;
export const TOO_LARGE = `the file has more than ${MAX_FILE_BYTES} bytes`;

/**
 * The repository as the model's tools see it: the base, the earlier changes and the draft. It is rebuilt from the state
 * for every step, so that another node can continue without the workspace directory.
 */
export class WorkingCopy {
  /** Files whose edit or removal was rejected, and is left to a person. */
  readonly refused = new Set<string>();
  readonly #base: ReadonlyMap<string, SealedFile>;
  readonly #files: Map<string, string | null>;
  readonly #parts: WorkbenchParts;
  #draft: Draft;
  #doubts: readonly Doubt[] = [];
  #isCheckedOut = false;

  static async open(changes: readonly Change[], draft: Draft, parts: WorkbenchParts): Promise<WorkingCopy> {
    const { base, files } = await applyToWorkspaceBase([...changes, ...toChanges(draft, '')], parts);
    return new WorkingCopy({ base, files, draft }, parts);
  }

  private constructor({ base, files, draft }: WorkingCopyContent, parts: WorkbenchParts) {
    this.#base = base;
    this.#files = new Map(files);
    this.#draft = draft;
    this.#parts = parts;
  }

  get draft(): Draft {
    return this.#draft;
  }

  listPaths(): string[] {
    return [...new Set([...this.#base.keys(), ...this.#files.keys()])].filter((path) => this.has(path)).sort();
  }

  has(path: string): boolean {
    return this.#files.has(path) ? this.#files.get(path) !== null : this.#base.has(path);
  }

  /** Whether the changes or the draft wrote or removed the file. */
  isChanged(path: string): boolean {
    return this.#files.has(path);
  }

  isUnwritable(path: string): Promise<boolean> {
    return isUnwritable(path, this.#parts);
  }

  /** Reads a file without the changes and the draft. */
  readCommitted(path: string): Promise<string | undefined> {
    return readRawFile(this.#base.get(path));
  }

  /** Whether a file of the base is too large to be read. */
  isTooLarge(path: string): boolean {
    return !this.#files.has(path) && (this.#base.get(path)?.bytes ?? 0) > MAX_FILE_BYTES;
  }

  async read(path: string): Promise<string | undefined> {
    return this.#files.has(path) ? (this.#files.get(path) ?? undefined) : this.readCommitted(path);
  }

  /** Adds an edit to the draft. If it is rejected, returns the reason and changes nothing. */
  edit(edit: FileEdit): Promise<string | undefined> {
    const { edits, remove } = this.#draft;
    const kept = edit.code === null ? edits : edits.filter(({ path }) => path !== edit.path);
    const draft = { edits: [...kept, edit], remove: remove.filter((path) => path !== edit.path) };
    return this.#apply(edit.path, { edits: [edit], remove: [] }, draft);
  }

  /** Like `edit`, for the removal of a file. */
  remove(path: string): Promise<string | undefined> {
    const { edits, remove } = this.#draft;
    const draft = { edits: edits.filter((edit) => edit.path !== path), remove: [...remove, path] };
    return this.#apply(path, { edits: [], remove: [path] }, draft);
  }

  /** Returns the doubts about syntax that edits have raised since the last call. */
  takeDoubts(): readonly Doubt[] {
    const doubts = this.#doubts;
    this.#doubts = [];
    return doubts;
  }

  /** Returns the workspace with exactly these files in its directory. */
  async checkOut(): Promise<Workspace> {
    if (!this.#isCheckedOut) await writeFiles(this.#files, this.#parts.workspace);
    this.#isCheckedOut = true;
    return unsealWorkspace(this.#parts.workspace);
  }

  async #apply(path: string, step: Draft, draft: Draft): Promise<string | undefined> {
    const isRemoval = step.edits.length === 0;
    if (isRemoval ? isProtectedFile(path, this.#parts.ruleFiles) : await this.isUnwritable(path))
      this.refused.add(path);
    if (this.isTooLarge(path)) return TOO_LARGE;
    const base = (each: string) => this.read(each);
    const describeBase = (each: string) => this.#base.get(each);
    const findWriteObstacle = (each: string) => this.#parts.workspace.findWriteObstacle(each);
    const parts = { ...this.#parts, base, describeBase, findWriteObstacle };
    const { files, problems, doubts } = await applyChanges(toChanges(step, ''), parts);
    if (problems.length > 0) return problems.map(({ what }) => what).join('; ');
    const text = files.get(path);
    if (text === undefined) return undefined;
    const isFull = !this.#files.has(path) && this.#files.size >= MAX_CHANGED_FILES;
    if (isFull || countChars(draft) > MAX_DRAFT_CHARS)
      return `tools may change at most ${MAX_CHANGED_FILES} files, and write ${MAX_DRAFT_CHARS} characters`;
    try {
      // The workspace rejects symlinks, directory names, and files that are too large.
      const workspace = await this.checkOut();
      await (text === null ? workspace.remove(path) : workspace.write(path, text));
    } catch (error) {
      if (!hasCode(error, 'path-outside') && !hasCode(error, 'workspace-full')) throw error;
      return error.message;
    }
    this.#files.set(path, text);
    this.#draft = draft;
    this.#doubts = [...this.#doubts, ...doubts];
    return undefined;
  }
}

interface WorkingCopyContent {
  readonly base: ReadonlyMap<string, SealedFile>;
  readonly files: ReadonlyMap<string, string | null>;
  readonly draft: Draft;
}

function countChars({ edits }: Draft): number {
  return sumBy(edits, ({ code, edits: replacements }) => (code ?? JSON.stringify(replacements)).length);
}
