import { constants, type Stats } from 'node:fs';
import { lstat, mkdir, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import { splitSafePath } from '../../git/safe-path.ts';

export interface TreeBounds {
  /** Size limit for a file that is written. */
  readonly fileBytes: number;
}

/** Reads and writes files below one directory. Paths through a symbolic link are rejected. */
export class Tree {
  readonly #dir: string;
  readonly #repository: string;
  readonly #bounds: TreeBounds;

  constructor(options: { readonly dir: string; readonly repository: string; readonly bounds: TreeBounds }) {
    this.#dir = options.dir;
    this.#repository = options.repository;
    this.#bounds = options.bounds;
  }

  async write(path: string, text: string): Promise<void> {
    const bytes = Buffer.byteLength(text);
    if (bytes > this.#bounds.fileBytes) throw this.#tooLargeError(path, bytes);
    const { file, stats } = await this.#locate(path);
    if (stats !== undefined && !stats.isFile())
      throw new MeshError('path-outside', { path, problem: 'it is a directory' }, { fix: 'Use the path of a file.' });
    await mkdir(join(file, '..'), { recursive: true });
    const { O_WRONLY, O_CREAT, O_TRUNC, O_NOFOLLOW } = constants;
    const handle = await open(file, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW, 0o644);
    try {
      await handle.writeFile(text);
    } finally {
      await handle.close();
    }
  }

  async remove(path: string): Promise<void> {
    const { file, stats } = await this.#locate(path);
    if (stats?.isDirectory() === true)
      throw new MeshError('path-outside', { path, problem: 'it is a directory' }, { fix: 'Use the path of a file.' });
    await rm(file, { force: true });
  }

  async #locate(path: string): Promise<{ readonly file: string; readonly stats: Stats | undefined }> {
    const segments = splitSafePath(path);
    let file = this.#dir;
    let stats: Stats | undefined;
    for (const [index, segment] of segments.entries()) {
      file = join(file, segment);
      stats = await tryLstat(file);
      if (stats === undefined) return { file: join(this.#dir, ...segments), stats: undefined };
      if (stats.isSymbolicLink())
        throw new MeshError('path-outside', { path, problem: 'it goes through a symbolic link' });
      const isLast = index === segments.length - 1;
      if (!isLast && !stats.isDirectory())
        throw new MeshError(
          'path-outside',
          { path, problem: 'one of its parents is a file' },
          { fix: 'Use another path, or remove that file first.' },
        );
    }
    return { file, stats };
  }

  #tooLargeError(path: string, bytes: number): MeshError {
    const problem = `${path} has ${bytes} bytes (the limit is ${this.#bounds.fileBytes})`;
    return new MeshError(
      'workspace-full',
      { repository: this.#repository, problem },
      { fix: 'Change this file manually. The limit is not configurable.' },
    );
  }
}

async function tryLstat(file: string): Promise<Stats | undefined> {
  try {
    return await lstat(file);
  } catch (error) {
    if (error instanceof Error && 'code' in error && (error.code === 'ENOENT' || error.code === 'ENOTDIR'))
      return undefined;
    throw error;
  }
}
