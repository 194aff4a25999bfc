import { posix } from 'node:path';
import { asObject } from '#lib/json.ts';
import { folderOf, isAtOrBelow } from '#lib/repository-paths.ts';
import { findCargoRoot, readCargoManifest } from '#protocols/repositories/cargo-workspace.ts';
import { MAX_WHOLE_SUITE_CRATES } from '#protocols/work/proof.ts';
import { readCargoAccess } from '../registries/access/cargo.ts';
import type { InstallSession, StepOptions } from '../registries/session.ts';
import { PACKAGES_DIR, WORK_DIR } from '../sandbox-args.ts';
import {
  type Dependency,
  describeFailure,
  type Ecosystem,
  findFolders,
  type InstallOutcome,
  limitFolders,
  type Project,
} from './ecosystem.ts';
import { findNearest } from './pins.ts';
import { chooseRust } from './rust-toolchain.ts';

const DEPENDENCY_KINDS = ['dependencies', 'dev-dependencies', 'build-dependencies'];
/** Crates for other systems are often larger than all the rest. */
const FETCH = 'cargo fetch --target "$(rustc -vV | sed -n "s/^host: //p")"';
/** Outside the working tree, which the cache does not keep. */
const TARGET_ENV = { CARGO_TARGET_DIR: `${PACKAGES_DIR}/cargo-target` };
const WRAPPER_FILE = '/tmp/rustc-dependencies';
/**
 * Refuses to compile the repository's own crates. Cargo trusts modification times, so a later run could mistake their
 * output for that of its own files.
 */
const WRAPPER = `#!/bin/sh
case "$CARGO_MANIFEST_DIR/" in ${WORK_DIR}/*) exit 1 ;; esac
exec "$@"
`;
/** The options of `cargo test` that decide which dependencies it needs. */
const SELECTION = /(?<= )(?:(?:-p|--package|--features) \w[\w@+.,:#/-]*|--(?:all|no-default)-features)(?= |$)/g;

/** A focus selects the directories of the crates that test it. */
export const CARGO: Ecosystem = {
  name: 'Rust',
  manifest: /(?:^|\/)(?:Cargo\.(?:toml|lock)|\.cargo\/config(?:\.toml)?)$/,
  pinFile: /(?:^|\/)rust-toolchain(?:\.toml)?$/,
  lockFile: /(?:^|\/)Cargo\.lock$/,
  runtimeKinds: ['rust'],
  // Debug information and incremental state would fill the sandbox's disk.
  env: { CARGO_HOME: `${PACKAGES_DIR}/cargo`, CARGO_INCREMENTAL: '0', CARGO_PROFILE_DEV_DEBUG: 'false' },
  offlineEnv: { CARGO_NET_OFFLINE: 'true' },
  keeps: 'cache',
  readAccess: readCargoAccess,
  isUsed: (project) => findRoots(project).length > 0,
  select: selectCrates,
  selectRuntime: (project) => chooseRust(project, listFolders(project)).runtime,
  listDependencies: (project) =>
    project.manifests.flatMap(({ path }) => {
      const file = path.endsWith('Cargo.toml') ? readCargoManifest(folderOf(path), project) : {};
      const tables = [file, file.workspace, ...Object.values(asObject(file.target))].flatMap((each) =>
        DEPENDENCY_KINDS.map((kind) => asObject(asObject(each)[kind])),
      );
      return tables
        .flatMap(Object.entries)
        .map(([name, spec]): Dependency => [String(asObject(spec).package ?? name), `${path} ${JSON.stringify(spec)}`]);
    }),
  async install(session, project) {
    const { kept, problems } = limitFolders(listFolders(project));
    const lacking: string[] = [];
    for (const folder of kept) {
      const failure = await fetchCrates(session, project.selected && selectPackage(project, folder), { folder });
      lacking.push(...(failure.lacking ?? []));
      problems.push(...(failure.problems ?? []));
    }
    const { notes } = chooseRust(project, listFolders(project));
    return { lacking, problems, notes, env: project.selected && TARGET_ENV };
  },
  /** Only with a focus: all dependencies of a large workspace would not fit. */
  async compile(session, project, { env }) {
    for (const folder of project.selected ?? [])
      await compileDependencies(session, selectPackage(project, folder), { folder, env });
    // A proof runs all their tests too, with other features. Cargo downloads what that needs.
    for (const folder of listSmallWorkspaces(project))
      await compileDependencies(session, ['--workspace'], { folder, env });
    return [];
  },
  extension: {
    isNeeded: (output) => /attempting to make an HTTP request|no matching package named/.test(output),
    async install(session, { argv, folder }, env) {
      const command = argv.join(' ').replaceAll('"$PWD"', posix.join(WORK_DIR, folder ?? ''));
      const selection = command.match(SELECTION)?.flatMap((option) => option.split(' '));
      const args = / --(?:workspace|all)(?: |$)/.test(command) ? undefined : selection;
      const { problems = [] } = await fetchCrates(session, args, { folder, env });
      if (args !== undefined && problems.length === 0) await compileDependencies(session, args, { folder, env });
      return problems;
    },
  },
};

/** A crate without integration tests is usually tested through the crate at the root of its workspace. */
function selectCrates(project: Project, focus: string): string[] | undefined {
  const manifest = focus.endsWith('.rs') ? findNearest(project, folderOf(focus), 'Cargo.toml') : undefined;
  const own = folderOf(manifest?.path ?? '');
  if (manifest === undefined || readName(project, own) === undefined) return undefined;
  if (project.paths.some((path) => isAtOrBelow(path, posix.join(own, 'tests')))) return [own];
  const roots = findRoots(project).filter((root) => isAtOrBelow(own, root) && readName(project, root) !== undefined);
  return [...new Set([own, ...roots])];
}

/** Returns the roots around the selected crates that have members, but only a few. */
function listSmallWorkspaces(project: Project): string[] {
  const crates = findFolders(project, /^Cargo\.toml$/);
  return findRoots(project).filter((root) => {
    const members = crates.filter((folder) => folder !== root && findCargoRoot(folder, project) === root).length;
    const isSelected = project.selected?.some((folder) => findCargoRoot(folder, project) === root);
    return isSelected && members > 0 && members <= MAX_WHOLE_SUITE_CRATES;
  });
}

function listFolders(project: Project): readonly string[] {
  return project.selected ?? findRoots(project);
}

function readName(project: Project, folder: string): string | undefined {
  const { name } = asObject(readCargoManifest(folder, project).package);
  return typeof name === 'string' ? name : undefined;
}

/** The name alone is ambiguous if the crate's tests depend on a published version of it. */
function selectPackage(project: Project, folder: string): string[] {
  return [`--package=file://${posix.join(WORK_DIR, folder)}#${readName(project, folder)}`];
}

/** @param selection options that select packages and features; undefined for the whole workspace */
async function fetchCrates(
  session: InstallSession,
  selection: readonly string[] | undefined,
  { folder = '', env }: StepOptions,
): Promise<InstallOutcome> {
  // `cargo fetch` cannot select packages. `cargo tree` downloads what their tests need.
  const argv = selection === undefined ? ['sh', '-c', FETCH] : ['cargo', 'tree', '--depth=0', ...selection];
  const result = await session.run(argv, { folder, env: { ...env, CARGO_NET_RETRY: '1' } });
  if (result.ok) return {};
  const name = /no matching package (?:named|found\s+searched package name:) `([\w-]+)`/.exec(result.output)?.[1];
  return {
    lacking: [name ?? 'the crates of Cargo.toml'],
    problems: [describeFailure(selection === undefined ? 'cargo fetch' : 'cargo tree', folder, result)],
  };
}

/** The build always fails, at the repository's own crates. Each run compiles whatever is still missing. */
async function compileDependencies(
  session: InstallSession,
  selection: readonly string[],
  { folder, env }: StepOptions,
): Promise<void> {
  await session.write(WRAPPER_FILE, WRAPPER, '755');
  await session.run(['cargo', 'build', '--tests', '--profile=test', '--keep-going', ...selection], {
    folder,
    env: { ...env, RUSTC_WRAPPER: WRAPPER_FILE },
  });
}

/** A workspace covers its members. Fuzz targets have no tests, and so need no packages. */
function findRoots(project: Project): string[] {
  const isFuzzer = (folder: string) =>
    asObject(asObject(readCargoManifest(folder, project).package).metadata)['cargo-fuzz'];
  return findFolders(project, /^Cargo\.toml$/).filter(
    (each) => findCargoRoot(each, project) === each && !isFuzzer(each),
  );
}
