import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OWNER } from '../fakes/general-node.ts';
import { MemoryDisk } from '../fakes/memory-disk.ts';
import { ScriptedModel } from '../fakes/scripted-model.ts';
import { changing, developWith, developWithKill, planning, promptOf, whole } from './developer-script.ts';
import { BRANCH, begun, finished, offered, withWorld } from './developer-world.ts';

const HISTORY = { 'HISTORY.txt': '1.0 has a sum\n' };
const blind = changing({ files: [whole('HISTORY.txt', '1.1 has a mean\n')] });

test('host / developer / a file that the model has not seen is not replaced, but shown', async () => {
  await withWorld(async (world) => {
    const informed = changing({ files: [whole('HISTORY.txt', '1.1 has a mean\n1.0 has a sum\n')] });
    const model = new ScriptedModel(planning(), blind, informed);
    await developWith(model, world);
    const [, first, second] = model.requests.map(promptOf);
    assert.doesNotMatch(first ?? '', /HISTORY\.txt \(whole\)/);
    assert.match(second ?? '', /=== HISTORY\.txt \(whole\)\n1\.0 has a sum\n[\s\S]*without reading it/);
    assert.equal(world.git('show', `${BRANCH}:HISTORY.txt`), '1.1 has a mean\n1.0 has a sum');
  }, HISTORY);
});

test('host / developer / a file that is too long to be shown is never replaced', async () => {
  await withWorld(
    async (world) => {
      const model = new ScriptedModel(planning({ wants: ['HISTORY.txt'] }), blind);
      const { result } = await developWith(model, world);
      assert.match(
        promptOf(model.requests[1]),
        /Change them only by edits:\n<<<PATHS \w+\nHISTORY\.txt \(too long: \d+ lines\)\n/,
      );
      assert.deepEqual([world.pulls, result.incomplete], [[], { state: 'not-done', cause: 'failures' }]);
    },
    { 'HISTORY.txt': 'an old release\n'.repeat(40_000) },
  );
});

const ELSEWHERE = { kind: 'not-here', text: 'The numbers are parsed in acme/parser.' };
const QUESTION = { kind: 'question', text: 'Is the mean of nothing 0, @octocat?' };
const FAILING = whole('mean.test.js', "import './mean.js';\n");

const ENDINGS = {
  'a plan that says "not here"': {
    turns: [planning({ files: [], decline: ELSEWHERE })],
    cause: 'not-here',
    told: /cannot be done in this repository\..*\n\nThe numbers are parsed in acme\/parser\./,
  },
  'a question in place of the change': {
    turns: [planning(), changing({ decline: QUESTION })],
    cause: 'question',
    told: /<!-- question:start -->\n+No pull request was opened: the developer agent has a question\. Answer in a comment.*\n\nIs the mean of nothing 0/,
  },
  'an answer without files': {
    turns: [planning(), changing({ notes: 'There is one already.' })],
    cause: 'no-change',
    told: /no file was changed\..*\n\nThere is one already\./,
  },
  'a change that is taken back': {
    turns: [planning(), changing({ tests: [FAILING] }), changing({ remove: [FAILING.path], notes: 'No way.' })],
    cause: 'no-change',
    told: /no file was changed\..*\n\nNo way\./,
  },
};

for (const [what, { turns, cause, told }] of Object.entries(ENDINGS)) {
  test(`host / developer / ${what} opens nothing, is posted at the issue, and is not done`, async () => {
    await withWorld(async (world) => {
      const { result } = await developWith(new ScriptedModel(...turns), world);
      assert.deepEqual([world.pulls, world.git('branch', '--format=%(refname:short)')], [[], 'main']);
      assert.deepEqual(result.incomplete, { state: 'not-done', cause });
      assert.equal(world.issues.ofAgents.length, 2, 'the progress, and a new comment, of which the forge notifies');
      assert.match(world.issues.ofAgents[1]?.body ?? '', told);
      assert.doesNotMatch(world.issues.ofAgents[1]?.body ?? '', /[^`]@octocat/);
    });
  });
}

test('host / developer / a question about a review is posted, pushes nothing, and is not done', async () => {
  await withWorld(async ({ event, boot, offer, reviewed, issues, git }) => {
    const model = new ScriptedModel(changing({ files: [whole('other.js', '')], decline: QUESTION }));
    const node = await boot(new MemoryDisk(), 'work', undefined, model);
    await begun(event, node);
    await node.replica.append(await offer());
    await node.general.start();
    const review = reviewed('Mind the empty list.');
    await node.general.offer(OWNER, offered(review));
    const done = await finished(node, review);
    assert.deepEqual(done.type === 'done' && done.result.incomplete, { state: 'not-done', cause: 'question' });
    assert.match(issues.ofAgents[0]?.body ?? '', /Is the mean of nothing 0/);
    assert.equal(git('rev-list', '--count', `main..${BRANCH}`), '1');
  });
});

test('host / developer / a decline is posted once, wherever the node is killed', async () => {
  let record = 0;
  for (let hasDied = true; hasDied;) {
    record += 1;
    await withWorld(async (world) => {
      hasDied = await developWithKill(new ScriptedModel(planning({ decline: ELSEWHERE })), record, world);
      assert.deepEqual([world.issues.ofAgents.length, world.pulls], [2, []], `killed after record ${record}`);
    });
  }
  assert.ok(record > 4, `only ${record} records`);
});
