import { asObject } from '#lib/json.ts';
import { listAncestors } from '#lib/repository-paths.ts';
import { parseToml } from '#lib/toml.ts';
import { compareVersions } from '#lib/versions.ts';
import type { InstalledRuntime } from '../../shared/runtimes.ts';
import { findNewestOfCi, isUsedByCi, LATEST } from './ci-versions.ts';
import { DEFAULT_VERSIONS } from './default-versions.ts';
import type { Project } from './ecosystem.ts';
import { findNearest, matchesPin, type Pin, parseVersion, readToolPin } from './pins.ts';

// https://rust-lang.github.io/rustup/overrides.html#the-toolchain-file

export interface RustChoice {
  /** Undefined if no Rust is installed. */
  readonly runtime: InstalledRuntime | undefined;
  /** Why it is not the required one. */
  readonly notes: readonly string[];
}

/** A version or a channel, without the host that may follow it. A path or a custom toolchain does not match. */
const CHANNEL = /^(\d+\.\d+(?:\.\d+)?|stable|(?:beta|nightly)(?:-\d{4}-\d\d-\d\d)?)(?:-[a-z][\w-]*)?$/;

/**
 * Chooses among the installed toolchains, because crates.io offers none: the pinned one, else one that is new enough.
 * @param folders of the crates to test
 */
export function chooseRust(project: Project, folders: readonly string[]): RustChoice {
  const { runtimes = [] } = project;
  const pin = readPin(project, folders[0] ?? '');
  const pinned = pin && runtimes.find((runtime) => fits(runtime, pin.version));
  if (pinned !== undefined) return { runtime: pinned, notes: [] };
  const [minimum] = folders
    .flatMap((folder) => readMinimum(project, folder) ?? [])
    .toSorted((a, b) => compareVersions(b.version, a.version));
  const usable = runtimes.filter(({ version }) => !minimum || compareVersions(version, minimum.version) >= 0);
  const releases = usable.filter((each) => each.isDefault || !isPrerelease(each));
  const runtime =
    releases.find(({ version }) => isUsedByCi(project, version)) ?? releases[0] ?? usable[0] ?? runtimes[0];
  const unmet = pin ?? (usable.length === 0 ? minimum : undefined);
  if (unmet === undefined) return { runtime, notes: [] };
  const required = `${unmet.path} requires Rust ${unmet.version}${unmet === minimum ? ' or later' : ''}`;
  const actual = runtime === undefined ? 'no Rust is installed' : `the tests run with Rust ${runtime.version}`;
  return { runtime, notes: [`${required}, but ${actual}. Run \`rustup toolchain install ${unmet.version}\`.`] };
}

/** Returns the release that the root pins, else that of CI, else one that is new enough; `LATEST` for a channel. */
export function findRustVersion(project: Project): string {
  const minimum = readMinimum(project, '')?.version ?? '0';
  const named = readPin(project, '')?.version ?? findNewestOfCi(project, minimum);
  if (named !== undefined) return parseVersion(named) ?? LATEST;
  return compareVersions(minimum, DEFAULT_VERSIONS.rust) > 0 ? minimum : DEFAULT_VERSIONS.rust;
}

function readPin(project: Project, folder: string): Pin | undefined {
  const [file] = ['rust-toolchain', 'rust-toolchain.toml']
    .flatMap((name) => findNearest(project, folder, name) ?? [])
    .toSorted((a, b) => b.path.lastIndexOf('/') - a.path.lastIndexOf('/'));
  const { channel = file?.text.trim() } = asObject(parseToml(file?.text).toolchain);
  const version = CHANNEL.exec(String(channel))?.[1];
  return file && version ? { version, path: file.path } : readToolPin(project, ['rust'], folder);
}

/** A workspace's `rust-version` applies to its root, and to the members that inherit it. */
function readMinimum(project: Project, folder: string): Pin | undefined {
  for (const each of listAncestors(folder)) {
    const file = findNearest(project, each, 'Cargo.toml');
    const manifest = parseToml(file?.text);
    const own = each === folder ? asObject(manifest.package)['rust-version'] : { workspace: true };
    const version = parseVersion(own) ?? parseVersion(asObject(asObject(manifest.workspace).package)['rust-version']);
    if (file !== undefined && version !== undefined) return { version, path: file.path };
    if (own === undefined) return undefined;
  }
  return undefined;
}

function fits(runtime: InstalledRuntime, channel: string): boolean {
  if (/^(?:beta|nightly)/.test(channel)) return readChannel(runtime) === channel;
  return !isPrerelease(runtime) && (channel === 'stable' || matchesPin(runtime.version, channel));
}

function isPrerelease(runtime: InstalledRuntime): boolean {
  return /^(?:beta|nightly)/.test(readChannel(runtime) ?? '');
}

/** rustup names the directory of a toolchain after its channel. */
function readChannel({ program }: InstalledRuntime): string | undefined {
  return CHANNEL.exec(program.split('/').at(-3) ?? '')?.[1];
}
