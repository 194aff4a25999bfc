import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { loadProofs } from '../../agents/review/queries/proofs.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { REMARK_PROVED } from '../../protocols/work/proof.ts';
import { MAX_AUTOMATIC_PROOFS, MAX_PROOFS, PROOF_STARTED } from '../../roles/policy/proof.ts';
import type { Model } from '../../roles/ports/models/model.ts';
import { actionRecord } from '../fakes/agent-records.ts';
import { type BootOptions, type GeneralNode, OWNER, recordsOn } from '../fakes/general-node.ts';
import { eventId } from '../fakes/records.ts';
import { replyWith, ScriptedModel } from '../fakes/scripted-model.ts';
import { waitFor } from '../support/wait-for.ts';
import {
  OLD_TEST,
  openReviewedPull,
  type ProofRepository,
  RIGHT,
  startProofRepository,
  WRONG,
} from './developer-proof-world.ts';
import { doneIn, finished, offered } from './developer-world.ts';

const SUBJECT = 'acme/app#7';
const PROVE = '/mindmesh prove';
const NEW_TEST = "test('is never negative', () => assert.equal(fee(-1), 0));\n";
const CONCEDED = { verdict: 'wrong', reason: 'Lengths are positive.', test: null, fix: [] };
const READING = { text: '', calls: [{ id: 'a', name: 'read_file', arguments: JSON.stringify({ path: 'fee.js' }) }] };

let repository: ProofRepository;
before(async () => {
  repository = await startProofRepository();
});
after(() => repository?.close());

async function start(options: BootOptions = {}, isNew = false) {
  const world = openReviewedPull(repository, isNew);
  const model = new ScriptedModel({ value: CONCEDED });
  const node = await world.boot({ model, ...options });
  await world.recordReview(node);
  await node.general.start();
  const run = async (event: MeshEvent) => {
    await node.general.offer(OWNER, offered(event));
    await finished(node, event);
  };
  const results = async () => (await loadProofs(SUBJECT, node.disk)).map(({ result }) => result);
  return { ...world, node, model, run, results };
}
type World = Awaited<ReturnType<typeof start>>;

async function recordStarts({ replica }: GeneralNode, count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    const payload = { eventId: eventId(1), remark: `${i}` };
    const action = { actionId: `started-${i}`, conversationId: SUBJECT, actionType: PROOF_STARTED.type, payload };
    await replica.append(actionRecord(1, action));
  }
}

function proveThenFix(): ScriptedModel {
  const written = { path: 'fee.test.js', name: 'is never negative', code: NEW_TEST };
  const files = [{ path: 'fee.js', code: null, edits: [{ search: WRONG, replace: RIGHT }] }];
  return new ScriptedModel(
    { value: { verdict: 'test', reason: 'No refund.', test: written, fix: [] } },
    { value: { files, tests: [], remove: [], commitMessage: 'Clamp the fee', notes: 'Done.', confidence: 0.9 } },
  );
}

for (const kind of ['review_commented', 'pr_commented'] as const) {
  test(`host / proof / the test of observed behaviour is committed only from its thread: ${kind}`, async () => {
    const { run, comment, replies } = await start({ model: proveThenFix() }, true);
    await run(comment(PROVE));
    assert.match(replies()[0] ?? '', /^Behaviour observed at .*not that this is a defect.*\n\nIf the observed/);
    await run(comment('/mindmesh fix', { kind }));
    assert.equal(repository.git('show', 'work:fee.js'), `${RIGHT}\n`);
    assert.equal(repository.git('show', 'work:fee.test.js') !== OLD_TEST, kind === 'review_commented');
  });
}

test('host / proof / a finding is reproduced once per commit, and its fix is committed with the test', async () => {
  const model = proveThenFix();
  const { run, comment, replies, results } = await start({ model });
  await run(comment(PROVE));
  await run(comment(PROVE));
  assert.deepEqual([await results(), model.requests.length], [['reproduced'], 1]);
  assert.match(
    replies()[0] ?? '',
    /^Reproduced at `\w{7}`: The fee is negative\. The base confirms .*If that is intended.*\n\nThe test is shown with its finding\. A maintainer can comment `\/mindmesh fix` .* it\.$/,
  );
  assert.match(replies()[1] ?? '', /already has a result at this commit: reproduced/);
  assert.deepEqual(
    (await readdir(join(repository.dir, 'workspaces'))).filter((name) => name !== 'cache'),
    [],
  );

  await run(comment('/mindmesh fix'));
  const { git } = repository;
  assert.equal(git('log', '--format=%s', 'main..work'), 'Clamp the fee\n');
  assert.equal(git('show', 'work:fee.js'), `${RIGHT}\n`);
  assert.equal(git('show', 'work:fee.test.js').replace(OLD_TEST, '').trim(), NEW_TEST.trim());
  const prompt = JSON.stringify(model.requests[1]?.messages);
  assert.match(prompt, /fails as described in the finding.*already in this file.*only for what no test reproduces yet/);
  assert.doesNotMatch(prompt, /\(generated\)|files are not shown|worked on this before|asks for, with tests/);
});

test('host / proof / a kill after any record leaves one proof and one reply', async () => {
  const model: Model = {
    turn: async (request) =>
      replyWith(request, request.messages.some(({ role }) => role === 'tool') ? { value: CONCEDED } : READING),
  };
  const steps = new Set<string>();
  for (let record = 1; ; record++) {
    const { node, boot, comment, replies } = await start({ model, death: { when: 'after', record } });
    const event = comment(PROVE);
    void node.general.offer(OWNER, offered(event));
    await waitFor('the kill or the end', async () => !node.isAlive() || (await doneIn(node.disk, event)) !== undefined);
    const isLast = (await doneIn(node.disk, event)) !== undefined;
    const next = await boot({ model, disk: node.kill() });
    await next.general.start();
    await finished(next, event);
    const records = await recordsOn(next.disk);
    for (const each of records) if (each.type === 'session') steps.add(each.step);
    const proofs = records.filter((each) => each.type === 'action' && each.actionType === REMARK_PROVED);
    assert.deepEqual([proofs.length, replies().length], [1, 1], `killed after record ${record}`);
    assert.match(replies()[0] ?? '', /^Not reproduced .* Lengths are positive/);
    if (isLast) break;
  }
  assert.deepEqual([...steps], ['prove', 'report']);
});

const REFUSALS: readonly (readonly [id: string, prepare: (world: World) => unknown, reply: RegExp])[] = [
  ['a fork', ({ pull }) => Object.assign(pull.head ?? {}, { repository: 'eve/app' }), /in a fork/],
  ['a bot', ({ pull }) => Object.assign(pull, { author: 'renovate[bot]' }), /a bot opened/],
  ['a reader', ({ forge }) => Object.assign(forge, { permission: async () => 'read' }), /no write permission/],
  ['a closed pull request', ({ pull }) => Object.assign(pull, { state: 'closed' }), /is closed/],
  ['an unreviewed commit', ({ pull }) => Object.assign(pull.head ?? {}, { sha: 'c'.repeat(40) }), /no review of/],
  ['too many proofs', ({ node }) => recordStarts(node, MAX_PROOFS), /limit of 10 proofs/],
];
for (const [id, prepare, reply] of REFUSALS) {
  test(`host / proof / nothing runs for ${id}, and only a person who asked gets the reason`, async () => {
    const world = await start();
    await prepare(world);
    await world.run(world.comment(PROVE));
    await world.run(world.requestAutomatically());
    assert.deepEqual([world.model.requests, await world.results(), world.comments()], [[], [], []]);
    assert.match(world.replies().join('\n'), reply);
  });
}

test('host / proof / a private member is answered if the offer arrives before the record of their permission', async () => {
  const { thread, run, comment, replies, results } = await start();
  await run(comment(PROVE, { authorassociation: 'NONE' }));
  assert.deepEqual(await results(), ['not-reproduced']);
  // Without a comment in the thread to work from, the reply needs no model.
  Object.assign(thread[0] ?? {}, { author: 'other[bot]', isBot: true });
  await run(comment('/mindmesh fix', { authorassociation: 'NONE' }));
  assert.equal(replies().length, 2, 'the default workflow does not reply in the thread');
});

test('host / proof / a thread that a person started has nothing to prove, even with a copied marker', async () => {
  const { thread, run, comment, replies } = await start();
  Object.assign(thread[0] ?? {}, { author: 'mallory' });
  await run(comment(PROVE));
  assert.match(replies().join(), /does not start with a finding/);
});

test('host / proof / a missing sandbox is reported to each person, and once for the setting', async () => {
  const { run, comment, requestAutomatically, replies, comments } = await start({ workshop: {} });
  for (const event of [comment(PROVE), requestAutomatically(), requestAutomatically()]) await run(event);
  const isReported = (text: string) => text.includes('a sandbox');
  assert.deepEqual([replies().map(isReported), comments().map(isReported)], [[true], [true]]);
});

test('host / proof / the setting stops at its limit silently, and a person gets the remaining findings', async () => {
  const { node, run, comment, requestAutomatically, results, comments } = await start();
  await recordStarts(node, MAX_AUTOMATIC_PROOFS - 1);
  await run(requestAutomatically());
  assert.deepEqual([await results(), comments()], [['not-reproduced'], []]);
  await run(comment(PROVE, { kind: 'pr_commented' }));
  assert.equal((await results()).length, 2);
  assert.deepEqual(
    comments()
      .join()
      .match(/Not reproduced at [^.]+/g)
      ?.map((line) => line.split(': ')[1]),
    ['Rounding is missing'],
  );
});

for (const [change, reply] of [
  [{ state: 'closed' }, /was closed/],
  [{ head: { ref: 'work', sha: 'c'.repeat(40) } }, /newer commit/],
] as const) {
  test(`host / proof / a change of the pull request’s ${Object.keys(change)} ends a proof in progress`, async () => {
    let turns = 0;
    const model: Model = {
      turn: async (request) => {
        turns++;
        Object.assign(world.pull, change);
        return replyWith(request, READING);
      },
    };
    const world = await start({ model });
    await world.run(world.comment(PROVE));
    assert.deepEqual([turns, await world.results()], [1, []]);
    assert.match(world.replies().join(), reply);
  });
}
