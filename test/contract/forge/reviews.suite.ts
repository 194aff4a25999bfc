import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseEffectKey, withMarker, withRemarkMarker } from '../../../protocols/effects/marker.ts';
import { withNote } from '../../../protocols/effects/remark-note.ts';
import { hasCategory } from '../../../protocols/errors.ts';
import { type ForgeLab, type ForgeNode, openChange } from '../../support/forge-lab.ts';
import { idsOf, keyNumber } from '../converging.suite.ts';
import { MARKER } from '../exact.suite.ts';

const SIGNAL = new AbortController().signal;

export function reviewsSuite(lab: ForgeLab): void {
  const { repository, forge, threads, effects } = lab;
  const open = () => openChange(lab, { files: { 'src/a.ts': 'one\n2\nthree\n' } });
  const remarkOn = (line: number) => ({
    path: 'src/a.ts',
    line,
    text: `Why ${line}?`,
    remark: String(line).padStart(6, '0'),
  });

  test('remarks / begin threads, which are answered, reacted to and resolved', async () => {
    const { at, sha } = await open();
    const copy = { path: 'src/a.ts', line: 3, body: withRemarkMarker('Mine.', MARKER, 'abcdef') };
    await lab.as('bob').review(at.number, { event: 'COMMENT', body: withMarker('Mine.', MARKER), comments: [copy] });
    const { id } = await effects.review.write(
      at,
      MARKER,
      { sha, text: 'See.', comments: [1, 2].map(remarkOn) },
      SIGNAL,
    );
    assert.deepEqual(await idsOf(effects.review, at, MARKER.key), [id]);
    const [first, second, ...others] = await threads.ours(at, SIGNAL);
    assert.deepEqual(
      [first, others],
      [{ ...remarkOn(1), id: first?.id, head: sha, isResolved: false, isAnswered: false }, []],
    );

    const root = (await forge.reviewComments(at, SIGNAL)).items.find(({ line }) => line === 2) ?? assert.fail();
    const [target, marker] = [
      { ...at, comment: Number(root.id) },
      { hops: 1, key: keyNumber(2) },
    ];
    await lab.as('bob').reply(at.number, target.comment, 'On purpose.');
    const reply = await effects.reply.write(target, marker, 'I see.', SIGNAL);
    assert.deepEqual(await idsOf(effects.reply, target, marker.key), [reply.id]);
    const readReplies = async () =>
      (await forge.reviewComments(at, SIGNAL)).items
        .filter(({ inReplyTo }) => inReplyTo === root.id)
        .map(({ author, body }) => [author, parseEffectKey(body)]);
    assert.deepEqual(await readReplies(), [
      ['bob', undefined],
      ['mesh-bot', marker.key],
    ]);
    await effects.reply.remove(target, reply.id, SIGNAL);
    assert.deepEqual(await readReplies(), [['bob', undefined]]);
    await assert.rejects(effects.reply.write({ ...at, comment: 99_999 }, marker, 'Gone?', SIGNAL), (error) =>
      hasCategory(error, 'not-found'),
    );

    await effects.reaction.create(
      { repository, comment: target.comment, on: 'line' },
      MARKER,
      { content: '+1' },
      SIGNAL,
    );
    for (const node of [lab, lab.peer])
      await node.effects['resolved-thread'].create(at, MARKER, { thread: first?.id }, SIGNAL);
    assert.deepEqual(await threads.ours(at, SIGNAL), [
      { ...first, isResolved: true, isResolvedByUs: true },
      { ...second, isAnswered: true },
    ]);
  });

  test('remarks / get one note, which changes nothing else and no copy of another account', async () => {
    const { at, sha } = await open();
    const copy = { path: 'src/a.ts', line: 3, body: withRemarkMarker('Mine.', MARKER, '000002') };
    await lab.as('bob').review(at.number, { event: 'COMMENT', body: 'Mine.', comments: [copy] });
    const text = '**Why?**\n\n```suggestion\ntwo\n```\n\n<sub>high · Security</sub>';
    await effects.review.write(at, MARKER, { sha, text: 'See.', comments: [{ ...remarkOn(2), text }] }, SIGNAL);
    const readBodies = async () =>
      (await forge.reviewComments(at, SIGNAL)).items
        .toSorted((a, b) => Number(a.id) - Number(b.id))
        .map(({ body }) => body);
    const [[thread], [, posted = '']] = [await threads.ours(at, SIGNAL), await readBodies()];
    const note = async (node: ForgeNode, text: string, remark = '000002') =>
      (await node.effects['remark-note'].create(at, { hops: 2, key: keyNumber(2) }, { remark, text }, SIGNAL)).outcome;

    assert.deepEqual(
      [await note(lab, 'First.'), await note(lab.peer, 'First.'), await note(lab, 'Deleted.', 'abcdef')],
      ['created', 'exists', 'exists'],
    );
    assert.deepEqual(await readBodies(), [copy.body, withNote(posted, 'First.')]);
    assert.deepEqual(await threads.ours(at, SIGNAL), [thread]);

    await effects['resolved-thread'].create(at, MARKER, { thread: thread?.id }, SIGNAL);
    assert.equal(await note(lab, 'Second.'), 'created');
    assert.match((await readBodies())[1] ?? '', /two\n```\n\n<!--.*\n\nSecond\.\n\n<!--.*\n\n<sub>high/);
    assert.deepEqual(await threads.ours(at, SIGNAL), [{ ...thread, isResolved: true, isResolvedByUs: true }]);
  });

  test('remarks / a dismissed one is closed, and does not say that it is resolved', async () => {
    const { at, sha } = await open();
    await effects.review.write(at, MARKER, { sha, text: 'See.', comments: [remarkOn(2)] }, SIGNAL);
    const [thread] = await threads.ours(at, SIGNAL);
    await effects['resolved-thread'].create(at, MARKER, { thread: thread?.id, isDismissed: true }, SIGNAL);
    await effects['remark-note'].create(at, MARKER, { remark: thread?.remark, text: '**Dismissed** by bob.' }, SIGNAL);
    const closed = { ...thread, isResolved: true, isResolvedByUs: true, hasResolvedNote: true };
    assert.deepEqual(await threads.ours(at, SIGNAL), [closed]);
    assert.doesNotMatch((await forge.reviewComments(at, SIGNAL)).items[0]?.body ?? '', /Resolved/);
  });

  test('reviews / a remark on a line that does not exist moves into the text, which can be rewritten', async () => {
    const { at, sha } = await open();
    const { id } = await effects.review.write(at, MARKER, { sha, text: '### First', comments: [remarkOn(99)] }, SIGNAL);
    assert.deepEqual(await threads.ours(at, SIGNAL), []);
    assert.match((await threads.summary(at, keyNumber(9), SIGNAL)) ?? '', /^### First\n\n- `src\/a.ts:99` Why 99\?/);
    await effects.review.rewrite?.(at, id, MARKER, { sha, text: '### Second' }, SIGNAL);
    assert.equal(await threads.summary(at, keyNumber(9), SIGNAL), withMarker('### Second', MARKER));
    assert.equal((await effects.review.write(at, MARKER, { sha, text: 'Again' }, SIGNAL)).id, id);
  });

  test('reviews / one that asked for changes is dismissed once, one that only comments stays', async () => {
    const { at, sha } = await open();
    const plain = await effects.review.write(at, { hops: 1, key: keyNumber(2) }, { sha, text: 'Hm.' }, SIGNAL);
    const { id } = await effects.review.write(at, MARKER, { sha, text: 'No.', verdict: 'request-changes' }, SIGNAL);
    assert.deepEqual(await threads.requestsForChanges(at, SIGNAL), [id]);
    const dismiss = async (review: string) =>
      (await effects.dismissal.create(at, MARKER, { review, message: 'Settled.' }, SIGNAL)).outcome;
    assert.deepEqual([await dismiss(plain.id), await dismiss(id), await dismiss(id)], ['exists', 'created', 'exists']);
    assert.deepEqual(
      (await forge.reviews(at, SIGNAL)).items.map(({ state }) => state),
      ['commented', 'dismissed'],
    );
  });

  test('reviews / two nodes at once leave one, with each remark once', async () => {
    const { at, sha } = await open();
    const body = { sha, text: 'See.', comments: [1, 2, 3].map(remarkOn) };
    await Promise.all(
      [effects.review, lab.peer.effects.review].map(async (adapter) => {
        await adapter.write(at, MARKER, body, SIGNAL);
        for (const id of (await idsOf(adapter, at, MARKER.key)).slice(1)) await adapter.remove(at, id, SIGNAL);
      }),
    );
    assert.equal((await idsOf(effects.review, at, MARKER.key)).length, 1);
    assert.deepEqual(
      (await threads.ours(at, SIGNAL)).map(({ line }) => line),
      [1, 2, 3],
    );
  });
}
