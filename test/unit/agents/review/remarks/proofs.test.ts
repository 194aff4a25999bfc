import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadProofs } from '../../../../../agents/review/queries/proofs.ts';
import { recordProof, selectProof } from '../../../../../agents/review/remarks/proofs.ts';
import { listRemarkIds } from '../../../../../agents/review/remarks/remarks.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import { ACTION_PAYLOAD_BYTES } from '../../../../../protocols/records/agent-records.ts';
import { MAX_PROOF_TEST_BYTES, type Proof } from '../../../../../protocols/work/proof.ts';
import { PROOFS_WANTED } from '../../../../../roles/policy/proof.ts';
import { loadSubjectActions } from '../../../../../roles/replica/queries/subject-actions.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { type Door, refused } from '../../../../fakes/effect-world.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { ManualClock } from '../../../../fakes/manual-runtime.ts';
import { distributionRecord, eventId, eventRecord, settledRecord } from '../../../../fakes/records.ts';
import { asks, PullWorld, type ReviewNode, reviewNode, says } from '../../../../fakes/review-node.ts';
import { FAULT, HEADS, OBSERVED, PROOF, reviewOf } from '../../../../fakes/reviews.ts';

const GATHERED = 1_000;
const SUBJECT = 'acme/app#7';
const [REMARK = ''] = listRemarkIds(reviewOf('security', [FAULT]));
const THREAD = {
  id: 'PRRT_1',
  remark: REMARK,
  isResolved: false,
  isAnswered: false,
  path: 'src/login.ts',
  head: HEADS[0],
  text: '',
};

function prove({ replica, runtime }: ReviewNode, fields: Partial<Proof> = {}, event = 9): Promise<void> {
  const general = 'developer-general';
  const by = { subject: SUBJECT, eventId: eventId(event), slot: buildSlotId(general), general, actor: 'alice' };
  return recordProof(by, { ...PROOF, remark: REMARK, ...fields }, { journal: replica, runtime, redact: maskSecrets });
}

/** Starts the nodes, which publish one remark on its line. */
async function published({ door, writers = ['a'] }: { door?: Door; writers?: readonly string[] } = {}) {
  const [clock, world] = [new ManualClock(), new PullWorld()];
  const nodes = await Promise.all(writers.map((name) => reviewNode(name, { clock, world, door, writers })));
  for (const node of nodes) {
    node.publisher.start();
    await asks(node, 1, ['security']);
    await says(node, 1, 'security', {}, true);
  }
  await clock.advance(120_000);
  world.threads.push(THREAD);
  return { clock, world, nodes, node: nodes[0] ?? assert.fail() };
}

test('review / proofs / the remark gets its proof once, and once more when that is about an earlier commit', async () => {
  let requests = 0;
  const door: Door = {
    pass: async (what, act) => {
      if (what === 'create') requests++;
      return act();
    },
  };
  const { clock, world, node } = await published({ door });
  await prove(node);
  await clock.advance(GATHERED);
  assert.match(
    world.texts('comment').join(),
    /^### 1 serious finding.*-->\n {2}\*\*Reproduced\*\* at commit `1111111`\.\n\nPush a fix/s,
  );
  for (const [i, head] of HEADS.slice(1).entries()) {
    world.pull.head = { ref: 'work', sha: head };
    await asks(node, 2 + i, ['security']);
    await says(node, 2 + i, 'security', { head, findings: [] }, true);
    await clock.advance(GATHERED);
  }
  assert.deepEqual(
    world.notes.map(({ remark, text }) => [remark, text.split('.')[0]]),
    [
      [REMARK, '**Reproduced** at commit `1111111`'],
      [REMARK, '**Reproduced** at the earlier commit `1111111`'],
    ],
  );
  assert.deepEqual([requests, world.texts('review').length], [2, 1]);
});

test('review / proofs / a remark that is proved before it is posted gets its proof with the review', async () => {
  const [clock, world] = [new ManualClock(), new PullWorld()];
  world.published.ours = async () => (world.texts('review').length === 0 ? [] : [THREAD]);
  const node = await reviewNode('a', { clock, world });
  await asks(node, 1, ['security']);
  await says(node, 1, 'security', {}, true);
  await prove(node, { result: 'not-reproduced', reason: 'The test passes.', passedWith: undefined });
  await clock.advance(GATHERED);
  assert.match(world.notes.map(({ text }) => text).join(), /^\*\*Not reproduced\*\*.* The test passes\./);
  assert.match(world.texts('comment').join(), /^### 1 serious finding/);
});

test('review / proofs / the summary has the proof if the comment was deleted or cannot be edited', async () => {
  const door: Door = { pass: async (what, act) => (what === 'create' ? Promise.reject(refused()) : act()) };
  for (const isDeleted of [true, false]) {
    const { clock, world, node } = await published(isDeleted ? {} : { door });
    if (isDeleted) world.threads.length = 0;
    await prove(node);
    await clock.advance(GATHERED);
    assert.deepEqual([world.notes, node.publisher.problem], [[], undefined]);
    assert.match(world.texts('comment').join(), /Reproduced.*not ok 1/s);
  }
});

test('review / proofs / killed at any request, before or after it arrived: the next boot ends with one edit', async () => {
  // The edit of the remark, and the lookup and the edit of the summary.
  for (const request of [1, 2, 3]) {
    for (const hasArrived of [true, false]) {
      let left = Number.POSITIVE_INFINITY;
      const door: Door = {
        pass: async (_what, act) => {
          if (--left > 0) return act();
          if (hasArrived) act();
          return new Promise<never>(() => {});
        },
      };
      const { clock, world, node } = await published({ door });
      left = request;
      await prove(node);
      await clock.advance(GATHERED);
      assert.equal(left, 0);
      (await reviewNode('a', { clock, world, disk: node.disk.crash() })).publisher.start();
      await clock.advance(GATHERED);
      assert.equal(world.notes.length, 1);
      assert.match(world.texts('comment').join(), /Reproduced/);
    }
  }
});

test('review / proofs / killed between the record of a proof and the first request: the next boots make one edit', async () => {
  const { clock, world, node } = await published();
  let last = node;
  await prove(node);
  for (const edits of [0, 1]) {
    assert.equal(world.notes.length, edits);
    const disk = last.disk.crash();
    await last.publisher.stop();
    last = await reviewNode('a', { clock, world, disk });
    last.publisher.start();
    await clock.advance(GATHERED);
  }
  assert.equal(world.notes.length, 1);
  assert.match(world.texts('comment').join(), /Reproduced/);
});

test('review / proofs / a standby adds the proof if the first writer is stopped', async () => {
  for (const stopped of [0, 1, undefined]) {
    const { clock, world, nodes } = await published({ writers: ['a', 'b'] });
    if (stopped !== undefined) await nodes[stopped]?.publisher.stop();
    for (const node of nodes) await prove(node);
    await clock.advance(120_000);
    assert.deepEqual([world.notes.length, world.texts('comment').length], [1, 1], `${stopped}`);
  }
});

test('review / proofs / are requested with the review, only if `reviews.prove` covers the remark', async () => {
  for (const [least, wanted] of [
    ['high', [REMARK]],
    ['critical', []],
    [undefined, []],
  ] as const) {
    const [clock, world] = [new ManualClock(), new PullWorld()];
    if (least !== undefined) world.files['.mindmesh.yaml'] = `reviews: {prove: ${least}}`;
    const node = await reviewNode('a', { clock, world });
    await asks(node, 1, ['security']);
    await says(node, 1, 'security', {}, true);
    await clock.advance(GATHERED);
    const requests = await loadSubjectActions(SUBJECT, PROOFS_WANTED, node.disk);
    assert.deepEqual([requests.flatMap(({ remarks }) => remarks), world.texts('comment').length], [wanted, 1]);
  }
});

test('review / proofs / are not requested for a head that a bot pushed, whichever event was reviewed', async () => {
  const type = 'com.github.pull_request.synchronize';
  const cases: readonly (readonly [sha: string, earlier: Partial<MeshEvent>, requests: number])[] = [
    [HEADS[0], { type, actortype: 'bot' }, 0],
    [HEADS[0], { type, actortype: 'user' }, 1],
    [HEADS[1], { type, actortype: 'bot' }, 1],
    [HEADS[0], { type: 'com.github.pull_request.labeled', actortype: 'bot' }, 1],
    [HEADS[0], { type: 'com.github.pull_request.reconciled', actortype: 'bot' }, 1],
  ];
  for (const [sha, earlier, requests] of cases) {
    const [clock, world] = [new ManualClock(), new PullWorld()];
    world.files['.mindmesh.yaml'] = 'reviews: {prove: high}';
    const node = await reviewNode('a', { clock, world });
    const event = pullRequestEvent({ head: { ref: 'work', sha } }, { id: eventId(1), ...earlier });
    for (const record of [eventRecord(1, { event }), distributionRecord(1, [], { slots: [] }), settledRecord(1)])
      await node.replica.append(record);
    await asks(node, 2, ['security']);
    await says(node, 2, 'security', {}, true);
    await clock.advance(GATHERED);
    const recorded = await loadSubjectActions(SUBJECT, PROOFS_WANTED, node.disk);
    assert.deepEqual([recorded.length, world.texts('comment').length], [requests, 1], JSON.stringify([sha, earlier]));
  }
});

test('review / proofs / a record is masked and fits its limit, keeps its test longest, and is written once', async () => {
  const { clock, node } = await published();
  const patch = '+a("b")\n'.repeat(MAX_PROOF_TEST_BYTES / 8);
  const [output, controls] = [`first\n${'価格 '.repeat(9_000)}\nlast`, '\u0001'.repeat(9_000)];
  const attempts: readonly Partial<Proof>[] = [
    { test: { ...PROOF.test, patch, output }, passedWith: { kind: 'fix', patch } },
    { test: { ...PROOF.test, patch: `+use('ghp_${'a'.repeat(36)}')` } },
    {
      reason: controls,
      test: { patch: controls, command: controls, directory: controls, output: controls },
      passedWith: { kind: 'fix', patch: controls },
    },
  ];
  for (const [i, fields] of attempts.entries()) {
    await prove(node, fields, 10 + i);
    await clock.advance(GATHERED);
  }
  await prove(node, { result: 'not-run' }, 10);
  const proofs = await loadProofs(SUBJECT, node.disk);
  assert.deepEqual(
    proofs.map(({ test }) => test?.isAltered),
    [undefined, true, true],
  );
  assert.deepEqual([proofs[0]?.result, proofs[0]?.test?.patch], ['reproduced', patch]);
  assert.match(proofs[0]?.test?.output ?? '', /^first\n.*more characters\]\n.*\nlast$/s);
  assert.doesNotMatch(JSON.stringify(proofs), /ghp_/);
  for (const proof of proofs) assert.ok(Buffer.byteLength(JSON.stringify(proof)) <= ACTION_PAYLOAD_BYTES);
});

test('review / proofs / the newest is shown, but a failed attempt at the same commit does not replace a reproduction', () => {
  const failed: Proof = { ...PROOF, result: 'not-run' };
  const later = { ...failed, head: HEADS[1] };
  const select = (...proofs: Proof[]) => selectProof({ id: 'bbbbbb', aliases: [PROOF.remark] }, proofs);
  assert.deepEqual(
    [select(PROOF, failed), select(PROOF, later), select(failed, PROOF), select({ ...PROOF, remark: 'cccccc' })],
    [PROOF, later, PROOF, undefined],
  );
  assert.deepEqual([select(PROOF, OBSERVED), select(OBSERVED, failed)], [PROOF, OBSERVED]);
});

const UNTESTED: Readonly<Record<string, readonly [Partial<Proof>, RegExp]>> = {
  'new behaviour': [{ ...OBSERVED, remark: REMARK }, /^\*\*Behaviour observed\*\*.*not ok 1/s],
  'an older node, with a fix': [{ atBase: undefined }, /^\*\*Behaviour observed\*\*.*An older version/],
  'an older node, with the base': [
    { atBase: undefined, passedWith: { kind: 'base', sha: HEADS[1] } },
    /^\*\*Reproduced/,
  ],
};
for (const [name, [fields, expected]] of Object.entries(UNTESTED)) {
  test(`review / proofs / no fix is called tested after a proof of ${name}`, async () => {
    const [clock, world] = [new ManualClock(), new PullWorld()];
    world.published.ours = async () => (world.texts('review').length === 0 ? [] : [THREAD]);
    const node = await reviewNode('a', { clock, world });
    await asks(node, 1, ['security']);
    await says(node, 1, 'security', {}, true);
    await prove(node, fields);
    await clock.advance(GATHERED);
    const text = [...world.notes.map((note) => note.text), ...world.texts('comment')].join();
    assert.match(text, expected);
    assert.doesNotMatch(text, /(?<!No fix is )tested/i);
  });
}
