import { runSession, type SessionPlan } from '../registries/run-session.ts';
import type { InstallSession } from '../registries/session.ts';
import type { Sandbox, SandboxArchive } from '../sandbox.ts';
import { PACKAGES_DIR, WORK_DIR } from '../sandbox-args.ts';
import type { InstallOutcome } from './ecosystem.ts';
import { type Installation, removeInstallation, writeInstallation } from './package-cache.ts';

export interface ArchivePlan extends Omit<SessionPlan, 'archive'> {
  /** Describes the installation in messages. */
  readonly what: string;
  readonly key: string;
  /** Path of the installation's two files, without their extensions. */
  readonly path: string;
  /** Which files of the working tree go into the archive. */
  readonly keeps: 'all' | 'new' | 'none';
}

const LIST_FILES = 'find . -mindepth 1 -depth -print0 > /tmp/.files';
const REMOVE_FILES = {
  all: ':',
  // Python would run the bytecode of another version of a file that has the same size and time.
  new: 'xargs -0 rm -df < /tmp/.files; find . -name node_modules -prune -o -name __pycache__ -prune -exec rm -rf {} +',
  none: 'chmod -R u+w .; find . -mindepth 1 -delete',
};

/** Runs an installation in a sandbox and stores its result, also a failure. An aborted one leaves nothing. */
export async function createInstallation(
  sandbox: Sandbox,
  { what, key, path, keeps, ...plan }: ArchivePlan,
  install: (session: InstallSession) => Promise<InstallOutcome & Pick<Installation, 'keyCopies'>>,
): Promise<Installation> {
  await removeInstallation(path);
  const result = await runSession(sandbox, { ...plan, archive: `${path}.tar` }, async (session) => {
    if (keeps === 'new') await session.run(['sh', '-c', LIST_FILES], { isFileWork: true });
    const { lacking = [], problems = [], notes = [], env, envByFolder = {}, keyCopies } = await install(session);
    await session.run(['sh', '-c', REMOVE_FILES[keeps]], { isFileWork: true });
    // The repository's code can forge the sizes.
    const sizeOf = async (dir: string) => Math.min(await measure(session, dir), 2 * sandbox.packageRoomBytes);
    const size = { treeBytes: await sizeOf(WORK_DIR), packageBytes: await sizeOf(PACKAGES_DIR) };
    return {
      key,
      size,
      lacking: [...lacking],
      problems: [...problems],
      notes: [...notes],
      env,
      envByFolder,
      keyCopies,
    };
  });
  const installation =
    'value' in result
      ? result.value
      : { key, lacking: [], problems: [`${what} was stopped: ${result.problem}`], envByFolder: {} };
  if (!('value' in result)) await removeInstallation(path);
  if (!plan.signal.aborted) await writeInstallation(path, installation);
  return installation;
}

export function toArchives({ size }: Installation, path: string): SandboxArchive[] {
  return size === undefined ? [] : [{ file: `${path}.tar`, ...size }];
}

async function measure(session: InstallSession, dir: string): Promise<number> {
  const { output } = await session.run(['du', '-sk', dir], { isFileWork: true });
  return Number(/^(\d+)\t/m.exec(output)?.[1] ?? 0) * 1_024;
}
