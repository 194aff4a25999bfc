import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import type { Exclusions } from '#roles/ports/code/workspace.ts';
import type { Snapshot } from '../snapshots.ts';
import { findLfsFiles, LfsStore } from './lfs.ts';
import { markUnchanged, writeMinimalGit } from './minimal-git.ts';
import { Packs } from './packs.ts';
import { checkOutSubmodules, type Submodules, SubmodulesSchema, type Superproject } from './submodules.ts';
import { findVersionTag, toVersion } from './version.ts';

export interface SandboxSnapshot extends Snapshot {
  /** From the nearest tag. The same for all snapshots of a workspace. */
  readonly version: string;
  getOverlay(): Promise<Overlay>;
}

export interface Supplement {
  readonly submodules: Submodules;
  complete(snapshot: Snapshot): SandboxSnapshot;
}

/** A `.git` directory and the LFS content for the files of one snapshot. */
export interface Overlay {
  /** Directory to copy over these files. */
  readonly folder: string;
  /** Name the LFS pointers that remain. */
  readonly notes: readonly string[];
}

export interface SupplementsOptions extends Superproject {
  /** Does not exist in a new workspace. */
  readonly dir: string;
  readonly exclusions: Exclusions | undefined;
}

const StateSchema = z.object({ submodules: SubmodulesSchema, tag: z.string() });
/** Enough for all snapshots that one command needs. */
const KEPT_OVERLAYS = 3;

/** Adds what a checkout has besides the files of its commit to the snapshots of one workspace. Calls must not overlap. */
export class Supplements {
  readonly #options: SupplementsOptions;
  readonly #lfs: LfsStore;
  readonly #packs: Packs;
  /** By tree, the least recently used first. */
  readonly #overlays = new Map<string, Overlay>();

  constructor(options: SupplementsOptions) {
    this.#options = options;
    this.#lfs = new LfsStore(join(options.dir, 'lfs'));
    this.#packs = new Packs(join(options.dir, 'packs'), options.git);
  }

  async load(signal: AbortSignal): Promise<Supplement> {
    const { submodules, tag } = await this.#loadState(signal);
    const complete = (snapshot: Snapshot) => ({
      ...snapshot,
      version: toVersion(tag),
      getOverlay: () => this.#getOverlay(snapshot, tag, signal),
    });
    return { submodules, complete };
  }

  /** Asks the origin once per workspace. */
  async #loadState(signal: AbortSignal): Promise<z.infer<typeof StateSchema>> {
    const { dir, origin, sha, exclusions } = this.#options;
    const file = join(dir, 'state.json');
    const known = StateSchema.safeParse(parseJson(await readFile(file, 'utf8').catch(() => ''))).data;
    if (known !== undefined) return known;
    await mkdir(dir, { recursive: true, mode: 0o700 });
    const plan = { dir: join(dir, 'submodules'), lfs: this.#lfs, exclusions, signal };
    const submodules = await checkOutSubmodules(this.#options, plan);
    const state = { submodules, tag: await findVersionTag(origin, sha, signal) };
    await writeFile(file, JSON.stringify(state));
    return state;
  }

  async #getOverlay(snapshot: Snapshot, tag: string, signal: AbortSignal): Promise<Overlay> {
    const overlays = this.#overlays;
    const overlay = overlays.get(snapshot.id) ?? (await this.#createOverlay(snapshot, tag, signal));
    overlays.delete(snapshot.id);
    overlays.set(snapshot.id, overlay);
    for (const [id, { folder }] of [...overlays].slice(0, -KEPT_OVERLAYS)) {
      overlays.delete(id);
      await rm(folder, { recursive: true, force: true });
    }
    return overlay;
  }

  async #createOverlay(snapshot: Snapshot, tag: string, signal: AbortSignal) {
    const { id, files } = snapshot;
    const { dir, git, origin } = this.#options;
    const folder = join(dir, 'overlays', id);
    // Those of an earlier opening are unknown here.
    await rm(this.#overlays.size === 0 ? join(dir, 'overlays') : folder, { recursive: true, force: true });
    const gitDir = join(folder, '.git');
    // First, because git rejects a tree whose paths lead out of the directory.
    await writeMinimalGit(git, this.#packs, { snapshot, tag }, gitDir);
    const { paths, notes } = await this.#lfs.writeFiles(await findLfsFiles(git, files, signal), origin, folder, signal);
    await markUnchanged(git, paths, gitDir);
    return { folder, notes };
  }
}
