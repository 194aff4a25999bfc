import type { FileTree, ModelAccess } from '#roles/ports/code/workspace.ts';
import { createKeyMask, type KeyFile } from '#roles/text/secrets/known-keys.ts';
import { maskKeys } from '#roles/text/secrets/mask-keys.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { Git } from '../../git/git.ts';
import { readKeyFiles } from '../../git/origin/key-files.ts';
import { toFileTree } from '../../git/reader/blobs.ts';
import type { TreeFile } from '../../git/shallow-clone.ts';

export interface WorkspaceKeysParts {
  readonly git: Git;
  readonly access: ModelAccess;
  /** The files of the base commit that are not hidden. */
  readonly base: readonly TreeFile[];
  /** The key files of its submodules. */
  readonly ofSubmodules: readonly KeyFile[];
}

/** The keys of a workspace's base commit and its submodules. */
export class WorkspaceKeys {
  /** Masks whole keys in any text. */
  readonly mask: Redact;
  /** The lines that have a key, by which a copy of a key file is recognised. */
  readonly lines: readonly string[];
  /** The masked texts of the key files in submodules, by path. */
  readonly maskedInSubmodules: ReadonlyMap<string, string>;
  readonly #parts: WorkspaceKeysParts;
  readonly #files: readonly KeyFile[];

  static async load(parts: WorkspaceKeysParts): Promise<WorkspaceKeys> {
    const { git, access, base, ofSubmodules } = parts;
    const tree = toFileTree(git, base);
    const files = [...(await readKeyFiles(tree)), ...ofSubmodules].filter(([path]) => access.mayMask(path));
    const source: FileTree = {
      paths: tree.paths.filter((path) => access.isReadable(path)),
      read: async (paths) => new Map([...(await tree.read(paths)), ...toMasked(files, new Set(paths))]),
    };
    return new WorkspaceKeys(files, await createKeyMask(files, source), parts);
  }

  private constructor(files: readonly KeyFile[], mask: Redact, parts: WorkspaceKeysParts) {
    this.#files = files;
    this.#parts = parts;
    this.mask = mask;
    this.lines = files.flatMap(([, text]) => text.split(/\r?\n/)).filter((line) => mask(line) !== line);
    this.maskedInSubmodules = toMasked(files, new Set(parts.ofSubmodules.map(([path]) => path)));
  }

  /** Returns the masked texts of those files that hold keys, by path. Reads only the files that differ from the base. */
  async maskFiles(files: readonly TreeFile[]): Promise<ReadonlyMap<string, string>> {
    const { git, access, base } = this.#parts;
    const hashes = new Map(base.map(({ path, hash }) => [path, hash]));
    const maskable = files.filter(({ path }) => access.mayMask(path));
    const changed = maskable.filter(({ path, hash }) => hashes.get(path) !== hash);
    const changedKeyFiles = await readKeyFiles(toFileTree(git, changed));
    const unchanged = new Set(maskable.flatMap(({ path, hash }) => (hashes.get(path) === hash ? path : [])));
    return new Map([...toMasked(this.#files, unchanged), ...toMasked(changedKeyFiles)]);
  }

  /** Masks a file that has lines of key files. An exact copy also loses the values that are too short to be recognised. */
  maskCopy(text: string): string {
    const [path] = this.#files.find(([, original]) => original === text) ?? [];
    return path === undefined ? this.mask(text) : maskKeys(path, text);
  }
}

function toMasked(files: readonly KeyFile[], paths?: ReadonlySet<string>): Map<string, string> {
  const wanted = files.filter(([path]) => paths?.has(path) ?? true);
  return new Map(wanted.map(([path, text]) => [path, maskKeys(path, text)]));
}
