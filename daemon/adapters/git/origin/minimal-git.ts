import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Git } from '../git.ts';
import type { Snapshot } from '../snapshots.ts';
import type { Packs } from './packs.ts';

export interface MinimalRepository {
  /** The files of the sandbox. */
  readonly snapshot: Snapshot;
  readonly tag: string;
}

/** Constant, so that a test learns nothing from git that the files do not show. */
const SIGNATURE = 'mindmesh <mindmesh@localhost> 946684800 +0000';
const BRANCH = 'refs/heads/main';

/**
 * Writes a `.git` directory with one commit and one tag. It is built from nothing, so it has no other object or setting.
 * @param git the repository that has the tree
 */
export async function writeMinimalGit(
  git: Git,
  packs: Packs,
  { snapshot, tag }: MinimalRepository,
  dir: string,
): Promise<void> {
  const tree = snapshot.id;
  const writeObject = async (type: string, input: string) =>
    (await git.run(['hash-object', '-w', '-t', type, '--stdin'], { input })).trim();
  const commit = await writeObject('commit', `tree ${tree}\nauthor ${SIGNATURE}\ncommitter ${SIGNATURE}\n\nSnapshot\n`);
  // `git describe` ignores tags that are not annotated.
  const annotation = await writeObject(
    'tag',
    `object ${commit}\ntype commit\ntag ${tag}\ntagger ${SIGNATURE}\n\n${tag}\n`,
  );
  for (const each of ['objects/pack', 'refs/heads', 'refs/tags']) await mkdir(join(dir, each), { recursive: true });
  await packs.write(snapshot, [annotation, commit], join(dir, 'objects/pack'));
  await git.run(['read-tree', tree], { env: { GIT_INDEX_FILE: join(dir, 'index') } });
  const files = {
    HEAD: `ref: ${BRANCH}`,
    [BRANCH]: commit,
    [`refs/tags/${tag}`]: annotation,
    config: formatConfig(tree.length === 64),
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(dir, name), `${text}\n`);
}

/** Keeps `git status` from listing files that differ from the commit, such as LFS content in place of its pointer. */
export async function markUnchanged(git: Git, paths: readonly string[], dir: string): Promise<void> {
  if (paths.length === 0) return;
  const call = { env: { GIT_INDEX_FILE: join(dir, 'index') }, input: `${paths.join('\0')}\0` };
  await git.run(['update-index', '--assume-unchanged', '-z', '--stdin'], call);
}

/** A workspace has a file in place of each symbolic link. */
function formatConfig(isSha256: boolean): string {
  const core = `[core]\n\trepositoryformatversion = ${isSha256 ? 1 : 0}\n\tsymlinks = false`;
  return isSha256 ? `${core}\n[extensions]\n\tobjectformat = sha256` : core;
}
