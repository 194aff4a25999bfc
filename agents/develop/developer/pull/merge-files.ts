import { readRawFile, type SealedFile } from '../../../context/gate/gate-workspace.ts';
import { mergeTexts } from '../../../repository/diff/merge-texts.ts';
import { findProtectionReason } from '../protected-paths.ts';

/** The files of three commits: the last common one, the head of a pull request, and the tip of its base. */
export type MergeTrees = Readonly<Record<'old' | 'ours' | 'theirs', readonly SealedFile[]>>;

export interface MergedFiles {
  /** What differs from the tip of the base; null if it is removed. */
  readonly files: ReadonlyMap<string, string | null>;
  /** Files with conflict markers. */
  readonly conflicts: readonly string[];
}

/** A file that must be merged manually. `why` follows its path in a sentence. */
export interface Unmergeable {
  readonly path: string;
  readonly why: string;
}

const MAX_FILE_BYTES = 2 ** 20;

/**
 * Carries the changes of a pull request over to the tip of its base.
 * @param paths every changed path, including symlinks and submodules, which are not in the trees
 */
export async function mergeFiles(paths: readonly string[], trees: MergeTrees): Promise<MergedFiles | Unmergeable> {
  const files = new Map<string, string | null>();
  const conflicts: string[] = [];
  for (const path of paths) {
    const sides = [trees.old, trees.ours, trees.theirs].map((tree) => tree.find((file) => file.path === path));
    const [old, ours, theirs] = sides;
    if (old === undefined && ours === undefined) return { path, why: 'is a symlink or a submodule' };
    const isExecutable = (file?: SealedFile) => file?.executable === true;
    if (ours !== undefined && isExecutable(ours) !== isExecutable(old) && isExecutable(ours) !== isExecutable(theirs))
      return { path, why: 'has a changed file mode' };
    if (ours?.hash === theirs?.hash) continue;
    if (findProtectionReason(path) !== undefined) return { path, why: 'is protected' };
    if (sides.some((file) => file?.isHidden)) return { path, why: 'is excluded, and not in `reviews.allowInTests`' };
    if (sides.some((file) => (file?.bytes ?? 0) > MAX_FILE_BYTES)) return { path, why: 'is too large' };
    const texts = await Promise.all(sides.map((file) => readRawFile(file)));
    if (texts.some((text) => /[\0\uFFFD]/.test(text ?? ''))) return { path, why: 'is not text' };
    const { text, isConflict } = mergeTexts({ old: texts[0], ours: texts[1], theirs: texts[2] });
    if (text !== texts[2]) files.set(path, text ?? null);
    if (isConflict) conflicts.push(path);
  }
  return { files, conflicts };
}
