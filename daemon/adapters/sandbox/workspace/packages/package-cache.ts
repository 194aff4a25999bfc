import { link, mkdir, open, readdir, readFile, rename, rm, stat, statfs, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import { KeyedMutex } from '#lib/keyed-mutex.ts';

/** Describes the archive of one installation. */
const InstallationSchema = z.object({
  /** Digest of the repository, the branch and everything that the installation depends on. */
  key: z.string(),
  /** Memory needed inside the working tree and outside it. Absent if there is no archive. */
  size: z.object({ treeBytes: z.number(), packageBytes: z.number() }).optional(),
  lacking: z.array(z.string()),
  problems: z.array(z.string()),
  notes: z.array(z.string()).optional(),
  env: z.record(z.string(), z.string()).optional(),
  envByFolder: z.record(z.string(), z.record(z.string(), z.string())),
  /** Whether its lock files were updated. */
  isRenewed: z.boolean().optional(),
  /** The path and the masked text of each copy of a key file that `setup` made. */
  keyCopies: z.array(z.tuple([z.string(), z.string()])).optional(),
});
export type Installation = z.infer<typeof InstallationSchema>;

/** A tar archive ends with two blocks of zeros. */
const TAR_END = Buffer.alloc(1_024);

/**
 * Returns undefined if the installation is missing, or its archive is truncated.
 * @param path path of the installation's two files, without their extensions
 */
export async function readInstallation(path: string): Promise<Installation | undefined> {
  const { data } = InstallationSchema.safeParse(parseJson(await readFile(`${path}.json`, 'utf8').catch(() => '')));
  return data?.size === undefined || (await hasTarEnd(`${path}.tar`).catch(() => false)) ? data : undefined;
}

/** tar may unpack a truncated archive without an error, because it continues with the bytes of the next one. */
async function hasTarEnd(file: string): Promise<boolean> {
  await using handle = await open(file);
  const { length } = TAR_END;
  const position = (await handle.stat()).size - length;
  return position >= 0 && (await handle.read(Buffer.alloc(length), 0, length, position)).buffer.equals(TAR_END);
}

/** Written after the archive, so that an interrupted installation is repeated. */
export async function writeInstallation(path: string, installation: Installation): Promise<void> {
  await writeFile(`${path}.new`, JSON.stringify(installation));
  await rename(`${path}.new`, `${path}.json`);
}

/** Replaces the files at `to` instead of writing to them, because the cache may hold links to them. */
export async function moveInstallation(from: string, to: string): Promise<void> {
  await removeInstallation(to);
  for (const ending of ['tar', 'json']) await rename(`${from}.${ending}`, `${to}.${ending}`);
}

export async function removeInstallation(path: string): Promise<void> {
  for (const ending of ['json', 'tar']) await rm(`${path}.${ending}`, { force: true });
}

export interface CacheBounds {
  readonly bytes: number;
  /** Versions that no lock file pins are resolved again after this time. */
  readonly ageMs: number;
}

export const DEFAULT_BOUNDS: CacheBounds = { bytes: 10 * 2 ** 30, ageMs: 7 * 86_400_000 };

/** The volume of a node in Kubernetes is no larger than the cache may be, and also holds its store. */
export const MAX_DISK_SHARE = 0.25;

/** Keeps installations between tasks. Workspaces hold hard links, so that removing an entry disturbs no task. */
export class PackageCache {
  readonly #dir: string;
  readonly #bounds: CacheBounds;
  readonly #mutex = new KeyedMutex();

  constructor(dir: string, bounds: CacheBounds = DEFAULT_BOUNDS) {
    this.#dir = dir;
    this.#bounds = bounds;
  }

  /** Links the installation with this key to `path`. */
  restore(key: string, path: string): Promise<Installation | undefined> {
    return this.#enqueue(async () => {
      await this.#prune();
      const entry = join(this.#dir, key);
      const installation = await readInstallation(entry);
      if (installation === undefined) return void (await removeInstallation(entry));
      await link(`${entry}.tar`, `${path}.tar`);
      await utimes(`${entry}.json`, new Date(), new Date());
      await writeInstallation(path, installation);
      return installation;
    });
  }

  async store(installation: Installation, path: string): Promise<void> {
    await this.#enqueue(async () => {
      const entry = join(this.#dir, installation.key);
      await mkdir(this.#dir, { recursive: true, mode: 0o700 });
      await removeInstallation(entry);
      await link(`${path}.tar`, `${entry}.tar`);
      await writeInstallation(entry, installation);
      await this.#prune();
    });
  }

  async remove(key: string): Promise<void> {
    // Only a key that is a plain file name can be in the cache. That of the `setup` command is not.
    if (/^\w+$/.test(key)) await this.#enqueue(() => removeInstallation(join(this.#dir, key)));
  }

  /** Removes expired and incomplete entries, then the least recently used ones. */
  async #prune(): Promise<void> {
    const keys = new Set((await readdir(this.#dir)).map((name) => name.replace(/\.\w+$/, '')));
    const entries = await Promise.all(
      [...keys].map(async (key) => {
        const path = join(this.#dir, key);
        const [archive, record] = await Promise.all(
          ['tar', 'json'].map((ending) => stat(`${path}.${ending}`).catch(() => undefined)),
        );
        const isValid =
          archive !== undefined && record !== undefined && Date.now() - archive.mtimeMs < this.#bounds.ageMs;
        return { path, bytes: isValid ? archive.size : Number.POSITIVE_INFINITY, usedAt: record?.mtimeMs ?? 0 };
      }),
    );
    const { blocks, bsize } = await statfs(this.#dir);
    let room = Math.min(this.#bounds.bytes, blocks * bsize * MAX_DISK_SHARE);
    for (const { path, bytes } of entries.sort((a, b) => b.usedAt - a.usedAt)) {
      if (bytes <= room) room -= bytes;
      else await removeInstallation(path);
    }
  }

  /** A cache that cannot be read or written only costs time. */
  #enqueue<T>(work: () => Promise<T>): Promise<T | undefined> {
    return this.#mutex.run(this.#dir, work).catch(() => undefined);
  }
}
