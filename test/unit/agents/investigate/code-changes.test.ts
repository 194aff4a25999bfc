import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_LISTED_CHANGES } from '../../../../agents/investigate/code/read-range.ts';
import { CODE_READ_TIMEOUT_MS, readCode } from '../../../../agents/investigate/code/reader.ts';
import type { LinkedCommit } from '../../../../roles/ports/code/own-commits.ts';
import type { Forge, ForgePullRequest } from '../../../../roles/ports/forge/forge.ts';
import { liteRuntime } from '../../../fakes/runtime-lite.ts';
import { createReaderParts } from './code-parts.ts';

const SIGNAL = new AbortController().signal;
const QUERY = { kind: 'changes', from: 'old', to: 'new' } as const;

/** `SHA PARENT,PARENT SUBJECT` */
function parseCommit(line: string): LinkedCommit {
  const [sha = '', parents = '', ...words] = line.split(' ');
  return { sha, parents: parents.split(',').filter(Boolean), message: words.join(' '), author: 'Ada' };
}

interface History {
  readonly added?: readonly string[];
  readonly removed?: readonly string[];
  /** By the commit that they were merged as: the number, and the subjects of their own commits. */
  readonly pulls?: Readonly<Record<string, readonly [number, ...string[]]>>;
  readonly cut?: boolean;
}

async function list({ added = [], removed = [], pulls = {}, cut = false }: History, skip?: number) {
  const parts = createReaderParts({
    added: { items: added.map(parseCommit), cut },
    removed: { items: removed.map(parseCommit), cut: false },
  });
  const whole = <T>(items: readonly T[]) => ({ items, cut: false });
  Object.assign(parts.forge, {
    compare: async () => ({ commits: whole([]), files: whole([]) }),
    pullRequestsOf: async ({ sha }) => {
      const pull = { number: pulls[sha]?.[0], merged: true, mergeSha: sha, title: 'T', author: 'ada', url: '' };
      return whole(pull.number === undefined ? [] : [pull as ForgePullRequest]);
    },
    commits: async ({ number }) => {
      const [, ...subjects] = Object.values(pulls).find(([each]) => each === number) ?? assert.fail();
      return whole(subjects.map((subject) => ({ sha: '', author: '', message: `${subject}\n\nWhy.` })));
    },
  } satisfies Partial<Forge>);
  const reply = await readCode('acme/app', { ...QUERY, skip }, SIGNAL, parts);
  if ('refusal' in reply) return { text: reply.refusal };
  const { changes = [], isPartial } = reply.read;
  const lines = changes.map(
    (each) => `${each.isUndone ? '-' : ''}#${each.pull?.number ?? ''} ${each.base}..${each.head}`,
  );
  return { text: reply.text, lines, isPartial };
}

const HISTORIES: Readonly<Record<string, History & { readonly listed: readonly string[] }>> = {
  'a rebased pull request is one change, even if the one before ends with the same subject': {
    added: ['d c Test', 'c b Add', 'b a Lint', 'a old Lint'],
    pulls: { d: [2, 'Lint', 'Add', 'Merge main', 'Test'], a: [1, 'Lint'] },
    listed: ['#2 a..d', '#1 old..a'],
  },
  'a squash does not take in the commit before it': {
    added: ['b a Title (#1)', 'a old Fix'],
    pulls: { b: [1, 'Fix', 'Test'] },
    listed: ['#1 a..b', '# old..a'],
  },
  'a released branch lists the pull requests in it': {
    added: ['m old,c Merge pull request #3', 'c b Fix crash (#77)', 'b old,a Merge pull request #1', 'a old Work'],
    pulls: { m: [3], b: [1] },
    listed: ['#3 old..m', '#1 old..b'],
  },
  'diverged commits list both sides': {
    added: ['b base New'],
    removed: ['old base Hotfix'],
    listed: ['# base..b', '-# base..old'],
  },
};
for (const [name, { listed, ...history }] of Object.entries(HISTORIES)) {
  test(`investigator / changes / ${name}`, async () => assert.deepEqual((await list(history)).lines, listed));
}

test('investigator / changes / a long range says what is omitted, and how to continue', async () => {
  const added = Array.from({ length: MAX_LISTED_CHANGES + 1 }, (_, index) => `c${index} c${index + 1} Work`);
  const first = await list({ added, cut: true });
  assert.deepEqual([first.lines?.length, first.isPartial], [MAX_LISTED_CHANGES, true]);
  assert.match(first.text, /Continue with skip 15\.\nThe range is too long/);
  assert.deepEqual((await list({ added }, MAX_LISTED_CHANGES)).lines, ['# c16..c15']);
});

test('investigator / changes / an empty range differs from unrelated commits', async () => {
  assert.match((await list({})).text, /the same commit/);
  assert.match((await list({ added: ['b  Begin'], removed: ['a  Begin'] })).text, /no common history/);
});

test('investigator / changes / a forge that hangs is reported, and not awaited', async () => {
  const runtime = liteRuntime();
  const parts = { ...createReaderParts(), runtime };
  Object.assign(parts.ownCommits, { resolve: () => new Promise(() => {}) });
  const reading = readCode('acme/app', QUERY, SIGNAL, parts);
  await runtime.advance(CODE_READ_TIMEOUT_MS);
  assert.match(
    JSON.stringify(await reading),
    /"refusal":"home cannot read acme\/app, so its code is unknown: .*60000 ms/,
  );
});

test('investigator / code / a diff and a file report the lines that they showed', async () => {
  const parts = createReaderParts();
  const patch = '@@ -3,2 +3,2 @@\n a\n-    77 b\n+=== c\n@@ -20 +20 @@\n-d\n+e';
  const items = [{ path: 'a.ts', status: 'modified', additions: 2, deletions: 2, patch }];
  const compare = async () => ({ commits: { items: [], cut: true }, files: { items, cut: false } });
  Object.assign(parts.forge, { compare });
  const listLines = async (query: Parameters<typeof readCode>[1]) => {
    const reply = await readCode('acme/app', query, SIGNAL, parts);
    return 'read' in reply ? reply.read.lines?.map(({ path, from, to }) => `${path}:${from}-${to}`) : reply;
  };
  assert.deepEqual(await listLines({ ...QUERY, kind: 'diff' }), ['a.ts:3-4', 'a.ts:20-20']);
  assert.deepEqual(await listLines({ kind: 'file', commit: 'new', path: 'a.ts', toLine: 9999 }), ['a.ts:1-1']);
});
