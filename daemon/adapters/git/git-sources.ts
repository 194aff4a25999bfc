import type { IndexedFile } from '#roles/ports/code/retrieval.ts';
import type { SourceRef, Sources } from '#roles/ports/code/sources.ts';
import { readBlobs } from './reader/blobs.ts';
import type { GitDirectories } from './reader/git-directories.ts';
import { listCommitFiles, type TreeFile } from './shallow-clone.ts';

/** Files are read in order, so one git process also reads the following ones. */
const READ_AHEAD_FILES = 2_000;
const READ_AHEAD_BYTES = 4 * 2 ** 20;

/** Reads the files of branches from git's objects, without a checkout. */
export class GitSources implements Sources {
  readonly #directories: GitDirectories;

  constructor(directories: GitDirectories) {
    this.#directories = directories;
  }

  async files({ repository, branch = 'HEAD' }: SourceRef, signal: AbortSignal): Promise<readonly IndexedFile[]> {
    const request = { repository, ref: branch, isPatient: true };
    const { sha, files } = await this.#directories.use(request, signal, async ({ git, sha, files }) => ({
      sha,
      files: files ?? (await listCommitFiles(sha, git)),
    }));
    let blobs: ReadonlyMap<string, Buffer> = new Map();
    const read = async (path: string, index: number) => {
      if (!blobs.has(path)) {
        const batch = selectBatch(files, index);
        blobs = await this.#directories.use({ ...request, ref: sha }, signal, ({ git }) =>
          readBlobs(git, batch, signal),
        );
      }
      return String(blobs.get(path));
    };
    return files.map((file, index) => ({ ...file, read: () => read(file.path, index) }));
  }
}

function selectBatch(files: readonly TreeFile[], first: number): TreeFile[] {
  let remaining = READ_AHEAD_BYTES;
  return files.slice(first, first + READ_AHEAD_FILES).filter(({ bytes }, index) => {
    if (index > 0 && bytes > remaining) return false;
    remaining -= bytes;
    return true;
  });
}
