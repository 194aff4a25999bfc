import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { Baseline } from '../../../../../agents/develop/developer/state.ts';
import { evaluateTestAttempt, formatSkipFeedback } from '../../../../../agents/develop/developer/test-run.ts';
import { RUN_COMMAND } from '../../../../../agents/develop/developer/tools/run-command.ts';
import type { WorkContext } from '../../../../../agents/develop/developer/tools/work-context.ts';
import { runSuite } from '../../../../../agents/develop/developer/workbench.ts';
import { formatTestResults } from '../../../../../agents/repository/testing/summary.ts';
import type { SandboxResult, Workspace } from '../../../../../roles/ports/code/workspace.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';

const SUITE = { folder: '', argv: ['pytest'], shown: 'pytest', because: 'pytest.ini' };
const PLAN = { limits: { keepBytes: 1_000 }, signal: new AbortController().signal };
const REASON = `the image cannot be pulled${', and so on'.repeat(50)}. Set \`image\`.`;
const UNAVAILABLE: SandboxResult = { exitCode: null, timedOut: false, output: '', unavailable: REASON };

const printing = (counts: string, exitCode = 0) => ({ exitCode, timedOut: false, output: `${counts} in 0.10s` });
const toWorkspace = (result: SandboxResult) => {
  const workspace: Partial<Workspace> = { reset: async () => {}, run: async () => result };
  return workspace as Workspace;
};

async function compare(before: SandboxResult, after: SandboxResult, known: readonly Baseline[] = []) {
  const toParts = (result: SandboxResult) => ({ workspace: toWorkspace(result), redact: maskSecrets });
  const runs = [await runSuite(SUITE, PLAN, toParts(after))];
  const verdict = await evaluateTestAttempt({ outcome: 'ran', runs }, known, PLAN, toParts(before));
  return { ...verdict, text: formatTestResults(verdict.tests, [], maskSecrets) };
}

suite('developer / a sandbox that cannot run commands', () => {
  test('is no regression, and the pull request has the whole reason', async () => {
    for (const before of [printing('3 passed'), UNAVAILABLE]) {
      const { outcome, text } = await compare(before, UNAVAILABLE);
      assert.equal(outcome, 'untested');
      assert.match(text, /^\*\*This change is untested\*\*[\s\S]*\| \*\*could not be run\*\* \|\n\n/);
      assert.equal(text.split('\n').at(-1), `The tests could not be run: ${REASON}`);
    }
  });

  test('at the base excuses no failure, and is tried again', async () => {
    const silent = { exitCode: 1, timedOut: false, output: '' };
    assert.equal((await compare(UNAVAILABLE, silent)).outcome, 'failed');
    const failing = printing('FAILED test_old\n1 failed', 1);
    const { outcome, baseline } = await compare(UNAVAILABLE, failing);
    assert.equal(outcome, 'failed');
    assert.equal((await compare(failing, failing, baseline)).outcome, 'as-before');
  });

  test('is reported to the model as such', async () => {
    const copy = { checkOut: async () => toWorkspace(UNAVAILABLE) };
    const context = { copy, redact: maskSecrets, signal: PLAN.signal, remainingMs: () => 1_000 };
    const call = RUN_COMMAND.check('{"command":"pytest","keepChanges":true}');
    assert.ok(call.ok);
    const outcome = await call.run(context as WorkContext);
    assert.ok('text' in outcome && outcome.text.includes(REASON) && outcome.wrote === undefined);
    assert.match(outcome.text, /^The command could not be run\./);
  });
});

suite('developer / skipped tests', () => {
  const before = printing('684 passed, 53 skipped');

  test('new ones replace the claim that the tests pass, and are named to the model', async () => {
    const { text, tests } = await compare(before, printing('684 passed, 59 skipped'));
    assert.match(text, /^\*\*No new test ran\*\*: this change has 6 more skipped tests than its base\. The tests that/);
    assert.match(formatSkipFeedback(tests), /^pytest: 6 more skipped tests than without your changes\./);
    assert.match((await compare(before, printing('685 passed, 54 skipped'))).text, /^\*\*Not every new test ran\*\*/);
  });

  test('old ones, and those of a base that was not counted, are not blamed on the change', async () => {
    for (const base of [before, UNAVAILABLE]) {
      const { text, tests } = await compare(base, printing('690 passed, 53 skipped'));
      assert.match(text, /^These tests pass:/);
      assert.equal(formatSkipFeedback(tests), '');
    }
  });
});
