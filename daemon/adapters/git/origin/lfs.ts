import { createHash } from 'node:crypto';
import { constants, createWriteStream, existsSync } from 'node:fs';
import { chmod, copyFile, mkdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { errorMessage } from '#protocols/errors.ts';
import { formatSize } from '#protocols/settings/size.ts';
import type { Git } from '../git.ts';
import { readBlobs } from '../reader/blobs.ts';
import type { TreeFile } from '../shallow-clone.ts';
import type { LfsObject, OpenLfsObject, Origin } from './origin.ts';

export interface LfsFile extends LfsObject, Pick<TreeFile, 'path' | 'executable'> {}

export interface LfsBounds {
  readonly objects: number;
  readonly bytes: number;
  /** For the downloads of one repository. */
  readonly timeMs: number;
}

export const LFS_BOUNDS: LfsBounds = { objects: 1_000, bytes: 256 * 2 ** 20, timeMs: 300_000 };

/** https://github.com/git-lfs/git-lfs/blob/main/docs/spec.md */
const POINTER =
  /^version https:\/\/git-lfs\.github\.com\/spec\/v1\r?\noid sha256:([0-9a-f]{64})\r?\nsize (\d{1,15})\s*$/;
const MAX_POINTER_BYTES = 150;
const MAX_NAMED_FILES = 5;

/** Returns the paths that `.gitattributes` assigns to LFS. */
export async function selectLfsPaths(git: Git, paths: readonly string[]): Promise<ReadonlySet<string>> {
  // Git fails on a path outside the repository.
  const inside = paths.filter((path) => path.split('/').every((name) => name !== '' && name !== '..'));
  if (inside.length === 0) return new Set();
  const output = await git.run(['check-attr', '-z', '--stdin', 'filter'], { input: `${inside.join('\0')}\0` });
  const fields = output.split('\0');
  return new Set(fields.filter((_, at) => at % 3 === 0 && fields[at + 2] === 'lfs'));
}

/** Returns the files that are LFS pointers. */
export async function findLfsFiles(git: Git, files: readonly TreeFile[], signal: AbortSignal): Promise<LfsFile[]> {
  const small = files.filter(({ bytes }) => bytes <= MAX_POINTER_BYTES);
  const tracked = await selectLfsPaths(
    git,
    small.map(({ path }) => path),
  );
  if (tracked.size === 0) return [];
  const candidates = small.filter(({ path }) => tracked.has(path));
  const blobs = await readBlobs(git, candidates, signal);
  return candidates.flatMap(({ path, executable }) => {
    const [, oid, size] = POINTER.exec(String(blobs.get(path))) ?? [];
    return oid === undefined ? [] : [{ path, executable, oid, size: Number(size) }];
  });
}

/** Keeps the verified LFS objects of one workspace. Calls must not overlap. */
export class LfsStore {
  readonly #dir: string;
  readonly #bounds: LfsBounds;
  /** By `oid`: why an object is missing, or undefined. Nothing is tried twice, so that all runs get the same files. */
  readonly #problems = new Map<string, string | undefined>();
  readonly #used = { objects: 0, bytes: 0 };

  constructor(dir: string, bounds: LfsBounds = LFS_BOUNDS) {
    this.#dir = dir;
    this.#bounds = bounds;
  }

  /** Writes the content of files below `folder`. Returns the paths written, and notes that name the others. */
  async writeFiles(files: readonly LfsFile[], origin: Origin, folder: string, signal: AbortSignal) {
    await this.#fetch(files, origin, signal);
    const written = files.filter(({ oid }) => this.#problems.get(oid) === undefined);
    for (const { path, oid, executable } of written) {
      const file = join(folder, path);
      await mkdir(dirname(file), { recursive: true });
      await copyFile(join(this.#dir, oid), file, constants.COPYFILE_FICLONE);
      await chmod(file, executable ? 0o755 : 0o644);
    }
    const notes = [...Map.groupBy(files, ({ oid }) => this.#problems.get(oid))].flatMap(([problem, group]) =>
      problem === undefined ? [] : [`Git LFS content is missing for ${formatPaths(group)}: ${problem}`],
    );
    return { paths: written.map(({ path }) => path), notes };
  }

  async #fetch(objects: readonly LfsObject[], origin: Origin, callerSignal: AbortSignal): Promise<void> {
    const wanted = this.#reserve(objects).filter(({ oid }) => !existsSync(join(this.#dir, oid)));
    if (wanted.length === 0) return;
    await mkdir(this.#dir, { recursive: true, mode: 0o700 });
    const signal = AbortSignal.any([callerSignal, AbortSignal.timeout(this.#bounds.timeMs)]);
    const located = origin.locateLfsObjects(wanted, signal);
    for (const object of wanted) {
      try {
        const open = (await located).get(object.oid);
        if (open === undefined) this.#problems.set(object.oid, `the object was not found. ${origin.lfsFix}`);
        else await this.#store(object, open);
      } catch (error) {
        this.#problems.set(object.oid, `${errorMessage(error).replace(/\.$/, '')}.`);
      }
    }
    if (!callerSignal.aborted) return;
    this.#problems.clear();
    Object.assign(this.#used, { objects: 0, bytes: 0 });
    callerSignal.throwIfAborted();
  }

  /** Returns the new objects that fit the limits, smallest first. */
  #reserve(objects: readonly LfsObject[]): LfsObject[] {
    const { objects: count, bytes } = this.#bounds;
    const used = this.#used;
    const reserved: LfsObject[] = [];
    for (const object of objects.toSorted((a, b) => a.size - b.size)) {
      if (this.#problems.has(object.oid)) continue;
      const fits = used.objects < count && used.bytes + object.size <= bytes;
      const problem = `it exceeds the limit of ${count} files and ${formatSize(bytes)}.`;
      this.#problems.set(object.oid, fits ? undefined : problem);
      if (!fits) continue;
      used.objects += 1;
      used.bytes += object.size;
      reserved.push(object);
    }
    return reserved;
  }

  async #store(object: LfsObject, open: OpenLfsObject): Promise<void> {
    const partial = join(this.#dir, 'partial');
    try {
      await pipeline(verify(await open(), object), createWriteStream(partial));
      await rename(partial, join(this.#dir, object.oid));
    } finally {
      await rm(partial, { force: true });
    }
  }
}

async function* verify(chunks: AsyncIterable<Uint8Array>, { oid, size }: LfsObject): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    if (bytes > size) break;
    hash.update(chunk);
    yield chunk;
  }
  if (bytes !== size || hash.digest('hex') !== oid) throw new Error('the object does not match its pointer');
}

function formatPaths(files: readonly LfsFile[]): string {
  const named = files.slice(0, MAX_NAMED_FILES).map(({ path }) => path);
  return `${named.join(', ')}${files.length > named.length ? ` and ${files.length - named.length} more` : ''}`;
}
