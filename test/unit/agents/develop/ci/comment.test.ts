import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assessProgress, countNamesakes, formatProgress } from '../../../../../agents/develop/ci/comment.ts';
import { isFailedJob } from '../../../../../roles/policy/forges/failed-run.ts';
import type { ForgeCheck } from '../../../../../roles/ports/forge/forge.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

function parseChecks(text: string): ForgeCheck[] {
  return text.split(' ').map((each) => {
    const [name = '', conclusion] = each.split(':');
    return { name, conclusion, status: conclusion ? 'completed' : 'queued' };
  });
}

for (const [before, after, news, isFixed] of [
  ['a:failure', 'a:success b', '**Passed on new:** `a`.', true],
  ['a:failure', 'b:success', '', false],
  ['a:failure', 'a', '', false],
  ['a:failure', 'a:skipped', '', false],
  ['a:failure', 'a:cancelled', '', false],
  ['a:failure a:success', 'a:success', '', false],
  ['a:failure a:success', 'a:success a', '', false],
  ['a:failure b:failure', 'a:success', '**Passed on new:** `a`.', false],
  ['a:failure b:failure', 'a:success b:timed_out', '**Passed on new:** `a`. **Still failing on new:** `b`.', false],
  ['a:failure', 'a:success b:failure', '**Passed on new:** `a`. **Failed on new, and not explained here:** `b`.', true],
] as const) {
  test(`CI comment / ${before}, then ${after}`, () => {
    const checks = parseChecks(before);
    const progress = assessProgress(countNamesakes(checks.filter(isFailedJob), checks), 'new', parseChecks(after));
    assert.deepEqual([formatProgress(progress, 'old', maskSecrets), progress.isFixed], [news, isFixed]);
  });
}
