import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Model } from '../../roles/ports/models/model.ts';
import { OWNER, recordsOn } from '../fakes/general-node.ts';
import { MemoryDisk } from '../fakes/memory-disk.ts';
import { replyWith } from '../fakes/scripted-model.ts';
import { waitFor } from '../support/wait-for.ts';
import { BRANCH, begun, building, doneIn, finished, LARGE, offered, PLAN, withWorld } from './developer-world.ts';

test('host / developer / an approved issue becomes a draft pull request after a first patch fails the real tests and a second one passes', async () => {
  await withWorld(async ({ event, issues, model, pulls, boot, git }) => {
    const disk = new MemoryDisk();
    const node = await boot(disk, 'work');
    await begun(event, node);
    await node.general.start();
    assert.equal((await node.general.offer(OWNER, offered(event))).type, 'accept');
    await finished(node);
    assert.deepEqual(model.asked, ['plan', 'write', 'mend']);
    assert.deepEqual(
      pulls.map(({ head, title, draft }) => ({ head, title, draft })),
      [{ head: 'feature/9-a-mean-of-numbers', title: 'Add the mean', draft: true }],
    );
    assert.match(pulls[0]?.text ?? '', /^There is a mean\. @\u200boctocat\n\nCloses #9\n/);
    assert.doesNotMatch(pulls[0]?.text ?? '', /@octocat|median/);
    assert.equal(git('diff', '--name-only', 'main', 'feature/9-a-mean-of-numbers'), 'mean.js\nmean.test.js');
    assert.match(git('show', 'feature/9-a-mean-of-numbers:mean.js'), /\/ all\.length/);
    const records = await recordsOn(disk);
    const made = records.filter((record) => record.type === 'code-generation');
    assert.deepEqual(
      made.map(({ prNumber, status }) => [prNumber, status]),
      [
        [undefined, 'generated'],
        [1, 'pr_created'],
      ],
    );
    assert.deepEqual([made[1]?.filesChanged, made[1]?.testsGenerated], [['mean.js'], ['mean.test.js']]);
    const actions = records.flatMap((record) => (record.type === 'action' ? [record.actionType] : []));
    assert.deepEqual(actions, ['planned', 'wrote', 'tried', 'wrote', 'tried', 'tests-reported']);
    assert.deepEqual(
      issues.texts.map((text) => text.replace('### Developer\n\n', '')),
      [
        'Writing the change.',
        'Running the tests.',
        'Writing the change (attempt 2).',
        'Running the tests (attempt 2).',
        'Opened the draft pull request #1.',
      ],
    );
    assert.equal(issues.ofAgents.length, 1);
  });
});

test('host / developer / nothing is written without the approval, or if the text has changed', async () => {
  await withWorld(async ({ event, issues, model, pulls, boot, git }) => {
    const disk = new MemoryDisk();
    const node = await boot(disk, 'work');
    await begun(event, node);
    issues.edited({ body: 'And a back door.' });
    await node.general.start();
    await node.general.offer(OWNER, offered(event));
    await finished(node);
    assert.deepEqual([model.asked, pulls, git('branch', '--list', 'feature/*')], [[], [], '']);
  });
});

test('host / developer / a change that never passes the tests leads to no pull request, and the approver is told once', async () => {
  await withWorld(async ({ event, issues, model, pulls, boot, git }) => {
    model.isStubborn = true;
    const disk = new MemoryDisk();
    const node = await building({ event, boot }, disk);
    await finished(node);
    assert.deepEqual(model.asked, ['plan', 'write', 'mend', 'mend', 'mend']);
    assert.deepEqual([pulls.length, git('branch', '--format=%(refname:short)')], [0, 'main']);
    const [progress = '', ...said] = issues.ofAgents.map(({ body }) => body);
    assert.match(progress, /Stopped\. The reason is below/);
    assert.equal(said.length, 1);
    assert.match(
      said[0] ?? '',
      /No pull request was opened: no attempt passed the tests\. Add the missing details to the issue/,
    );
    // `mindmesh explain` shows this reason.
    assert.match(JSON.stringify(await doneIn(disk)), /After 4 attempts: the tests exited with code 1/);
  });
});

test('host / developer / tests that failed before are left alone, and the pull request says so', async () => {
  const old = "import { test } from 'node:test';\n\ntest('old', () => {\n  throw new Error('as ever');\n});\n";
  await withWorld(
    async ({ event, model, pulls, boot }) => {
      const disk = new MemoryDisk();
      const node = await building({ event, boot }, disk);
      await finished(node);
      assert.deepEqual(model.asked, ['plan', 'write', 'mend']);
      assert.match(pulls[0]?.text ?? '', /All of them failed before this change too/);
    },
    { 'old.test.js': old },
  );
});

test('host / developer / files that do not fit into one answer are requested next, and belong to the same change', async () => {
  await withWorld(async ({ event, model, pulls, boot, git }) => {
    model.isBrief = true;
    const disk = new MemoryDisk();
    const node = await building({ event, boot }, disk);
    await finished(node);
    assert.deepEqual([model.asked, pulls.length], [['plan', 'write', 'rest', 'mend'], 1]);
    assert.equal(git('diff', '--name-only', 'main', BRANCH), 'mean.js\nmean.test.js');
    assert.equal(git('rev-list', '--count', `main..${BRANCH}`), '1');
    const trials = (await recordsOn(disk)).filter(
      (record) => record.type === 'action' && record.actionType === 'tried',
    );
    assert.equal(trials.length, 2, 'a part is not tested alone');
  });
});

test('host / developer / a change that is too long for one answer is requested only once, and the approver is told', async () => {
  await withWorld(async ({ event, issues, model, pulls, boot }) => {
    model.isEndless = true;
    const disk = new MemoryDisk();
    const node = await building({ event, boot }, disk);
    await finished(node);
    assert.deepEqual([model.asked, pulls.length], [['plan', 'write'], 0]);
    const [progress = '', ...said] = issues.ofAgents.map(({ body }) => body);
    assert.match(progress, /Stopped\. The reason is below/);
    assert.equal(said.length, 1);
    assert.match(
      said[0] ?? '',
      /No pull request was opened: the change is too large.* Split the issue into smaller ones/,
    );
    assert.doesNotMatch(said[0] ?? '', /tokens/i);
  });
});

test('host / developer / the time budget covers the whole development, and the approver is told when it is used up', async () => {
  await withWorld(async ({ event, issues, pulls, boot }) => {
    const asked: (string | undefined)[] = [];
    const slow: Model = {
      turn: async (request) => {
        asked.push(request.form?.name);
        if (request.form?.name !== 'plan') return new Promise(() => {});
        await node.runtime.advance(200_000);
        return replyWith(request, { value: PLAN });
      },
    };
    const disk = new MemoryDisk();
    const node = await boot(disk, 'first', undefined, slow);
    await begun(event, node);
    await node.general.start();
    await node.general.offer(OWNER, offered(event));
    await waitFor('it writes', async () => asked.length === 2 || undefined, 60_000);
    await node.runtime.advance(100_000);
    await finished(node);
    assert.deepEqual([asked, pulls.length], [['plan', 'change'], 0]);
    assert.match(
      issues.ofAgents[1]?.body ?? '',
      /No pull request was opened: the change is too large to implement at once/,
    );
  });
});

test('host / developer / a change that is too large for a record survives a kill, and is not requested again', async () => {
  await withWorld(async ({ event, model, pulls, boot, git }) => {
    model.isThorough = true;
    const disk = new MemoryDisk();
    const node = await building({ event, boot }, disk);
    const isKept = async () =>
      (await recordsOn(disk)).some((record) => record.type === 'session' && record.stateRef !== undefined);
    await waitFor('the change is kept', isKept, 60_000);
    const left = node.kill();
    const next = await boot(left, 'second');
    await next.general.start();
    await finished(next);
    assert.deepEqual([model.asked.filter((each) => each === 'write').length, pulls.length], [1, 1]);
    assert.equal(git('show', `${BRANCH}:table.js`), LARGE.code.trim());
  });
});

test('host / developer / after kills it continues, also in a new folder, and everything exists once', {
  timeout: 400_000,
}, async () => {
  let record = 1;
  // Tests only every second record: the others are covered by the kills while it answers a review, which has the same
  // steps.
  for (let isOver = false; !isOver; record += 2) {
    await withWorld(async ({ event, issues, pulls, boot, git }) => {
      let disk = new MemoryDisk();
      await begun(event, await boot(disk, 'first'));
      const dying = await boot(disk, 'first', { when: 'after', record });
      await dying.general.start();
      void dying.general.offer(OWNER, offered(event));
      await waitFor('it dies or is done', async () => !dying.isAlive() || (await doneIn(disk)), 60_000);
      isOver = dying.isAlive();
      disk = dying.kill();
      const next = await boot(disk, 'second');
      await next.general.start();
      await next.general.load();
      if ((await doneIn(disk)) === undefined) await next.general.offer(OWNER, offered(event));
      await finished(next);
      assert.equal(pulls.length, 1, `killed after record ${record}`);
      assert.deepEqual(
        issues.ofAgents.map(({ body }) => body.split('\n\n')[1]),
        ['Opened the draft pull request #1.'],
        `killed after record ${record}`,
      );
      assert.equal(
        git('rev-list', '--count', 'main..feature/9-a-mean-of-numbers'),
        '1',
        `killed after record ${record}`,
      );
    });
  }
  assert.ok(record > 8, `only ${record} records`);
});
