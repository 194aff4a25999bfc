import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { toBranchRef, validateRepository, validateSha } from '../../../../../../daemon/adapters/git/refs.ts';
import { splitSafePath } from '../../../../../../daemon/adapters/git/safe-path.ts';
import { Tail } from '../../../../../../daemon/adapters/sandbox/shared/tail.ts';
import {
  buildSandboxArgs,
  buildSandboxCommand,
  DEFAULT_SANDBOX_LIMITS,
} from '../../../../../../daemon/adapters/sandbox/workspace/sandbox-args.ts';
import { hasCode } from '../../../../../../protocols/errors.ts';

describe('names', () => {
  for (const branch of ['main', 'feature/7-a', 'release-1.2', 'a/b/c', 'dependabot/npm_and_yarn/x-1.0', 'v1@2']) {
    test(`workspace / refs / ${branch} is a branch`, () => assert.equal(toBranchRef(branch), `refs/heads/${branch}`));
  }
  for (const branch of [
    '-f',
    'a/-f',
    'a..b',
    'a b',
    'a:b',
    'a~1',
    'a^',
    'a?',
    'a*',
    'a[',
    'a\\b',
    'a\n',
    '.a',
    'a/',
    '/a',
    'a.',
    'a.lock',
    'a.lock/b',
    '@{1}',
    'x'.repeat(201),
    '',
  ]) {
    test(`workspace / refs / ${JSON.stringify(branch.slice(0, 20))} is not a branch`, () =>
      assert.throws(
        () => toBranchRef(branch),
        (error) => hasCode(error, 'git-failed'),
      ));
  }
  test('workspace / refs / accepts only valid repositories and commits', () => {
    for (const name of ['acme/app', 'a/.github', 'A-b/c.d_e-f']) assert.equal(validateRepository(name), name);
    for (const name of ['-a/b', 'a/-b', 'a', 'a/b/c', 'a/..', 'a/b c', 'a/b?x', 'https://x/y'])
      assert.throws(() => validateRepository(name), name);
    assert.equal(validateSha('a'.repeat(40)), 'a'.repeat(40));
    for (const sha of ['HEAD', '-', 'a'.repeat(39), 'A'.repeat(40)]) assert.throws(() => validateSha(sha), sha);
  });
});

describe('paths', () => {
  for (const path of [
    'a',
    'a/b.ts',
    '.github/x.yml',
    '.gitignore',
    '.gitattributes',
    'a/..b',
    'ä ö/ü',
    '-rf',
    'git/x',
  ]) {
    test(`workspace / paths / ${path} is accepted`, () => assert.deepEqual(splitSafePath(path), path.split('/')));
  }
  for (const path of [
    '.git',
    'a/.git',
    '.GIT/x',
    '.git.',
    '.git ',
    'git~1',
    '\u200c.git',
    '..',
    'a/..',
    '/a',
    'a/',
    'C:\\x',
    'a\rb',
    'x'.repeat(1_025),
  ]) {
    test(`workspace / paths / ${JSON.stringify(path.slice(0, 20))} is refused`, () =>
      assert.throws(
        () => splitSafePath(path),
        (error) => hasCode(error, 'path-outside'),
      ));
  }
});

describe('the arguments of the sandbox', () => {
  const places = {
    node: '/usr/bin/node',
    roots: [{ path: '/bin', linksTo: 'usr/bin' }, { path: '/lib' }],
    hidden: ['/usr/local/mesh', '/var/mesh'],
  };
  const args = buildSandboxArgs({ treeBytes: 1_000, limits: DEFAULT_SANDBOX_LIMITS, places });
  const text = args.join(' ');
  test('workspace / sandbox / has its own namespaces, and only memory is writable', () => {
    for (const flag of [
      '--unshare-user',
      '--unshare-ipc',
      '--unshare-pid',
      '--unshare-net',
      '--unshare-uts',
      '--disable-userns',
      '--die-with-parent',
      '--new-session',
      '--clearenv',
    ]) {
      assert.ok(args.includes(flag), flag);
    }
    assert.ok(!args.some((arg) => ['--bind', '--dev-bind', '--share-net', '--bind-try'].includes(arg)));
    assert.ok(text.indexOf('--remount-ro / --chdir') > text.indexOf('--tmpfs /work'));
    for (const [index, arg] of args.entries())
      if (arg === '--tmpfs' && args[index + 1] !== '/usr/local/mesh') assert.equal(args[index - 2], '--size');
  });
  test('workspace / sandbox / covers hidden folders below mounted ones', () => {
    assert.match(text, /--tmpfs \/usr\/local\/mesh --remount-ro \/usr\/local\/mesh/);
    assert.doesNotMatch(text, /\/var\/mesh/);
  });
  test('workspace / sandbox / switches to another user only if started by root', () => {
    const command = { argv: ['npm', 'test'], timeoutMs: 1_500 };
    const ofRoot = buildSandboxCommand(DEFAULT_SANDBOX_LIMITS, command, 2_000_000_001);
    assert.ok(
      ofRoot.indexOf('--reuid=2000000001') > 0 && ofRoot.indexOf('--reuid=2000000001') < ofRoot.indexOf('bwrap'),
    );
    assert.ok(!buildSandboxCommand(DEFAULT_SANDBOX_LIMITS, command, undefined).includes('setpriv'));
    assert.deepEqual(ofRoot.slice(-2), ['npm', 'test']);
    assert.ok(ofRoot.includes('--cpu=3'));
  });
});

describe('the end of an output', () => {
  const CASES = [
    ['nothing', [], ''],
    ['less than the limit', ['abc', 'def'], 'abcdef'],
    ['more than the limit', ['abcdefgh', 'ijkl'], '[2 bytes before this are left out]\ncdefghijkl'],
  ] as const;
  for (const [what, chunks, expected] of CASES) {
    test(`workspace / tail / ${what}`, () => {
      const tail = new Tail(10);
      for (const chunk of chunks) tail.add(Buffer.from(chunk));
      assert.equal(tail.text(), expected);
    });
  }
  test('workspace / tail / keeps only the end of a long output', () => {
    const tail = new Tail(10);
    for (let i = 0; i < 10_000; i += 1) tail.add(Buffer.from('0123456789'.repeat(10)));
    assert.equal(tail.text(), '[999990 bytes before this are left out]\n0123456789');
  });
});
