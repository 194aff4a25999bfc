import * as fs from 'node:fs';
import { dirname, join } from 'node:path';

/** File name of a chunk → its V8 code cache. */
export type Compiled = ReadonlyMap<string, Buffer>;

/** The Debian package creates it for the service, whose home directory is its data directory. */
const SERVICE_CACHE = '/var/cache/mindmesh';
/** Number of builds whose files are kept, some 15 MB each. */
const KEPT = 4;
const LENGTH_BYTES = 4;

/**
 * Returns the cache file for one command of one build, or undefined if this user has no cache directory. V8 runs its
 * contents unchecked, so another user's directory is never used: `sudo` may have kept HOME.
 */
export function cacheFile(build: string, command: string, env = process.env): string | undefined {
  if (env.NODE_DISABLE_COMPILE_CACHE) return undefined;
  const places = [
    [env.NODE_COMPILE_CACHE, 'mindmesh'],
    [SERVICE_CACHE, 'code'],
    [env.XDG_CACHE_HOME, 'mindmesh/code'],
    [env.HOME, '.cache/mindmesh/code'],
  ] as const;
  const [base, folder] = places.find(([base]) => base && isOwn(base)) ?? [];
  return base && folder ? join(base, folder, `${build}-${process.version}-${process.arch}`, command) : undefined;
}

/** Returns an empty map if the file is missing, unreadable or writable by other users. */
export function readCache(file: string): Compiled {
  try {
    if (!isOwn(file)) return new Map();
    const bytes = fs.readFileSync(file);
    let end = LENGTH_BYTES + bytes.readUInt32LE();
    const sizes: [string, number][] = JSON.parse(bytes.toString('utf8', LENGTH_BYTES, end));
    const take = (size: number) => {
      end += size;
      return bytes.subarray(end - size, end);
    };
    const compiled = new Map(sizes.map(([name, size]) => [name, take(size)]));
    return end === bytes.length ? compiled : new Map();
  } catch {
    return new Map();
  }
}

/** Replaces the file atomically. Errors are ignored: without the cache, startup is only slower. */
export function writeCache(file: string, compile: () => Compiled): void {
  const part = `${file}.${process.pid}`;
  try {
    if (fs.mkdirSync(dirname(file), { recursive: true, mode: 0o700 }) !== undefined) removeOlder(dirname(file));
    const compiled = compile();
    const sizes = Buffer.from(JSON.stringify([...compiled].map(([name, bytes]) => [name, bytes.length])));
    const length = Buffer.alloc(LENGTH_BYTES);
    length.writeUInt32LE(sizes.length);
    // Synced, because V8 would run a file with holes after a power cut.
    fs.writeFileSync(part, Buffer.concat([length, sizes, ...compiled.values()]), { mode: 0o600, flush: true });
    fs.renameSync(part, file);
  } catch {
    if (fs.existsSync(part)) fs.rmSync(part);
  }
}

function removeOlder(build: string): void {
  const all = fs.readdirSync(dirname(build)).map((name) => join(dirname(build), name));
  const newestFirst = all.map((path) => ({ path, at: fs.statSync(path).mtimeMs })).sort((a, b) => b.at - a.at);
  for (const { path } of newestFirst.slice(KEPT)) fs.rmSync(path, { recursive: true, force: true });
}

/** Whether a path exists, belongs to this user, and is not writable by everybody. */
function isOwn(path: string): boolean {
  try {
    const stats = fs.statSync(path, { throwIfNoEntry: false });
    return stats !== undefined && stats.uid === process.geteuid?.() && (stats.mode & 0o002) === 0;
  } catch {
    return false;
  }
}
