import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';

type Files = Readonly<Record<string, string>>;

const ZIP = [
  'import json, sys, zipfile',
  'with zipfile.ZipFile(sys.argv[1], "w") as z:',
  '    for name, text in json.load(sys.stdin).items(): z.writestr(name, text)',
].join('\n');

export function zip(file: string, files: Files): void {
  execFileSync('python3', ['-c', ZIP, file], { input: JSON.stringify(files) });
}

/** Lines for go.mod and go.sum about the only module of the proxy below. */
export const HALF_MODULE = {
  mod: 'require example.com/half v1.0.0\n',
  sum: 'example.com/half v1.0.0 h1:uUVZcdXmoqxrzOeGaGJy71lIWcr53MCUouSD63b03yQ=\nexample.com/half v1.0.0/go.mod h1:Tn4NjFlfpYUF+btf7Xo44ipdkwNM4IUbYi9IaVDQTds=\n',
} as const;

/** Creates a folder that serves as a module proxy. https://go.dev/ref/mod#goproxy-protocol @returns its URL */
export function makeGoProxy(dir: string): string {
  const versions = join(dir, 'example.com/half/@v');
  const mod = 'module example.com/half\n\ngo 1.21\n';
  mkdirSync(versions, { recursive: true });
  writeFileSync(join(versions, 'list'), 'v1.0.0\n');
  writeFileSync(join(versions, 'v1.0.0.info'), '{"Version":"v1.0.0","Time":"2026-01-02T03:04:05Z"}');
  writeFileSync(join(versions, 'v1.0.0.mod'), mod);
  zip(join(versions, 'v1.0.0.zip'), {
    'example.com/half@v1.0.0/go.mod': mod,
    'example.com/half@v1.0.0/half.go':
      'package half\n\n// Of is half of a number.\nfunc Of(n int) int { return n / 2 }\n',
  });
  return `file://${dir}`;
}

/**
 * Creates a package `halves` with a program `halve`.
 * https://packaging.python.org/specifications/binary-distribution-format/
 */
export function makeWheel(dir: string): void {
  const info = 'halves-1.0.0.dist-info';
  mkdirSync(dir, { recursive: true });
  zip(join(dir, 'halves-1.0.0-py3-none-any.whl'), {
    'halves.py': 'def half(n):\n    return n / 2\n\n\ndef main():\n    print("it has a program")\n',
    [`${info}/METADATA`]: 'Metadata-Version: 2.1\nName: halves\nVersion: 1.0.0\n',
    [`${info}/WHEEL`]: 'Wheel-Version: 1.0\nGenerator: test\nRoot-Is-Purelib: true\nTag: py3-none-any\n',
    [`${info}/entry_points.txt`]: '[console_scripts]\nhalve = halves:main\n',
    [`${info}/RECORD`]: ['halves.py', 'METADATA', 'WHEEL', 'entry_points.txt', 'RECORD']
      .map((name) => `${name === 'halves.py' ? name : `${info}/${name}`},,\n`)
      .join(''),
  });
}

/** Starts a registry with one package, which has a program, and a script that must not run. */
export async function startRegistry(dir: string, marker: string, onRequest = () => {}, host = '127.0.0.1') {
  const half = {
    name: 'half',
    version: '1.0.0',
    type: 'module',
    main: 'index.js',
    bin: { halves: 'bin.js' },
    scripts: { postinstall: `touch ${marker}` },
  };
  await mkdir(join(dir, 'package'), { recursive: true });
  await writeFile(join(dir, 'package/package.json'), JSON.stringify(half));
  await writeFile(join(dir, 'package/index.js'), 'export const half = (n) => n / 2;\n');
  await writeFile(join(dir, 'package/bin.js'), "#!/usr/bin/env node\nconsole.log('it has a program');\n");
  execFileSync('tar', ['-czf', join(dir, 'half.tgz'), '-C', dir, 'package']);
  const asked: string[] = [];
  const logins = new Set<string | undefined>();
  const server = createServer((request, response) => {
    onRequest();
    asked.push(request.url ?? '');
    logins.add(request.headers.authorization);
    const { port } = server.address() as AddressInfo;
    const dist = { tarball: `http://${host}:${port}/half.tgz` };
    const packument = { name: 'half', 'dist-tags': { latest: '1.0.0' }, versions: { '1.0.0': { ...half, dist } } };
    if (request.url === '/half') response.end(JSON.stringify(packument));
    else if (request.url === '/half.tgz') response.end(readFileSync(join(dir, 'half.tgz')));
    else response.writeHead(404).end('{}');
  });
  await new Promise<void>((done) => server.listen(0, host, done));
  const close = () => new Promise((done) => server.close(done));
  return { url: `http://${host}:${(server.address() as AddressInfo).port}`, asked, logins, close };
}

/** Starts an empty index of Python packages. @returns its URL, and how to close it */
export async function startEmptyIndex(): Promise<{
  readonly url: string;
  readonly asked: string[];
  close(): Promise<void>;
}> {
  const asked: string[] = [];
  const server = createServer((request, response) => {
    asked.push(request.url ?? '');
    response.writeHead(404).end();
  });
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}/simple`,
    asked,
    close: () => new Promise((done) => server.close(() => done())),
  };
}

/** Sets variables of this process while `body` runs. */
export async function withEnv(env: Files, body: () => Promise<void>): Promise<void> {
  const before = Object.keys(env).map((name) => [name, process.env[name]] as const);
  Object.assign(process.env, env);
  try {
    await body();
  } finally {
    for (const [name, value] of before) {
      if (value === undefined) delete process.env[name];
      else process.env[name] = value;
    }
  }
}
