import { join } from 'node:path';
import { PROGRAM_NOTE } from '#roles/ports/code/workspace.ts';
import { listMountedPaths, type SandboxPaths, SHELL_PROGRAMS_DIR } from '../../shared/bubblewrap-args.ts';
import { resolveSandboxPaths } from '../../shared/sandbox-paths.ts';
import { findShellPrograms, replaceProgram, type ShellProgram } from '../../shared/shell-programs.ts';
import { findLoaderMounts, type Host, isAtOrInside, isSystemPath, STANDARD_BIN_DIRS } from '../../shared/toolchains.ts';

/** What a sandbox has of this machine, including the programs of the user's shell. */
export interface ShellView {
  readonly host: Host;
  readonly places: SandboxPaths;
  readonly programs: readonly ShellProgram[];
}

/**
 * Finds the shell's programs, and tries them once in a sandbox, where one may miss a library or a file.
 * @param run returns the output of a script in a sandbox
 */
export async function createShellView(
  shell: Host,
  run: (script: string, places: SandboxPaths) => Promise<string>,
): Promise<ShellView> {
  const paths = await resolveSandboxPaths(shell.hidden);
  const host = { ...shell, hidden: paths.hidden };
  const [found, mounts] = await Promise.all([findShellPrograms(host), findLoaderMounts(host)]);
  const base = { ...paths, mounts };
  const trials = found
    .filter(({ kind, provision, isLost }) => provision && isLost === undefined && !(kind.isSlow && provision.bin))
    .map(({ name, kind }) => `${name} ${kind.versionArg ?? '--version'} >/dev/null 2>&1 || echo ${name}`);
  const broken = (await run(trials.join('\n'), addPrograms(base, found))).split('\n');
  const programs = await Promise.all(
    found.map(async (program) => (broken.includes(program.name) ? replaceProgram(program, host) : program)),
  );
  return { host, places: addPrograms(base, programs), programs };
}

/** Returns a note for each lost program that the command uses, or that its output names if it failed. */
export function describeLostPrograms({ programs }: ShellView, argv: readonly string[], failure: string): string[] {
  const command = argv.join(' ');
  const words = new Set(`${command} ${failure}`.match(/[\w.+-]*[\w+]/g));
  return programs
    .filter(({ name, kind, isLost }) => isLost && (words.has(name) || kind.usedBy?.test(command)))
    .map(({ name, path, provision }) => {
      const actual = provision === undefined ? `has no ${name}` : `uses ${provision.file} as ${name}`;
      return `${PROGRAM_NOTE} ${path} without other files of this machine, so it ${actual}. Install ${name} below /usr, or in a directory of its own.`;
    });
}

function addPrograms(base: SandboxPaths, programs: readonly ShellProgram[]): SandboxPaths {
  const provided = programs.flatMap(({ name, kind, provision }) => (provision ? [{ name, kind, ...provision }] : []));
  const mounts = [...(base.mounts ?? []), ...provided.flatMap((each) => each.mounts)];
  const mounted = mounts.flatMap(listMountedPaths);
  const isAbsent = (path: string) => !isSystemPath(path) && !mounted.some((dir) => isAtOrInside(path, dir));
  const links = provided.flatMap(({ name, file, links = {} }) => [
    [join(SHELL_PROGRAMS_DIR, name), file],
    ...Object.entries(links).filter(([path]) => isAbsent(path)),
  ]);
  const bins = provided.flatMap(({ kind, bin }) => (kind.sharesBin && bin ? [bin] : []));
  const binDirs = [SHELL_PROGRAMS_DIR, ...new Set(bins).difference(new Set(STANDARD_BIN_DIRS))];
  return { ...base, mounts, links: Object.fromEntries(links), binDirs };
}
