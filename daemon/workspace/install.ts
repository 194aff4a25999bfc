import { execFile } from 'node:child_process';
import { access, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import * as z from 'zod';
import type { BaseFile } from '../../roles/ports/workspace.ts';
import { buildProxyVariables, writeCaBundle } from '../network/child-variables.ts';
import { LOOPBACK } from '../network/proxy-router.ts';
import { getProcessNetwork, hideProxySecrets } from '../network/settings.ts';

/**
 * Variables that say how an organisation reaches its registries. Installers get nothing else of the node's environment.
 * Values that the node cannot use, such as a SOCKS proxy, are passed as they are: an installer may know them.
 */
const PASSTHROUGH_ENV = [
  'HTTP_PROXY',
  'HTTPS_PROXY',
  'NO_PROXY',
  'NODE_EXTRA_CA_CERTS',
  'SSL_CERT_FILE',
  'SSL_CERT_DIR',
];
const INSTALL_TIMEOUT_MS = 5 * 60_000;

/** Size limit for installed packages, which are kept in memory while tests run. */
export const MAX_PACKAGE_BYTES = 2 ** 30;

export interface ManifestText {
  readonly path: string;
  readonly text: string;
}

export interface InstallCall {
  readonly cwd: string;
  readonly home: string;
  readonly path: string;
  /** Further variables of this process to pass on. */
  readonly passed: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
}

export interface InstallerResult {
  readonly ok: boolean;
  /** Output of the program; after a failure, preferably its error output. */
  readonly output: string;
}

/** Runs a package manager in a minimal environment. It must run no code of a package: it has the proxy's password. */
export async function runInstaller(
  program: string,
  args: readonly string[],
  call: InstallCall,
): Promise<InstallerResult> {
  const { cwd, home, path, signal } = call;
  const inherited = [...PASSTHROUGH_ENV, ...call.passed].flatMap((name) => {
    const value = process.env[name] ?? process.env[name.toLowerCase()];
    return value === undefined ? [] : [[name, value]];
  });
  const settings = getProcessNetwork();
  const network = {
    ...buildProxyVariables(settings.proxies, [...settings.noProxy, ...LOOPBACK]),
    ...(await writeCaBundle(home)),
    NODE_USE_SYSTEM_CA: '1',
  };
  const env = { ...Object.fromEntries(inherited), ...network, HOME: home, PATH: path, LANG: 'C.UTF-8', ...call.env };
  return new Promise((done) => {
    execFile(
      program,
      args,
      { cwd, env, signal, timeout: INSTALL_TIMEOUT_MS, maxBuffer: 2 ** 24 },
      (error, stdout, stderr) => {
        const output =
          (error === null ? [stdout, stderr] : [stderr, stdout]).map((text) => text.trim()).find(Boolean) ?? '';
        done({ ok: error === null, output: hideProxySecrets(output || (error?.message ?? ''), settings) });
      },
    );
  });
}

export function readTexts(files: readonly BaseFile[]): Promise<ManifestText[]> {
  return Promise.all(files.map(async ({ path, read }) => ({ path, text: await read() })));
}

/** Replaces the folder with one that holds exactly these files. */
export async function writeFiles(dir: string, files: readonly ManifestText[]): Promise<void> {
  await rm(dir, { recursive: true, force: true });
  for (const { path, text } of files) {
    const file = join(dir, path);
    await mkdir(dirname(file), { recursive: true, mode: 0o700 });
    await writeFile(file, text);
  }
}

export async function exists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}

const NamesSchema = z.array(z.string());

/**
 * Installs packages once for each workspace, and stores the names of missing ones in `file`. An interrupted
 * installation is repeated.
 * @returns names of missing packages
 */
export async function installOnce(
  file: string,
  signal: AbortSignal,
  install: () => Promise<readonly string[]>,
): Promise<readonly string[]> {
  if (await exists(file)) return NamesSchema.parse(JSON.parse(await readFile(file, 'utf8')));
  const lacking = await install();
  if (signal.aborted) return lacking;
  await writeFile(`${file}.new`, JSON.stringify(lacking));
  await rename(`${file}.new`, file);
  return lacking;
}
