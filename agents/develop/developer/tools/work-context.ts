import type { ChangedFile, Listing } from '#roles/ports/forge/forge.ts';
import { splitLines } from '#roles/text/diff/hunks.ts';
import type { FileView } from '../../../context/task/file-view.ts';
import { gateView } from '../../../context/task/gate-view.ts';
import type { ToolContext } from '../../../context/task/tool-context.ts';
import { mapLineIndexes } from '../../../repository/diff/line-indexes.ts';
import { revertChange } from '../../../runtime/tools/files/base-file.ts';
import { viewCommit } from '../../../runtime/tools/files/view-files.ts';
import type { ReviewFeedback } from '../pull/feedback.ts';
import { TOO_LARGE, type WorkingCopy } from './working-copy.ts';

/** What the developer's tools work on during one turn. */
export interface WorkContext extends ToolContext {
  readonly copy: WorkingCopy;
  /** Whether the model had seen a file in full when it made the calls of this turn. */
  hasSeen(path: string): boolean;
  /** The model knows the text that it wrote, but not that of a command. */
  noteWritten(path: string, by: 'model' | 'command'): void;
  /** Adds to the result of a tool the doubts about syntax that its edits raised, unless the model has heard of them. */
  withDoubts(result: string): string;
  /** Milliseconds that commands may still take. */
  remainingMs(): number;
}

/** The commit that a working copy starts from. */
export interface WorkBase {
  readonly sha: string;
  /** The pull request whose head it is. Absent: it is on the base branch. */
  readonly pull?: Pick<ReviewFeedback, 'number' | 'commits'>;
}

/** Shows a working copy to the code tools. Git runs on the node, so the sandbox needs no history and no credential. */
export function viewWorkingCopy(copy: WorkingCopy, { sha, pull }: WorkBase, toolContext: ToolContext): FileView {
  const commit = viewCommit({
    ...toolContext,
    ref: sha,
    number: pull?.number,
    commits: pull?.commits,
    isPullRequest: true,
  });
  const raw: Omit<FileView, 'isGated'> = {
    listPaths: async () => ({ items: copy.listPaths(), cut: false }),
    read: async (path) => {
      if (copy.isTooLarge(path)) return { refusal: `${TOO_LARGE}.` };
      const text = await copy.read(path);
      if (text?.includes('\0')) return { refusal: `${path} is not a text file.` };
      return text === undefined ? undefined : { text };
    },
    listChanges: async () =>
      addUncommittedChanges(pull === undefined ? { items: [], cut: false } : await commit.listChanges(), copy),
    grep: async (query) => {
      const workspace = await copy.checkOut();
      const found = await workspace.grep(
        { ...query, repository: toolContext.repository, ref: sha },
        toolContext.signal,
      );
      return { ...found, readFiles: (paths) => readFiles(paths, copy) };
    },
    listCommits: async (query) => {
      const { path, lines } = query;
      if (lines === undefined || !copy.isChanged(path)) return commit.listCommits(query);
      // Uncommitted edits have moved the lines.
      const [now = '', committed = ''] = [await copy.read(path), await copy.readCommitted(path)];
      const indexes = mapLineIndexes(splitLines(now), splitLines(committed));
      const kept = indexes.slice(lines.from - 1, lines.to).filter((index) => index >= 0);
      const [first, last] = [kept[0], kept.at(-1)];
      if (first === undefined || last === undefined) return { items: [], cut: false };
      return commit.listCommits({ ...query, lines: { from: first + 1, to: last + 1 } });
    },
  };
  return gateView(raw, toolContext);
}

async function readFiles(paths: readonly string[], copy: WorkingCopy): Promise<ReadonlyMap<string, string>> {
  const texts = new Map<string, string>();
  for (const path of new Set(paths)) if (!copy.isTooLarge(path)) texts.set(path, (await copy.read(path)) ?? '');
  return texts;
}

/** Returns the diff that the pull request will have after the next commit. */
async function addUncommittedChanges(pushed: Listing<ChangedFile>, copy: WorkingCopy): Promise<Listing<ChangedFile>> {
  const listed = new Map<string, ChangedFile>();
  // Files that change again are compared with their text at the merge base.
  const originals = new Map<string, string | null>();
  for (const file of pushed.items) {
    const { path, status, additions, deletions } = file;
    const oldPath = (status === 'renamed' && file.previousPath) || path;
    if (!copy.isChanged(path) && !copy.isChanged(oldPath)) {
      listed.set(path, file);
      continue;
    }
    const text = status === 'added' ? null : revertChange(file, (await copy.readCommitted(path)) ?? '');
    if (text === undefined) listed.set(path, { path, status, additions, deletions, isOmitted: true });
    else originals.set(path, originals.get(path) ?? null).set(oldPath, text);
  }
  const { items, cut } = await (await copy.checkOut()).listChanges(originals);
  return { items: [...listed.values(), ...items.filter(({ path }) => !listed.has(path))], cut: cut || pushed.cut };
}
