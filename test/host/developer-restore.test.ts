import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { OWNER } from '../fakes/general-node.ts';
import { MemoryDisk } from '../fakes/memory-disk.ts';
import { ScriptedModel } from '../fakes/scripted-model.ts';
import { waitFor } from '../support/wait-for.ts';
import { changing, developWith, planning, whole } from './developer-script.ts';
import { BRANCH, begun, type DeveloperWorld, finished, offered, withWorld } from './developer-world.ts';

const write = (path: string) => changing({ files: [whole(path, '')] });

/** Builds the issue on a node whose records are then lost. The pull request is a minute younger than the approval. */
async function buildAndLose(world: DeveloperWorld): Promise<void> {
  await developWith(new ScriptedModel(planning(), write('mean.js')), world);
  const { forge, event } = world;
  forge.ownIssues = async ({ repository }, signal) => {
    const pull = await forge.pullRequest({ repository, number: 1 }, signal);
    return [{ ...pull, isPullRequest: true, createdAt: Date.parse(event.time) + 60_000 }];
  };
}

/** Gives an approval under another id to a node without records. */
async function approveAgain(world: DeveloperWorld, cause: MeshEvent, laterMs: number, model: ScriptedModel) {
  const time = new Date(Date.parse(world.event.time) + laterMs).toISOString();
  const event = { ...cause, id: buildEventId('github', 'again'), time };
  const node = await world.boot(new MemoryDisk(), 'restored', undefined, model);
  await begun(event, node);
  await node.general.start();
  await node.general.offer(OWNER, offered(event));
  const done = await finished(node, event);
  return { node, summary: done.type === 'done' ? done.result.answer.summary : '' };
}

for (const [what, state, laterMs] of [
  ['the approval is polled again', 'open', 0],
  ['the approval is polled again, and the pull request was closed', 'closed', 0],
  ['a person approves the same text again', 'open', 120_000],
] as const) {
  test(`host / developer / after a restore, nothing is built or posted if ${what}`, async () => {
    await withWorld(async (world) => {
      await buildAndLose(world);
      world.first.state = state;
      const [model, posted] = [new ScriptedModel(), world.issues.texts.length];
      const { summary } = await approveAgain(world, world.event, laterMs, model);
      assert.equal(summary, 'The result is in pull request #1.');
      assert.deepEqual([model.requests.length, world.pulls.length, world.issues.texts.length], [0, 1, posted]);
    });
  });
}

test('host / developer / after a restore, another text and a review continue the pull request', async () => {
  await withWorld(async (world) => {
    await buildAndLose(world);
    const model = new ScriptedModel(planning(), write('median.js'), write('mode.js'));
    const { node } = await approveAgain(world, world.issues.edited({ body: 'Also a median.' }), 0, model);
    const review = world.reviewed('Add a mode.');
    await node.general.offer(OWNER, offered(review));
    await finished(node, review);
    assert.deepEqual([world.pulls.length, world.git('rev-list', '--count', `main..${BRANCH}`)], [1, '3']);
  });
});

test('host / developer / after a restore, an approval that follows a closed pull request gets another one', async () => {
  await withWorld(async (world) => {
    await buildAndLose(world);
    world.first.state = 'closed';
    await approveAgain(world, world.event, 120_000, new ScriptedModel(planning(), write('median.js')));
    assert.deepEqual(
      world.pulls.map(({ head }) => head),
      [BRANCH, `${BRANCH}-2`],
    );
  });
});

test('host / developer / a backup from the middle of a build does not continue it', async () => {
  await withWorld(async (world) => {
    const disk = new MemoryDisk();
    const planner = new ScriptedModel(planning());
    let isWriting = false;
    const node = await world.boot(disk, 'before', undefined, {
      turn: (request) => {
        isWriting = planner.requests.length > 0;
        return isWriting ? new Promise(() => {}) : planner.turn(request);
      },
    });
    await begun(world.event, node);
    await node.general.start();
    await node.general.offer(OWNER, offered(world.event));
    await waitFor('the plan is stored', () => isWriting, 60_000);
    const backup = node.kill();
    await buildAndLose(world);
    const model = new ScriptedModel();
    const restored = await world.boot(backup, 'restored', undefined, model);
    await restored.general.start();
    await restored.general.load();
    await finished(restored);
    assert.deepEqual([model.requests.length, world.pulls.length], [0, 1]);
    assert.match(world.issues.ofAgents.at(-1)?.body ?? '', /pull request #1\./);
  });
});
