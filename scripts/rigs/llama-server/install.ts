import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { runProgram } from '../../shared/run-program.ts';

/** How to start llama-server; its own arguments follow `args`. */
export interface Installed {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** Most machines run an older Debian release without this package. Packages of newer suites work there too. */
const SUITES = ['testing', 'sid'] as const;
const PACKAGE = 'llama.cpp-tools';
const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';
const ARCHIVE = 'http://deb.debian.org/debian';
/** For an unresponsive archive. */
const TIMEOUT = { timeout: 300_000 };

/** For each architecture, the loader and the backend that every processor supports. */
const MACHINES: Readonly<Record<string, { arch: string; triple: string; loader: string; backend: string }>> = {
  x64: {
    arch: 'amd64',
    triple: 'x86_64-linux-gnu',
    loader: 'ld-linux-x86-64.so.2',
    backend: 'libggml-cpu-x64.so',
  },
};

/** Not part of the sources; removed together with the packages. */
const LLAMA_DIR = resolve(import.meta.dirname, '../../../node_modules/.cache/llama-server');

/**
 * Installs Debian's llama-server with all its dependencies, including the loader and the C library, into a separate
 * directory. System packages are neither used nor changed, and root is not needed. Runs once, and downloads 20 MB.
 */
export function installLlamaServer(): void {
  if (!existsSync(rootOf(LLAMA_DIR))) install(LLAMA_DIR, thisMachine().arch);
}

/** Returns how to start the installed llama-server. @throws Error if it is not installed */
export function llamaServer(): Installed {
  const root = rootOf(LLAMA_DIR);
  const { triple, loader, backend } = thisMachine();
  if (!existsSync(root))
    throw new Error('this test needs llama-server: install it with npm run suite -- --install agents');
  const libraries = join(root, 'usr/lib', triple);
  const backends = join(libraries, 'ggml/backends0');
  const paths = [libraries, join(libraries, 'llama'), backends].join(':');
  return {
    command: join(libraries, loader),
    args: ['--library-path', paths, join(root, 'usr/bin/llama-server')],
    env: { GGML_BACKEND_PATH: join(backends, backend) },
  };
}

function rootOf(dir: string): string {
  return join(dir, 'root');
}

function thisMachine() {
  const machine = MACHINES[process.arch];
  if (machine !== undefined && process.platform === 'linux') return machine;
  throw new Error(`llama-server is fetched for Linux on x64 only, and this is ${process.platform} on ${process.arch}`);
}

function install(dir: string, arch: string): void {
  if (!existsSync(KEYRING)) {
    throw new Error(
      `Debian's archive cannot be verified without ${KEYRING}: sudo apt-get install debian-archive-keyring`,
    );
  }
  const archives = SUITES.reduce<string | undefined>((found, suite) => found ?? download(dir, suite, arch), undefined);
  if (archives === undefined) throw new Error(`cannot download ${PACKAGE} from Debian ${SUITES.join(' or ')}`);
  const part = join(dir, 'root.part');
  rmSync(part, { recursive: true, force: true });
  mkdirSync(part, { recursive: true });
  for (const file of readdirSync(archives).filter((name) => name.endsWith('.deb'))) {
    runProgram('dpkg-deb', ['-x', join(archives, file), part], TIMEOUT);
  }
  // The directory is either complete or absent, so an interrupted installation starts again.
  renameSync(part, rootOf(dir));
}

/**
 * Makes apt assume that nothing is installed, so that it downloads all dependencies. Returns undefined if the suite
 * does not have the package.
 */
function download(dir: string, suite: string, arch: string): string | undefined {
  const apt = join(dir, `apt-${suite}`);
  for (const folder of ['etc/apt.conf.d', 'etc/preferences.d', 'state/lists/partial', 'cache/archives/partial']) {
    mkdirSync(join(apt, folder), { recursive: true });
  }
  writeFileSync(join(apt, 'etc/sources.list'), `deb [signed-by=${KEYRING}] ${ARCHIVE} ${suite} main\n`);
  writeFileSync(join(apt, 'state/status'), '');
  const options = {
    'Dir::Etc': join(apt, 'etc'),
    'Dir::State': join(apt, 'state'),
    'Dir::State::status': join(apt, 'state/status'),
    'Dir::Cache': join(apt, 'cache'),
    'APT::Architecture': arch,
    'APT::Architectures': arch,
    'APT::Install-Recommends': 'false',
    'APT::Sandbox::User': 'root',
    'Acquire::Languages': 'none',
    'Acquire::Retries': '3',
    'Acquire::IndexTargets::deb::DEP-11::DefaultEnabled': 'false',
  };
  const given = Object.entries(options).flatMap(([name, value]) => ['-o', `${name}=${value}`]);
  runProgram('apt-get', [...given, 'update'], TIMEOUT);
  const wanted = ['install', '--download-only', '--yes', PACKAGE];
  const { status } = spawnSync('apt-get', [...given, ...wanted], { encoding: 'utf8', ...TIMEOUT });
  return status === 0 ? join(apt, 'cache/archives') : undefined;
}
