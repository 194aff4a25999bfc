import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { SCRIPT_BYTES } from '../../../scripts/build/packages/one-file-format.js';
import { runProgram } from '../../../scripts/shared/run-program.ts';
import { needTool } from '../need.ts';
import { newcomer } from '../newcomer.ts';

type Variables = Readonly<Record<string, string>>;
type Route = Buffer | string | ((response: ServerResponse, request: IncomingMessage) => void);

const ROOT = resolve(import.meta.dirname, '../../..');
const PINS = 'build/packages/pinned-node.js';
const NODE = `#!/bin/sh\nexec ${process.execPath} "$@"\n`;
const LAUNCHER = [
  ...['mindmesh.sh', 'launch', 'install-state.js'],
  ...['build/bundle/git.js', 'build/bundle/sources.js', 'build/packages/one-file-format.js', PINS],
];
const PLATFORM = `${process.platform}-${process.arch}`;
export const TAG = 'v1.2.3';
export const ASSET = `mindmesh-1.2.3-${PLATFORM}`;
export const DOWNLOADS = `/acme/mindmesh/releases/download/${TAG}`;

/** Writes a program that prints `built`, and records what the build saw. */
const BUILD = `import * as fs from 'node:fs';
const out = process.argv[2];
fs.mkdirSync(out + '/bin', { recursive: true });
fs.writeFileSync(out + '/bin/mindmesh', '#!/bin/sh\\necho built "$@"\\n', { mode: 0o755 });
fs.writeFileSync(out + '/seen', JSON.stringify([process.env, fs.readdirSync('node_modules/used')]));
`;

/** Serves `routes` on loopback, and records the requests. */
export async function startServer(t: TestContext) {
  const routes = new Map<string, Route>();
  const requests: { readonly path: string; readonly authorization?: string }[] = [];
  const server = createServer((request, response) => {
    const path = request.url ?? '';
    requests.push({ path, authorization: request.headers.authorization });
    const route = routes.get(path);
    if (typeof route === 'function') route(response, request);
    else response.writeHead(route === undefined ? 404 : 200).end(route);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => void server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, routes, requests };
}

export function formatChecksum(bytes: Buffer, name = ASSET): string {
  return `${createHash('sha256').update(bytes).digest('hex')}  ${name}\n`;
}

export function writeFiles(directory: string, files: Variables): void {
  for (const [path, content] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(directory, path)), { recursive: true });
    fs.writeFileSync(join(directory, path), content, { mode: 0o755 });
  }
}

/**
 * The real launcher, with real git, curl and npm, in a tiny repository with a release and a registry. The real program
 * would take half a minute to build; the tests of the recipes do that.
 */
export async function startLauncherRig(t: TestContext) {
  needTool('curl');
  const dir = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'mm-launcher-')));
  t.after(() => fs.rmSync(dir, { recursive: true, force: true }));
  const [origin, checkout, home] = [join(dir, 'origin'), join(dir, 'checkout'), join(dir, 'home')];
  const [forge, registry] = [await startServer(t), await startServer(t)];
  const bare = { PATH: newcomer(dir).env.PATH ?? '', HOME: home, TMPDIR: join(dir, 'tmp') };
  const git = (cwd: string, ...args: string[]) => runProgram('git', args, { cwd, env: bare }).trim();
  const pack = (files: Variables): Buffer => {
    const directory = fs.mkdtempSync(join(dir, 'pack-'));
    writeFiles(directory, files);
    runProgram('tar', ['-czf', `${directory}.tgz`, ...Object.keys(files)], { cwd: directory });
    return fs.readFileSync(`${directory}.tgz`);
  };
  const packRelease = (script: string) =>
    Buffer.concat([Buffer.alloc(SCRIPT_BYTES), pack({ 'bin/mindmesh': `#!/bin/sh\n${script}\n` })]);
  const publish = (name: string, entry: object = {}, files: Variables = {}) => {
    const manifest = { name, version: '1.0.0', scripts: { postinstall: 'touch script-ran' }, ...entry };
    const bytes = pack({ 'package/package.json': JSON.stringify(manifest), ...files });
    registry.routes.set(`/${name}/-/${name}-1.0.0.tgz`, bytes);
    const integrity = `sha512-${createHash('sha512').update(bytes).digest('base64')}`;
    return { [`node_modules/${name}`]: { version: '1.0.0', hasInstallScript: true, integrity, ...entry } };
  };

  const packages = {
    '': { devDependencies: { used: '1.0.0', types: '1.0.0' } },
    ...publish('used', { dependencies: { indirect: '1.0.0' } }),
    ...publish('indirect'),
    ...publish('types'),
  };
  const publishNode = (program = NODE) => void publish('pinned-node', {}, { 'package/bin/node': program });
  publishNode();
  writeFiles(origin, {
    'package.json': JSON.stringify({ version: '1.2.3', type: 'module' }),
    'package-lock.json': JSON.stringify({ packages }),
    'tsconfig.json': '{}',
    'daemon/main.ts': "import type { A } from 'types';\nimport { b } from 'used/b';\n",
    'scripts/build.ts': BUILD,
    ...Object.fromEntries(
      ['agents', 'deploy', 'lib', 'operator', 'protocols', 'roles', 'templates'].map((name) => [`${name}/file`, '']),
    ),
  });
  for (const path of LAUNCHER)
    fs.cpSync(join(ROOT, 'scripts', path), join(origin, 'scripts', path), { recursive: true });
  const pin = { version: '1.0.0', npmPackage: 'pinned-node', sha256: createHash('sha256').update(NODE).digest('hex') };
  fs.appendFileSync(join(origin, 'scripts', PINS), `Object.assign(CURRENT_PIN, ${JSON.stringify(pin)});\n`);
  writeFiles(home, {
    '.gitconfig': '[user]\nname = Alice\nemail = alice@example.com\n',
    '.npmrc': `fetch-retries=0\nregistry=${registry.url}/\n${registry.url.slice('http:'.length)}/:_authToken=\${REGISTRY_TOKEN}\n`,
  });
  git(dir, 'init', checkout);
  git(origin, 'init', '--initial-branch=main');
  git(origin, 'add', '--all');
  git(origin, 'commit', '--message=Release');
  git(origin, 'tag', '--annotate', '--message=Release', TAG);
  const released = packRelease('echo released "$@"');
  forge.routes.set(`${DOWNLOADS}/${ASSET}`, released).set(`${DOWNLOADS}/SHA256SUMS`, formatChecksum(released));

  const url = `${forge.url}/acme/mindmesh.git`;
  /** Runs git commands in a new directory, and then replaces the local remote that they used. */
  const clone = (commands: string, remote = url) => {
    const copy = fs.mkdtempSync(join(dir, 'clone-'));
    runProgram('sh', ['-ec', commands], { cwd: copy, env: { ...bare, URL: `file://${origin}` } });
    for (const file of ['config', 'FETCH_HEAD'].map((name) => join(copy, '.git', name)).filter(fs.existsSync)) {
      fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replaceAll(`file://${origin}`, remote));
    }
    return copy;
  };
  /** Copies the files as a runner does. */
  const extract = (path: string) => {
    fs.cpSync(origin, join(dir, path), { recursive: true, filter: (file) => !file.endsWith('/.git') });
    return join(dir, path);
  };
  const startShell = (script: string, variables: Variables) => {
    const env = { ...bare, REGISTRY_TOKEN: 'registry-token', ...variables };
    const child = spawn('bash', ['-eo', 'pipefail', '-c', script], { cwd: checkout, env, detached: true });
    const ended = Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
    return {
      signal: (name: NodeJS.Signals) => process.kill(-Number(child.pid), name),
      ended: ended.then(([out, err, [code]]) => ({ code, out: out.trim(), err })),
    };
  };
  const start = (copy: string, variables: Variables = {}) => startShell(`exec ${copy}/scripts/mindmesh.sh`, variables);
  const launch = (...args: Parameters<typeof start>) => start(...args).ended;
  const cache = join(home, '.cache/mindmesh/programs');
  const commit = git(origin, 'rev-parse', 'HEAD');
  const listCache = () => fs.readdirSync(cache);
  return {
    ...{ dir, checkout, cache, commit, forge, registry, released, url },
    ...{ pack, packRelease, publishNode, clone, extract, startShell, start, launch, listCache },
  };
}
