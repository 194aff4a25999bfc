import assert from 'node:assert/strict';
import { test } from 'node:test';
import { combineChecks, isMeshCheck, toCheckFindings } from '../../../../../agents/develop/checks/check-report.ts';
import type { ForgeCheck } from '../../../../../roles/ports/forge/forge.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

const check = (name: string, conclusion: string | undefined, more: Partial<ForgeCheck> = {}): ForgeCheck => ({
  name,
  status: conclusion === undefined ? 'in_progress' : 'completed',
  ...(conclusion !== undefined && { conclusion }),
  ...more,
});

test('general / check report / the verdict, and what is worth a word', () => {
  const cases: { id: string; items: ForgeCheck[]; verdict: string; told?: string[] }[] = [
    { id: 'no checks', items: [], verdict: 'none' },
    {
      id: 'all passed',
      items: [check('a', 'success'), check('b', 'skipped'), check('c', 'neutral')],
      verdict: 'passed',
    },
    { id: 'one runs', items: [check('a', 'success'), check('b', undefined)], verdict: 'running' },
    {
      id: 'one failed while another runs',
      items: [check('a', undefined), check('b', 'failure')],
      verdict: 'failed',
      told: ['medium `b` failed'],
    },
    { id: 'timed out', items: [check('a', 'timed_out')], verdict: 'failed', told: ['medium `a` timed out'] },
    { id: 'cancelled', items: [check('a', 'cancelled')], verdict: 'failed', told: ['low `a` was cancelled'] },
    { id: 'stale', items: [check('a', 'stale')], verdict: 'failed', told: ['low `a` never ended'] },
    { id: 'a new word', items: [check('a', 'burnt')], verdict: 'failed', told: ['medium `a` ended with burnt'] },
    {
      id: 'ended, nobody says how',
      items: [check('a', undefined, { status: 'completed' })],
      verdict: 'failed',
      told: ['medium `a` failed'],
    },
  ];
  for (const { id, items, verdict, told = [] } of cases) {
    assert.equal(combineChecks(items), verdict, id);
    assert.deepEqual(
      toCheckFindings(items, maskSecrets).map(({ severity, title }) => `${severity} ${title}`),
      told,
      id,
    );
  }
});

test('general / check report / each failure has its summary and its page; what was only stopped comes last', () => {
  const items = [
    check('docs', 'cancelled'),
    check('e2e', 'timed_out', { summary: 'gave up', url: 'https://ci.example/7#step:3' }),
    check('build', 'failure', { summary: 'x'.repeat(900), url: 'javascript:alert(1)' }),
  ];
  assert.deepEqual(
    toCheckFindings(items, maskSecrets).map(({ where, detail }) => [where, detail]),
    [
      ['build', `${'x'.repeat(299)}…`],
      ['e2e', 'gave up https://ci.example/7'],
      ['docs', ''],
    ],
  );
});

test('general / check report / no secret is kept, and very many fit into a record', () => {
  const secret = `ghp_${'a'.repeat(36)}`;
  const hostile = { summary: `${secret} ${'ü'.repeat(900)}`, url: `https://ci.example/${'x'.repeat(480)}` };
  const failures = toCheckFindings(
    Array.from({ length: 900 }, (_, i) => check(`${secret} ${i} ${'n'.repeat(300)}`, 'failure', hostile)),
    maskSecrets,
  );
  assert.ok(Buffer.byteLength(JSON.stringify(failures)) < 128 * 1024);
  assert.doesNotMatch(JSON.stringify(failures), /ghp_/);
});

test('general / check report / release 17d5b54b recognises every title as that of a failed check', () => {
  const released = /^`.*` (failed|timed out|did not start|needs an action|was cancelled|never ended|ended with)/;
  for (const conclusion of [
    'failure',
    'timed_out',
    'startup_failure',
    'action_required',
    'cancelled',
    'stale',
    'new',
  ]) {
    const [finding] = toCheckFindings([check('a', conclusion)], maskSecrets);
    assert.match(finding?.title ?? '', released);
  }
});

test('checks / a status is the mesh’s by the key in its link, also if that opens a comment', () => {
  const key = `mm-${'a'.repeat(20)}`;
  const isOwn = (end: string) =>
    isMeshCheck({ name: 'ci', status: 'completed', url: `https://forge.test/a/b/pulls/1${end}` });
  assert.deepEqual([`#${key}`, `?mindmesh=${key}#issuecomment-3`, '#issuecomment-3'].map(isOwn), [true, true, false]);
});
