import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { after, test } from 'node:test';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import { waitFor } from '../../support/wait-for.ts';

const runner = resolve(import.meta.dirname, '../../../scripts/ci/run-tests.ts');
const scratch = mkdtempSync(join(tmpdir(), 'mindmesh-runner-'));
after(() => rmSync(scratch, { recursive: true, force: true }));

const head = "import { test, suite } from 'node:test';\n";
const passes = `${head}test('a / passes', () => {});\n`;
const fails = `${head}test('a / fails', () => { throw new Error('on purpose'); });\n`;

const cases: readonly Case[] = [
  { id: 'a passing test', files: { 'test/unit/a.test.ts': passes }, status: 0, says: /^1 passed, 0 failed$/m },
  {
    id: 'a failing test',
    files: { 'test/unit/a.test.ts': fails },
    status: 1,
    says: /✖ a \/ fails \(test\/unit\/a\.test\.ts:2\)\n +Error: on purpose.*\n0 passed, 1 failed\n/s,
  },
  { id: 'no test folder', files: { 'a.ts': passes }, status: 1, says: /no test file matches/ },
  { id: 'no test file', files: { 'test/a.ts': passes }, status: 1, says: /no test file matches/ },
  {
    id: 'a filter that hits nothing',
    files: { 'test/a.test.ts': passes },
    args: ['zzz'],
    status: 1,
    says: /matches zzz/,
  },
  {
    id: 'a filter that hits nothing beside one that does',
    files: { 'test/a.test.ts': passes },
    args: ['test/a.test.ts', 'zzz'],
    status: 1,
    says: /matches zzz\n/,
  },
  {
    id: 'a file without a test beside one with',
    files: { 'test/a.test.ts': passes, 'test/b.test.ts': 'console.log(1);\n' },
    status: 1,
    says: /no test ran in test\/b\.test\.ts/,
  },
  {
    id: 'a file without a test beside one with, in one process',
    files: {
      'test/unit/a.test.ts': passes,
      'test/unit/b.test.ts': `${head}for (const id of [])\n  test(id, () => {});\n`,
    },
    status: 1,
    says: /no test ran in test\/unit\/b\.test\.ts/,
  },
  {
    id: 'a file that only calls an imported suite',
    files: {
      'test/unit/a.suite.ts': `${head}export const declare = () => test('a / shared', () => {});\n`,
      'test/unit/a.test.ts': "import { declare } from './a.suite.ts';\ndeclare();\n",
      'test/unit/b.test.ts': passes,
    },
    status: 0,
    says: /^2 passed, 0 failed$/m,
  },
  {
    id: 'a file with a hook for all its tests, which those of another file do without',
    files: {
      'test/unit/a.test.ts': `import { beforeEach } from 'node:test';\nbeforeEach(() => { throw new Error('mine'); });\n`,
      'test/unit/b.test.ts': passes,
    },
    status: 1,
    says: /no test ran in test\/unit\/a\.test\.ts/,
  },
  {
    id: 'a hook that fails after all tests have passed',
    files: {
      'test/a.test.ts': `${passes}import { after } from 'node:test';\nafter(() => { throw new Error('on purpose'); });\n`,
    },
    status: 1,
    says: /on purpose/,
  },
  {
    id: 'a skipped test beside one that ran',
    files: { 'test/a.test.ts': `${passes}test('a / skipped', { skip: 'no tool' }, () => {});\n` },
    status: 1,
    says: /no test may be skipped or marked as todo: a \/ skipped\n/,
  },
  {
    id: 'a skipped suite',
    files: {
      'test/a.test.ts': `${passes}suite('s', { skip: true }, () => { test('a / b', () => {}); });\n`.replace(
        '{ test }',
        '{ test, suite }',
      ),
    },
    status: 1,
    says: /no test may be skipped or marked as todo: s\n/,
  },
  {
    id: 'a test that skips itself',
    files: { 'test/a.test.ts': `${passes}test('a / gives up', (t) => t.skip());\n` },
    status: 1,
    says: /marked as todo: a \/ gives up\n/,
  },
  {
    id: 'a test whose failure would not count',
    files: {
      'test/a.test.ts': `${passes}test('a / later', { todo: true }, () => { throw new Error('on purpose'); });\n`,
    },
    status: 1,
    says: /marked as todo: a \/ later\n/,
  },
  {
    id: 'a file that cannot be loaded',
    files: { 'test/unit/a.test.ts': `${passes}import './missing.ts';\n` },
    status: 1,
    says: /Cannot find module/,
  },
  {
    id: 'an error after the last test',
    files: { 'test/a.test.ts': `${head}test('a', () => { setTimeout(() => { throw new Error('late'); }, 50); });\n` },
    status: 1,
    says: /Error: late/,
  },
  {
    id: 'a file that never ends',
    files: { 'test/a.test.ts': `${head}test('a / leaks', () => { setInterval(() => {}, 1000); });\n` },
    env: { TEST_SILENCE_MS: '5000' },
    status: 1,
    says: /✖ .*a\.test\.ts/,
  },
  {
    id: 'one file of two by a filter',
    files: { 'test/a.test.ts': passes, 'test/b.test.ts': fails },
    args: ['test/a.test.ts'],
    status: 0,
    says: /^1 passed, 0 failed$/m,
  },
];

interface Case {
  readonly id: string;
  readonly files: Readonly<Record<string, string>>;
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly status: number;
  readonly says: RegExp;
}

for (const { id, files, args = [], env = {}, status, says } of cases) {
  test(`scripts / run tests / ${id} ends with exit code ${status}`, () => {
    const root = mkdtempSync(join(scratch, 'case-'));
    for (const [path, text] of Object.entries(files)) write(join(root, path), text);
    const options = { cwd: root, encoding: 'utf8', env: { ...process.env, ...env } } as const;
    const result = spawnSync(process.execPath, [runner, ...args], options);
    assert.equal(result.status, status, result.stdout + result.stderr);
    assert.match(result.stdout + result.stderr, says);
  });
}

const ENDINGS = {
  'a failed test': "throw new Error('on purpose')",
  'a test that times out': 'return new Promise(() => {})',
  'a crashed process': "process.kill(process.pid, 'SIGKILL')",
  'an interrupted run': "process.kill(process.ppid, 'SIGINT'); return new Promise(() => {})",
};

for (const [id, ending] of Object.entries(ENDINGS)) {
  test(`scripts / run tests / ${id} leaves no daemon behind, and does not hold the run`, async () => {
    const root = mkdtempSync(join(scratch, 'case-'));
    const port = await pickPort();
    const daemon = `require('net').createServer().listen(${port}, '127.0.0.1', () => console.log('up'))`;
    write(
      join(root, 'test/a.test.ts'),
      `${head}import { spawn } from 'node:child_process';
      import { once } from 'node:events';
      const daemon = spawn(process.execPath, ['-e', ${JSON.stringify(daemon)}], { detached: true });
      await once(daemon.stdout, 'data');
      test('a / leaks', { timeout: 200 }, () => { ${ending}; });`,
    );
    const env = { ...process.env, TEST_TIMEOUT_MS: '12000' };
    const { status, error } = spawnSync(process.execPath, [runner], { cwd: root, env, timeout: 60_000 });
    assert.deepEqual([status, error], [1, undefined]);
    const isGone = () => {
      const socket = connect(port, '127.0.0.1');
      return once(socket, 'connect').then(
        () => void socket.destroy(),
        () => true,
      );
    };
    await waitFor('the daemon to end', isGone);
  });
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
