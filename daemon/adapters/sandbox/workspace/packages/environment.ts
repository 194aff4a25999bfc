import { isAtOrBelow } from '#lib/repository-paths.ts';
import type { Toolchain } from '../../shared/bubblewrap-args.ts';
import { STANDARD_BIN_DIRS } from '../../shared/toolchains.ts';
import type { Ecosystem } from './ecosystem.ts';
import type { Installation } from './package-cache.ts';

export interface Installed {
  readonly ecosystem: Ecosystem;
  readonly installation: Installation;
  readonly path: string;
  /** Of the runtime that the ecosystem selected, unless that is the default. */
  readonly toolchain: Toolchain | undefined;
}

/** Returns the variables of a command that runs in `folder`. */
export function buildEnv(installed: readonly Installed[], folder: string): Record<string, string> {
  const envs = installed.flatMap(({ ecosystem, toolchain, installation: { env = {}, envByFolder } }) => {
    const folders = Object.keys(envByFolder);
    const nearest = folders.filter((each) => isAtOrBelow(folder, each)).sort((a, b) => b.length - a.length)[0];
    // A command above all projects, such as make, still needs their package manager.
    const { PATH } = envByFolder[folders[0] ?? ''] ?? {};
    const own = nearest === undefined ? { ...(PATH && { PATH }) } : (envByFolder[nearest] ?? {});
    return [toToolchainEnv(toolchain), ecosystem.env, env, own];
  });
  return mergeEnvs(envs);
}

/** Later variables replace earlier ones, and later directories in `PATH` are searched first. */
export function mergeEnvs(envs: readonly Readonly<Record<string, string>>[]): Record<string, string> {
  const path = envs
    .flatMap(({ PATH }) => PATH ?? [])
    .reverse()
    .join(':');
  return Object.assign({}, ...envs, path === '' ? {} : { PATH: path });
}

/** A system directory stays last in `PATH`, because it also has the programs of other languages. */
export function toToolchainEnv(toolchain: Toolchain | undefined): Record<string, string> {
  return toolchain === undefined || STANDARD_BIN_DIRS.includes(toolchain.bin) ? {} : { PATH: toolchain.bin };
}
