import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { describeFailedChecks } from '../../../../../../agents/develop/checks/failed-checks.ts';
import { mergeFiles } from '../../../../../../agents/develop/developer/pull/merge-files.ts';
import { NO_REVIEW_DEFAULTS } from '../../../../../../protocols/repositories/review-defaults.ts';
import type { TaskContext } from '../../../../../../roles/general/workflow/workflow.ts';
import type { BaseFile } from '../../../../../../roles/ports/code/workspace.ts';
import type { Forge } from '../../../../../../roles/ports/forge/forge.ts';
import { maskSecrets } from '../../../../../../roles/text/secrets/redact.ts';
import { pullRequestEvent } from '../../../../../fakes/events.ts';
import { MemoryForge } from '../../../../../fakes/memory-forge.ts';

suite('general / developer / merging the base', () => {
  const file = (path: string, text: string, executable = false): BaseFile => ({
    path,
    hash: text,
    bytes: text.length,
    executable,
    read: async () => text,
  });
  const WORKFLOW = '.github/workflows/ci.yml';

  test('takes over only what the pull request changed, so the base may bring protected files and binaries', async () => {
    const trees = {
      old: [file('gone.js', 'x'), file(WORKFLOW, 'a')],
      ours: [file('new.js', 'y'), file(WORKFLOW, 'a')],
      theirs: [file('gone.js', 'x'), file(WORKFLOW, 'b'), file('logo.png', '\0')],
    };
    const files = new Map([
      ['gone.js', null],
      ['new.js', 'y'],
    ]);
    assert.deepEqual(await mergeFiles(['gone.js', 'new.js'], trees), { files, conflicts: [] });
  });

  for (const [path, ours, why] of [
    [WORKFLOW, [file(WORKFLOW, 'a')], 'is protected'],
    ['logo.png', [file('logo.png', '\0')], 'is not text'],
    ['run.sh', [file('run.sh', 'a', true)], 'has a changed file mode'],
    ['link', [], 'is a symlink or a submodule'],
  ] as const) {
    test(`is left to people if a file of the pull request ${why}`, async () => {
      assert.deepEqual(await mergeFiles([path], { old: [], ours, theirs: [] }), { path, why });
    });
  }
});

test('general / developer / a failed check is described without secrets, colours and excluded files, and by an excerpt of its log', async (t) => {
  const token = `ghp_${'a1B2c3D4e5F6'.repeat(3)}`;
  const log = `first\n${'noise\n'.repeat(9_000)}${token}\n/home/runner/app/private/key.js:3: hidden\n\u001b[31mlast\u001b[0m`;
  const annotations = [
    { path: 'private/key.js', line: 3, message: 'hidden\nhidden too' },
    { path: 'sum.js', line: 1, message: 'Unused variable' },
  ];
  const forge: Forge = Object.assign(new MemoryForge({}), {
    file: async () => ({ text: 'reviews:\n  paths: ["!/private/"]\n', cut: false }),
    checkOutput: async () => ({ text: '', annotations, log }),
  });
  const event = pullRequestEvent();
  const pull = { repository: 'acme/app', head: { ref: 'topic', sha: 'a'.repeat(40) } };
  const context: Pick<TaskContext, 'event' | 'signal'> = { event, signal: t.signal };
  const failed = [{ name: 'lint', status: 'completed', conclusion: 'failure', summary: '2 problems' }] as const;
  const text = await describeFailedChecks(failed, pull, context, {
    forge,
    reviewDefaults: NO_REVIEW_DEFAULTS,
    redact: maskSecrets,
  });
  assert.match(
    text,
    /^=== lint: failure\n2 problems\nsum\.js:1: Unused variable\nLog:\nfirst\nnoise\n\[lines omitted: \d+\]/,
  );
  assert.match(text, /\[a line about an excluded file\]\nlast$/);
  for (const absent of ['hidden', token]) assert.ok(!text.includes(absent), absent);
});
