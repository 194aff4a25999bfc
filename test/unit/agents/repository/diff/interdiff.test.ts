import assert from 'node:assert/strict';
import { test } from 'node:test';
import { matchHunks, PLACEMENT_LIMITS, type Placement } from '../../../../../agents/repository/diff/hunk-places.ts';
import { interdiff } from '../../../../../agents/repository/diff/interdiff.ts';
import { listModeCaveats } from '../../../../../agents/repository/diff/page-text.ts';
import { nextPage } from '../../../../../agents/repository/diff/pages.ts';
import type { ChangedFile } from '../../../../../roles/ports/forge/forge.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

/** Each word is a line of the base. The hunk is at `X`, and `x` looks alike. */
function place(text: string): Placement {
  const hunks = [{ digest: 'hunk', start: text.split(' ').indexOf('X') + 1, count: 1 }];
  return { path: 'a', blobId: text, hunks, base: text.includes('unreadable') ? undefined : text.toLowerCase() };
}

const FAR = '- '.repeat(PLACEMENT_LIMITS.landmarkLines);
for (const [name, old, now, isSame] of [
  ['shifted', 'f x g X', 'new f x g X', true],
  ['at the top', 'X f', 'new X f', true],
  ['its function is renamed', 'f x g X', 'f x h X', true],
  ['a look-alike is added', 'f X', 'g x f X', true],
  ['a look-alike is deleted', 'f x g X', 'g X', true],
  ['moved to another function', 'f x g X', 'f X g x', false],
  ['moved within a function', 'f x X', 'f X x', false],
  ['moved to a new function', 'f X', 'f x g X', false],
  ['moved from a deleted function', 'f x g X', 'f X', false],
  ['the functions are swapped around it', 'f X g x', 'g X f x', false],
  ['the file is unreadable', 'f X', 'f X unreadable', false],
  ['no landmark is near', `f ${FAR}X`, `new f ${FAR}X`, false],
] as const) {
  test(`interdiff / place of a hunk / ${name}`, () => assert.deepEqual(matchHunks(place(old), place(now)), [isSame]));
}

const FILE: ChangedFile = { path: 'a', status: 'modified', additions: 1, deletions: 1, patch: '@@ -1 +1 @@\n-a\n+b' };
const UNKNOWN = { ...FILE, mode: 'unknown', previousMode: 'unknown' } as const;
const MODES: readonly [Partial<ChangedFile>, Partial<ChangedFile>, string | undefined][] = [
  [{}, { mode: 'executable', previousMode: 'executable' }, undefined],
  [{}, { previousMode: 'executable' }, '(old mode: executable file; new mode: non-executable file)'],
  [{ mode: 'executable' }, {}, '(mode changed since the last review, from executable file)'],
  [{}, { status: 'removed', previousMode: 'submodule' }, '(deleted; mode: submodule)'],
  [UNKNOWN, UNKNOWN, '(mode: unknown)'],
];
for (const [old, now, header] of MODES) {
  test(`interdiff / modes / ${header ?? 'a mode from the base is not read'}`, async () => {
    const versions = { before: [{ ...FILE, ...old }], now: [{ ...FILE, ...now }], pushed: [] };
    const files = await interdiff(versions, async () => [[true]]);
    assert.equal(nextPage(files, {}, { bytes: 1_000, redact: maskSecrets }).text.split('\n')[1], header);
    assert.equal(listModeCaveats(files).length, now === UNKNOWN ? 1 : 0);
  });
}
