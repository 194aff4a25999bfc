import { spawn } from 'node:child_process';
import { chown, lstat, mkdir, open, readdir, rm, rmdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import type { JobName, JobSpec } from '#roles/ports/runs/jobs.ts';
import { CA_BUNDLE_FILE } from '../../network/child-variables.ts';

/** Directories of one job on this machine. */
export interface JobDirectories {
  readonly config: string;
  readonly gitSecrets: string;
  readonly workspace: string;
  readonly state: string;
  readonly home: string;
  readonly tmp: string;
}

/** Owner of the job's directories; undefined: the user of this process. */
type OwnerUid = number | undefined;

const WORKSPACES_DIR = 'workspaces';
const MAX_RESULT_BYTES = 4_096;

/** Holds the directories of all jobs of a node. Other users may traverse it, because jobs may run as another user. */
export class JobRoot {
  readonly #dir: string;
  readonly #user: OwnerUid;

  constructor({ dir, user }: { readonly dir: string; readonly user: OwnerUid }) {
    this.#dir = dir;
    this.#user = user;
  }

  /** Removes what an earlier process left of its jobs, except workspaces. */
  async clear(): Promise<void> {
    const names = await readdir(this.#dir).catch(() => []);
    for (const name of names) if (name !== WORKSPACES_DIR) await removeAll(join(this.#dir, name));
  }

  /** Removes everything except workspaces; without workspaces, also the directory itself. */
  async close(): Promise<void> {
    await this.clear();
    for (const dir of [join(this.#dir, WORKSPACES_DIR), this.#dir]) await rmdir(dir).catch(() => undefined);
  }

  /**
   * Must be called before the first job.
   * @throws MeshError `data-dir-unusable`
   */
  async open(): Promise<void> {
    const dir = this.#dir;
    await mkdir(join(dir, WORKSPACES_DIR), { recursive: true, mode: 0o711 });
    // Anyone may have created the directory, because its parent is writable for everyone.
    const { uid, mode } = await lstat(dir);
    if (uid !== process.getuid?.() || (mode & 0o022) !== 0) {
      throw new MeshError(
        'data-dir-unusable',
        {
          dir,
          problem: 'it belongs to another user, or other users can write to it',
        },
        { fix: `Move ${dir} aside. The node creates it again with the right owner and mode.` },
      );
    }
  }

  outputPath(name: JobName): string {
    return join(this.#dir, `${name}.output`);
  }

  /** @param secrets by Secret name, then by key */
  async createFolders(
    { name, files, authorities, workspace }: Pick<JobSpec, 'name' | 'files' | 'authorities' | 'workspace'>,
    secrets: Readonly<Record<string, Readonly<Record<string, string>>>>,
  ): Promise<JobDirectories> {
    const dir = join(this.#dir, name);
    const workspaceDir =
      workspace === undefined ? join(dir, 'workspace') : join(this.#dir, WORKSPACES_DIR, checkPlainName(workspace));
    const folders: JobDirectories = {
      workspace: workspaceDir,
      config: join(dir, 'config'),
      gitSecrets: join(dir, 'git-secrets'),
      state: join(dir, 'state'),
      home: join(dir, 'home'),
      tmp: join(dir, 'tmp'),
    };
    await mkdir(dir, { recursive: true, mode: 0o711 });
    for (const folder of Object.values(folders)) await this.#createOwnedDir(folder);
    for (const [file, text] of Object.entries(files))
      await this.#write(join(folders.config, checkPlainName(file)), text);
    if (authorities !== undefined) await this.#write(join(folders.config, CA_BUNDLE_FILE), authorities);
    for (const [secret, keys] of Object.entries(secrets)) {
      const folder = join(folders.gitSecrets, checkPlainName(secret));
      await this.#createOwnedDir(folder);
      for (const [key, text] of Object.entries(keys)) await this.#write(join(folder, checkPlainName(key)), text);
    }
    return folders;
  }

  async remove(name: JobName): Promise<void> {
    await removeAll(this.outputPath(name));
    await removeAll(join(this.#dir, name));
  }

  async #createOwnedDir(folder: string): Promise<void> {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    if (this.#user !== undefined) await chown(folder, this.#user, this.#user);
  }

  async #write(file: string, text: string): Promise<void> {
    await writeFile(file, text, { mode: 0o600 });
    if (this.#user !== undefined) await chown(file, this.#user, this.#user);
  }
}

/**
 * Returns the result file that the agent wrote for the daemon. Anything but a regular file is ignored, because the
 * agent can create anything there.
 */
export async function readResultFile({ state }: JobDirectories): Promise<string | undefined> {
  const file = join(state, 'left');
  const isRegularFile = await lstat(file).then(
    (stats) => stats.isFile(),
    () => false,
  );
  if (!isRegularFile) return undefined;
  const handle = await open(file);
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(MAX_RESULT_BYTES), 0, MAX_RESULT_BYTES, 0);
    return bytesRead === 0 ? undefined : buffer.subarray(0, bytesRead).toString();
  } finally {
    await handle.close();
  }
}

/** Rejects paths: the names come from records and templates. */
function checkPlainName(name: string): string {
  if (/^[\w-][\w.-]{0,250}$/.test(name)) return name;
  throw new MeshError(
    'path-outside',
    { path: name, problem: 'it is not a plain name' },
    { fix: 'Use a name of letters, digits, `.`, `-` and `_` that does not start with a dot.' },
  );
}

/** Removes read-only directories too: package managers create some that even their owner cannot write to. */
async function removeAll(dir: string): Promise<void> {
  try {
    await rm(dir, { recursive: true, force: true });
  } catch {
    const chmod = spawn('chmod', ['-R', 'u+rwX', '--', dir], { stdio: 'ignore' });
    await new Promise((done) => chmod.on('close', done).on('error', done));
    await rm(dir, { recursive: true, force: true });
  }
}
