import { posix } from 'node:path';
import { folderOf } from '#lib/repository-paths.ts';
import { compareVersions } from '#lib/versions.ts';
import type { InstalledRuntime } from '../../shared/runtimes.ts';
import type { InstallSession } from '../registries/session.ts';
import { findNewestOfCi, isUsedByCi } from './ci-versions.ts';
import { describeFailure, type InstallOutcome, type ManifestText, type Project } from './ecosystem.ts';
import { describeMismatch, findNearest, matchesPin, type Pin, parseVersion, readToolPin } from './pins.ts';

// https://go.dev/doc/toolchain

/** What the modules of one installation require. */
interface Requirement {
  readonly pin: Pin | undefined;
  readonly minimum: Pin | undefined;
}

/** Outside any module, whose go.mod the installed Go may be too old to read. */
const OUTSIDE = '../tmp';
const DOWNLOADED_ROOT = /^\/\S+\/golang\.org\/toolchain@[\w.-]+$/m;
const NO_CHECKSUMS = 'Go downloads a toolchain only with a checksum database, which GOSUMDB=off disables.';

/** Returns the installed Go that is pinned or that CI uses, else one that is new enough, else the default. */
export function selectGo(project: Project, modules: readonly ManifestText[]): InstalledRuntime | undefined {
  const { pin, minimum } = readRequirement(project, modules);
  const { runtimes = [] } = project;
  const usable = runtimes.filter(({ version }) => isAtLeast(version, minimum));
  const isWanted = (version: string) => (pin ? matchesPin(version, pin.version) : isUsedByCi(project, version));
  return usable.find(({ version }) => isWanted(version)) ?? usable[0] ?? runtimes[0];
}

/** Returns the pinned version of all modules, else that of CI, else their minimum. */
export function findGoVersion(project: Project): string | undefined {
  const { pin, minimum } = readRequirement(
    project,
    project.manifests.filter(({ path }) => path.endsWith('go.mod')),
  );
  return pin?.version ?? findNewestOfCi(project, minimum?.version) ?? minimum?.version;
}

/** Downloads the required Go from the module proxy, unless it is installed. */
export async function provideGo(
  session: InstallSession,
  project: Project,
  modules: readonly ManifestText[],
): Promise<Pick<InstallOutcome, 'env' | 'notes'>> {
  const { pin, minimum } = readRequirement(project, modules);
  const installed = selectGo(project, modules)?.version;
  const wanted = pin ?? minimum;
  if (wanted === undefined) return {};
  if (installed === undefined) return { notes: [describeMismatch('Go', wanted, undefined)] };
  if (isAtLeast(installed, minimum) && (pin === undefined || matchesPin(installed, pin.version))) return {};
  const result = await download(session, wanted.version);
  if ('root' in result) return { env: { PATH: `${result.root}/bin` } };
  return { notes: [`${describeMismatch('Go', wanted, installed)} ${result.problem}`] };
}

/** Go verifies the download. Without a checksum database it rejects every toolchain, and so does mindmesh. */
async function download(session: InstallSession, version: string): Promise<{ root: string } | { problem: string }> {
  const run = (args: readonly string[], env = {}) => session.run(['go', ...args], { folder: OUTSIDE, env });
  if ((await run(['env', 'GOSUMDB'])).output === 'off') return { problem: NO_CHECKSUMS };
  let release = version;
  if (version.split('.').length < 3) {
    const { output } = await run(['list', '-m', '-f', '{{.Version}}', `go@${version}`]);
    release = /^\d+\.\d+\.\d+$/m.exec(output)?.[0] ?? `${version}.0`;
  }
  session.report(`fetching Go ${release}`);
  const result = await run(['env', 'GOROOT'], { GOTOOLCHAIN: `go${release}` });
  const root = result.ok ? DOWNLOADED_ROOT.exec(result.output)?.[0] : undefined;
  return root === undefined ? { problem: describeFailure(`The download of Go ${release}`, '', result) } : { root };
}

/** The `go` lines are minimums. A pin below them is outdated, because that Go cannot build the modules. */
function readRequirement(project: Project, modules: readonly ManifestText[]): Requirement {
  const [first] = modules.toSorted((a, b) => a.path.split('/').length - b.path.split('/').length);
  const folder = folderOf(first?.path ?? '');
  const workspace = findGoWorkspace(folder, project);
  const minimum = [workspace, ...modules]
    .flatMap((file) => readPin(file, /^go[ \t]+(\d+(?:\.\d+)*)/m) ?? [])
    .toSorted((a, b) => compareVersions(b.version, a.version))[0];
  const pins = [
    readPin(findNearest(project, folder, '.go-version'), /^\s*(\S+)/),
    readToolPin(project, ['go', 'golang'], folder),
    ...[workspace, first].map((file) => readPin(file, /^toolchain[ \t]+(\S+)/m)),
  ];
  const isUsable = ({ version }: Pin) => isAtLeast(version, minimum) || matchesPin(minimum?.version ?? '', version);
  return { pin: pins.find((pin) => pin !== undefined && isUsable(pin)), minimum };
}

function readPin(file: ManifestText | undefined, pattern: RegExp): Pin | undefined {
  const version = parseVersion(pattern.exec(file?.text ?? '')?.[1]);
  return file === undefined || version === undefined ? undefined : { version, path: file.path };
}

function isAtLeast(version: string, minimum: Pin | undefined): boolean {
  return minimum === undefined || compareVersions(version, minimum.version) >= 0;
}

/** Returns the go.work that lists the module in this directory. */
export function findGoWorkspace(folder: string, project: Project): ManifestText | undefined {
  const file = findNearest(project, folder, 'go.work');
  const words = file?.text.replaceAll(/\/\/.*|=>.*/g, '').match(/[^\s()"]+/g) ?? [];
  const isModule = (word: string) => posix.join('/', folderOf(file?.path ?? ''), word, '.') === posix.join('/', folder);
  return words.some(isModule) ? file : undefined;
}
