import { readRawFile } from '../../../context/gate/gate-workspace.ts';
import { checkSyntax, type Doubt } from '../../../repository/code/syntax-errors.ts';
import type { ReadFile } from '../../../repository/file-reader.ts';
import { type DeveloperState, listOwnChanges } from '../state.ts';
import { MAX_FILE_BYTES } from '../tools/working-copy.ts';
import type { AppliedToBase, WorkbenchParts } from '../workbench.ts';

/** A file that the test results must account for. */
export interface ChangedFile {
  readonly path: string;
  /** With the change. */
  readonly text: string;
  readonly doubts: readonly Doubt[];
  readBefore(): Promise<string | undefined>;
}

/** Returns the doubts about files that the model wrote, unless it has heard of them. */
export function selectUnheardDoubts(doubts: readonly Doubt[], state: DeveloperState): readonly Doubt[] {
  const written = new Set(
    listOwnChanges(state).flatMap(({ files, tests }) => [...files, ...tests].map(({ path }) => path)),
  );
  const heard = new Set(state.heardDoubts);
  return doubts.filter(({ path, id }) => written.has(path) && !heard.has(id));
}

/**
 * Returns the files of a change with their doubts. The results of a further commit replace those in the description, so
 * on the developer's own pull request the files of its earlier commits count too.
 */
export async function listChangedFiles(
  { review }: DeveloperState,
  { files, base }: AppliedToBase,
  read: ReadFile,
  { syntax }: Pick<WorkbenchParts, 'syntax'>,
): Promise<ChangedFile[]> {
  // A merge starts from the base branch, and its changes include the earlier commits.
  const pull = review?.generationId && review.merge?.seeds === undefined ? review : undefined;
  const changed: ChangedFile[] = [];
  for (const path of new Set([...files.keys(), ...(pull?.paths ?? [])])) {
    const committed = base.get(path);
    const isWritable = committed !== undefined && !committed.isHidden && (committed.bytes ?? 0) <= MAX_FILE_BYTES;
    const text = files.has(path) ? files.get(path) : isWritable && (await readRawFile(committed));
    if (typeof text !== 'string') continue;
    const readBefore = async () =>
      pull?.paths.includes(path) ? pull.commits && read({ path, ref: pull.commits.base }) : readRawFile(committed);
    const { doubts } = await checkSyntax({ path, text }, readBefore, syntax);
    changed.push({ path, text, doubts, readBefore });
  }
  return changed;
}
