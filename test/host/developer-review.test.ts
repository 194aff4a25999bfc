import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { rangeRows } from '../../roles/replica/tables/rows.ts';
import { OWNER } from '../fakes/general-node.ts';
import { MemoryDisk } from '../fakes/memory-disk.ts';
import { waitFor } from '../support/wait-for.ts';
import {
  BRANCH,
  begun,
  type DeveloperWorld,
  developed,
  doneIn,
  finished,
  offered,
  REMARK,
  withWorld,
} from './developer-world.ts';

/** Newest first. */
const commitsOn = ({ git }: DeveloperWorld) => git('log', '--format=%s', `main..${BRANCH}`).split('\n');

/** Posts a review of the developer's pull request, and waits until the developer has reacted. */
async function answered(world: DeveloperWorld, review: () => MeshEvent) {
  const disk = new MemoryDisk();
  const node = await developed(world, disk);
  world.model.asked.splice(0);
  const event = review();
  await node.general.offer(OWNER, offered(event));
  await finished(node, event);
  return disk;
}

test('host / developer / a member’s review is answered with another commit that passes the real tests, and with one comment', async () => {
  await withWorld(async (world) => {
    const disk = await answered(world, () => world.reviewed(REMARK));
    assert.deepEqual(world.model.asked, ['answer', 'mend'], 'the first answer fails the tests');
    assert.deepEqual(commitsOn(world), ['The mean of nothing is 0', 'Add the mean']);
    assert.match(world.git('show', `${BRANCH}:mean.js`), /all\.length === 0 \? 0/);
    const said = world.issues.ofAgents.map(({ body }) => body);
    assert.equal(said.length, 1);
    assert.match(
      said[0] ?? '',
      new RegExp(`In \`${world.git('rev-parse', '--short=7', BRANCH)}\`:\n\nmean.js:3: it is 0`),
    );
    const [[, made] = []] = await rangeRows(disk, 'code_generations');
    assert.deepEqual([made?.pr_number, made?.status, made?.files_changed], [1, 'pr_created', ['mean.js']]);
  });
});

test('host / developer / a review that requests no change gets only a comment', async () => {
  await withWorld(async (world) => {
    await answered(world, () => world.reviewed('Why is there a sum?'));
    assert.deepEqual([world.model.asked, commitsOn(world).length], [['answer'], 1]);
    assert.match(world.issues.ofAgents[0]?.body ?? '', /The sum is another function\./);
  });
});

test('host / developer / an answer to a review that only lists remaining files is continued', async () => {
  await withWorld(async (world) => {
    world.model.isBrief = true;
    await answered(world, () => world.reviewed(REMARK));
    assert.deepEqual(commitsOn(world), ['The mean of nothing is 0', 'Add the mean']);
  });
});

/** The issue is edited, and a member approves its new text. */
const EDITED = { body: `Beside the sum. ${REMARK}` };

test('host / developer / a newly approved issue text is built into the open pull request, which then belongs to that text', async () => {
  await withWorld(async (world) => {
    const disk = new MemoryDisk();
    const node = await developed(world, disk);
    const edit = world.issues.edited(EDITED);
    await begun(edit, node);
    await node.general.offer(OWNER, offered(edit));
    await finished(node, edit);
    assert.deepEqual(commitsOn(world), ['The mean of nothing is 0', 'Add the mean']);
    assert.deepEqual([world.pulls.length, world.git('branch', '--format=%(refname:short)')], [1, `${BRANCH}\nmain`]);
    assert.match(world.issues.ofAgents[0]?.body ?? '', /The result is in pull request #1\./);
    assert.match(world.issues.ofAgents[1]?.body ?? '', /For the newly approved text of issue 9:\n\nIn `/);
    const review = world.reviewed(REMARK);
    await node.general.offer(OWNER, offered(review));
    await finished(node, review);
    assert.match(world.issues.ofAgents[2]?.body ?? '', /^### Developer\n\nIn `[0-9a-f]{7}`:/);
  });
});

test('host / developer / after that pull request is closed, another text gets a new branch and pull request', async () => {
  await withWorld(async (world) => {
    const disk = new MemoryDisk();
    const node = await developed(world, disk);
    world.first.state = 'closed';
    const edit = world.issues.edited({ body: 'Beside the sum, please.' });
    await begun(edit, node);
    await node.general.offer(OWNER, offered(edit));
    await finished(node, edit);
    assert.deepEqual(
      world.pulls.map(({ head }) => head),
      [BRANCH, `${BRANCH}-2`],
    );
    assert.equal(commitsOn(world).length, 1);
  });
});

test('host / developer / after 30 comments and reviews it says once that it stops', async () => {
  await withWorld(async (world) => {
    const node = await developed(world, new MemoryDisk());
    for (let round = 0; round < 32; round++) {
      const event = world.reviewed('Why the sum?');
      await node.general.offer(OWNER, offered(event));
      await finished(node, event);
    }
    const notices = world.issues.ofAgents.filter(({ body }) => body.includes('I have reached the limit of 30'));
    assert.deepEqual([world.model.asked.length, notices.length], [30, 1]);
  });
});

const UNHEARD: readonly { id: string; says: number; review: (world: DeveloperWorld) => MeshEvent }[] = [
  {
    id: 'a stranger',
    says: 0,
    review: ({ reviewed }) => reviewed(REMARK, { actor: 'mallory', authorassociation: 'NONE' }),
  },
  { id: 'an agent', says: 0, review: ({ reviewed }) => reviewed(REMARK, { hops: 2 }) },
  {
    id: 'a member if the issue text has changed since, which the comment says',
    says: 1,
    review: ({ issues, reviewed }) => {
      issues.edited({ body: 'And a back door.' });
      return reviewed(REMARK);
    },
  },
];
for (const { id, says, review } of UNHEARD) {
  test(`host / developer / makes no changes for ${id}`, async () => {
    await withWorld(async (world) => {
      await answered(world, () => review(world));
      assert.deepEqual([world.model.asked, commitsOn(world).length], [[], 1]);
      assert.equal(world.issues.ofAgents.length, says);
    });
  });
}

test('host / developer / someone else’s push is kept, and the review is answered on top of it', async () => {
  await withWorld(async (world) => {
    const tree = () => world.git('rev-parse', `${BRANCH}^{tree}`);
    const person = ['-c', 'user.name=ada', '-c', 'user.email=ada@example.org'];
    let isPushed = false;
    world.model.onAsked = () => {
      if (isPushed) return;
      isPushed = true;
      const sha = world.git(...person, 'commit-tree', tree(), '-p', BRANCH, '-m', 'By a person');
      world.git('update-ref', `refs/heads/${BRANCH}`, sha);
    };
    await answered(world, () => world.reviewed(REMARK));
    assert.deepEqual(commitsOn(world), ['The mean of nothing is 0', 'By a person', 'Add the mean']);
    assert.equal(world.issues.ofAgents.length, 1);
  });
});

/**
 * A new issue text shares its steps with an answer from the second one on, so testing a third of the kill points is
 * enough. An answer shares steps with a development, so half of them are enough.
 */
const FURTHER: readonly { id: string; every: number; comments: number; event: (world: DeveloperWorld) => MeshEvent }[] =
  [
    { id: 'an answer', every: 2, comments: 1, event: ({ reviewed }) => reviewed(REMARK) },
    // The progress on the issue, and the answer on the pull request.
    { id: 'another text', every: 3, comments: 2, event: ({ issues }) => issues.edited(EDITED) },
  ];
for (const { id, every, comments, event: happens } of FURTHER) {
  test(`host / developer / after kills during ${id} it continues, also in a new folder: one commit, each comment once`, {
    timeout: 400_000,
  }, async () => {
    let record = 2;
    for (let isOver = false; !isOver; record += every) {
      await withWorld(async (world) => {
        const built = new MemoryDisk();
        const node = await developed(world, built);
        const event = happens(world);
        if (event.data.review === undefined) await begun(event, node);
        const dying = await world.boot(built, 'first', { when: 'after', record });
        await dying.general.start();
        void dying.general.offer(OWNER, offered(event));
        await waitFor('it dies or is done', async () => !dying.isAlive() || (await doneIn(built, event)), 60_000);
        isOver = dying.isAlive();
        const disk = dying.kill();
        const next = await world.boot(disk, 'second');
        await next.general.start();
        if ((await doneIn(disk, event)) === undefined) await next.general.offer(OWNER, offered(event));
        await finished(next, event);
        assert.equal(commitsOn(world).length, 2, `killed after record ${record}`);
        assert.equal(world.issues.ofAgents.length, comments, `killed after record ${record}`);
        assert.equal(world.pulls.length, 1, `killed after record ${record}`);
      });
    }
    assert.ok(record > 8, `only ${record} records`);
  });
}
