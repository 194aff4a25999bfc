// Stand-ins for official images, so that tests need no image registry. Each has the user, the entry point and the
// variables that https://hub.docker.com/_/NAME documents, and its language from npm's registry, Go's module
// proxy or conda-forge.
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DEFAULT_VERSIONS } from '../../../daemon/adapters/sandbox/workspace/packages/default-versions.ts';
import { condaPrefix } from '../../rigs/conda.ts';
import { findGo } from '../../rigs/go-programs.ts';
import { cached } from '../../shared/cached.ts';
import { runProgram } from '../../shared/run-program.ts';
import { cachedImage } from './cached-image.ts';
import { gatherProgram } from './gather-program.ts';
import { gatherShell } from './gather-shell.ts';
import { listPackageVersions } from './inventory.ts';

export const LANGUAGE_IMAGES = {
  node: `node:${DEFAULT_VERSIONS.node}`,
  go: `golang:${DEFAULT_VERSIONS.go}`,
  python: `python:${DEFAULT_VERSIONS.python}`,
  postgres: 'postgres:18',
} as const;

const NPM = 'npm@11.21.3';
const GO_TOOLCHAIN = 'go1.27.5';
const PYTHON = { python: '3.15.1' };
const WHEELS = ['pg8000==1.31.8', 'scramp==1.5.0', 'asn1crypto==1.5.1', 'python-dateutil==4.0.0', 'tzdata==2026.6'];
const ROOT_USER = '0:0';
const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const ENTRYPOINT = '/usr/local/bin/docker-entrypoint.sh';
const PGDATA = '/var/lib/postgresql/18/docker';

/** Like the original, requires a password, and opens its port only after the database is created. */
const POSTGRES_ENTRYPOINT = `#!/bin/bash
set -e
[ $# -gt 0 ] || set -- postgres
[ "\${1:0:1}" != - ] || set -- postgres "$@"
if [ -z "$POSTGRES_PASSWORD" ]; then
  echo 'Error: Database is uninitialized and superuser password is not specified.' >&2
  exit 1
fi
user=\${POSTGRES_USER:-postgres}
mkdir -p "$PGDATA"
initdb --username="$user" --pwfile=<(printf '%s\\n' "$POSTGRES_PASSWORD") --auth=scram-sha-256 --encoding=UTF8
[ "\${POSTGRES_DB:-$user}" = postgres ] || postgres --single postgres <<< "CREATE DATABASE \\"\${POSTGRES_DB:-$user}\\""
exec "$@" -c listen_addresses='*'
`;

export function nodeImage(): Promise<string> {
  const image = { name: LANGUAGE_IMAGES.node, user: ROOT_USER, entrypoint: [ENTRYPOINT], env: { PATH } };
  return cachedImage(image, [process.version, NPM, listPackageVersions()], (root) => {
    gatherShell(root);
    gatherProgram(root, process.execPath, '/usr/local/bin/node');
    runProgram('npm', ['install', '--global', '--ignore-scripts', '--prefix', join(root, 'usr/local'), NPM]);
    writeFileSync(join(root, ENTRYPOINT), '#!/bin/sh\n[ $# -gt 0 ] || set -- node\nexec "$@"\n', { mode: 0o755 });
  });
}

export async function goImage(): Promise<string> {
  // Go downloads this toolchain unless it is the installed one.
  const goRoot = runProgram(await findGo(), ['env', 'GOROOT'], { env: { ...process.env, GOTOOLCHAIN: GO_TOOLCHAIN } });
  const env = { PATH: `/go/bin:/usr/local/go/bin:${PATH}`, GOPATH: '/go', GOTOOLCHAIN: 'local' };
  const image = { name: LANGUAGE_IMAGES.go, user: ROOT_USER, entrypoint: [], workdir: '/go', env };
  return cachedImage(image, [GO_TOOLCHAIN, listPackageVersions()], (root) => {
    gatherShell(root);
    const target = join(root, 'usr/local/go');
    mkdirSync(target, { recursive: true });
    runProgram('cp', ['--recursive', '--dereference', `${goRoot.trim()}/.`, target]);
    // A downloaded toolchain is read-only, so its copy could not be removed.
    runProgram('chmod', ['--recursive', 'u+w', target]);
    runProgram('install', ['--directory', '--mode=1777', join(root, 'go')]);
  });
}

export async function pythonImage(): Promise<string> {
  const prefix = await condaPrefix('python', PYTHON);
  const image = { name: LANGUAGE_IMAGES.python, user: ROOT_USER, entrypoint: [], env: { PATH } };
  return cachedImage(image, [prefix, listPackageVersions()], (root) => {
    copyPrefix(prefix, root);
    writeFileSync(join(root, 'usr/local/bin/pip'), '#!/bin/sh\nexec /usr/local/bin/python3 -m pip "$@"\n', {
      mode: 0o755,
    });
  });
}

export async function postgresImage(): Promise<string> {
  const prefix = await condaPrefix('postgresql', { postgresql: '18.6' });
  const image = { name: LANGUAGE_IMAGES.postgres, user: ROOT_USER, entrypoint: [ENTRYPOINT], env: { PATH, PGDATA } };
  return cachedImage(image, [prefix, POSTGRES_ENTRYPOINT, listPackageVersions()], (root) => {
    copyPrefix(prefix, root);
    // The server looks for time zones where conda first installed it.
    const [, first = ''] = /--prefix=([^' ]+)/.exec(runProgram(join(prefix, 'bin/pg_config'), ['--configure'])) ?? [];
    mkdirSync(dirname(join(root, first)), { recursive: true });
    symlinkSync('/usr/local', join(root, first));
    for (const [file, line] of [
      ['etc/passwd', 'postgres:x:999:999::/var/lib/postgresql:/bin/bash\n'],
      ['etc/group', 'postgres:x:999:\n'],
    ] as const)
      writeFileSync(join(root, file), readFileSync(join(root, file), 'utf8') + line);
    runProgram('install', ['--directory', '--mode=1777', join(root, 'var/lib/postgresql')]);
    writeFileSync(join(root, ENTRYPOINT), POSTGRES_ENTRYPOINT, { mode: 0o755 });
  });
}

/** Returns a directory with the wheels of a client for PostgreSQL, for a package index inside a cluster's network. */
export async function pythonWheels(): Promise<string> {
  const python = join(await condaPrefix('python', PYTHON), 'bin/python3');
  return cached('wheels', WHEELS, (part) => {
    runProgram(python, ['-m', 'pip', 'download', '--quiet', '--no-deps', '--dest', part, ...WHEELS]);
  });
}

function copyPrefix(prefix: string, root: string): void {
  gatherShell(root);
  // What conda's programs expect of the system.
  const libraries = runProgram('dpkg', ['--listfiles', 'libc6']).split('\n');
  for (const file of libraries.filter((each) => /\/lib(?:m|dl|pthread|rt|util|resolv)\.so\.\d$/.test(each)))
    gatherProgram(root, file);
  mkdirSync(join(root, 'usr/local'), { recursive: true });
  runProgram('cp', ['--archive', `${prefix}/.`, join(root, 'usr/local')]);
}
