import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MeshError } from '../../protocols/errors.ts';
import type { Forge } from '../../roles/ports/forge/forge.ts';
import { contextOverflowError } from '../../roles/ports/models/model-provider.ts';
import { filler } from '../fakes/flaw-finder.ts';
import { AWAY, about, type Habit, linesSeenBy, MINUTE, NONSENSE, office, QA, REFUSED } from './incomplete-reviews.ts';
import { chanceOf } from './whole/chance.ts';

const FORGE_ERRORS = [
  new MeshError('github-not-found', { request: 'GET', problem: 'Not Found' }),
  new MeshError('github-unavailable', { request: 'GET', problem: '502' }),
] as const;
const MODEL_ERRORS = [REFUSED, AWAY, NONSENSE, contextOverflowError(about)] as const;

/** Returns a forge that fails, cuts its lists and omits patches, each with the chance that `fails` gives. */
function flaky(forge: Forge, fails: () => boolean, chance: ReturnType<typeof chanceOf>): Forge {
  const damaged = ({ items }: Awaited<ReturnType<Forge['changedFiles']>>) => {
    if (fails()) return { items: items.slice(1), cut: true };
    const omitted = ({ patch: _, ...file }: (typeof items)[number]) => ({ ...file, isOmitted: true as const });
    return { items: items.map((file) => (fails() ? omitted(file) : file)), cut: false };
  };
  const failing =
    <A extends unknown[], R>(read: (...given: A) => Promise<R>) =>
    (...given: A) =>
      fails() ? Promise.reject(chance.pick<Error>(FORGE_ERRORS)) : read(...given);
  return {
    ...forge,
    pullRequest: failing(forge.pullRequest),
    file: failing(forge.file),
    changedFiles: failing(async (at, signal) => damaged(await forge.changedFiles(at, signal))),
    compare: failing(async (at, signal) => {
      const compared = await forge.compare(at, signal);
      return { ...compared, files: damaged(compared.files) };
    }),
  };
}

const REVIEWERS = ['code-review-general', 'security-general', 'architecture-general', QA];

test('incomplete reviews / whatever fails at any step, a check passes only if every line was in an answered prompt', async () => {
  const seen = { passed: 0, unfinished: 0 };
  for (let seed = 1; seed <= 40; seed++) {
    const chance = chanceOf(seed);
    const rate = chance.pick([3, 10, 30]);
    const fails = () => chance.percent(rate);
    const habit: Habit = () =>
      fails() ? chance.pick(MODEL_ERRORS) : chance.percent(20) ? 'call' : chance.whole(0, 3_000);
    const { mesh, github, answered, open } = await office(habit, {
      promptTokens: chance.pick([4_000, 12_000, 200_000]),
      forge: (forge) => flaky(forge, fails, chance),
      // With checks alone, one check speaks for all generals.
      kinds: ['check-run'],
    });
    const files: Record<string, string> = {};
    const change = (round: number) => {
      // In the field of every reviewer, so that none passes without a model.
      const path = `src/api/${chance.pick(['a', 'b', 'c'])}.ts`;
      files[path] = (files[path] ?? '') + filler(`round${round}`, chance.whole(1, 250));
      return { [path]: files[path] };
    };
    github.onCheck = ({ name, sha, conclusion, unfinished }) => {
      seen.unfinished += Number(unfinished !== undefined);
      if (unfinished !== undefined || conclusion === 'failure') return;
      seen.passed += 1;
      const lines = Object.keys(files).flatMap((path) => github.textAt(sha, path).split('\n').filter(Boolean));
      for (const general of name === 'mindmesh' ? REVIEWERS : [name]) {
        const read = linesSeenBy(general, answered);
        violations.push(
          ...lines.filter((line) => !read.has(line)).map((line) => `${name} without ${general}: ${line}`),
        );
      }
    };
    const violations: string[] = [];
    const number = await open({ ...change(0), ...change(1) });
    for (let round = 2; round < 5; round++) {
      if (chance.percent(15)) mesh.killIn(chance.whole(0, 5_000), chance.pick(['staff', 'desk']));
      await mesh.pass(chance.whole(0, 90_000));
      github.push(number, chance.percent(25) ? {} : change(round));
    }
    await mesh.pass(3 * MINUTE);
    assert.deepEqual(violations.slice(0, 1), [], `seed ${seed}`);
  }
  assert.ok(seen.passed > 40 && seen.unfinished > 40, JSON.stringify(seen));
});
