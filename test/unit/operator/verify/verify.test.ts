import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { AttestationOpener } from '../../../../operator/verify/lent-proofs.ts';
import { isSameAnswer } from '../../../../operator/verify/lent-proofs.ts';
import { type VerifyParts, verifyStored } from '../../../../operator/verify/verify.ts';
import type { VerifiedPart } from '../../../../protocols/api/audit.ts';
import type { BorderResult } from '../../../../protocols/orgs/border.ts';
import { headBytes } from '../../../../protocols/records/log-chain.ts';
import type { Disk } from '../../../../roles/ports/store/disk.ts';
import { epochNumber } from '../../../fakes/cards.ts';
import { fakeCredentials } from '../../../fakes/fake-border.ts';
import { fakeIdentity } from '../../../fakes/fake-identity.ts';
import { OWNER, until } from '../../../fakes/general-node.ts';
import type { MemoryDisk } from '../../../fakes/memory-disk.ts';
import { eventId, eventRecord, keptRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';
import { borrowingOffer, eventToShare, recordsOf, twoOrgs } from '../../roles/border/two-orgs.ts';

/** `acme` has borrowed a general of `globex`, which has answered. */
async function lent() {
  const world = await twoOrgs();
  const event = eventToShare();
  await world.acme.replica.append({ type: 'event', at: 1, event });
  await world.acme.general.start();
  await world.acme.general.offer(OWNER, borrowingOffer(event));
  await until('acme has the answer', async () => {
    await Promise.all([world.acme.runtime.advance(500), world.globex.runtime.advance(500)]);
    return (await recordsOf(world.acme, 'done')).length > 0;
  });
  return { ...world, event };
}

const openAttestation: AttestationOpener = async ({ signed }, { type, org, peer }) => ({
  claims: await fakeCredentials(org, peer).open(signed, type, peer),
});

function partsOf(disk: MemoryDisk, org: string, fields: Partial<VerifyParts> = {}): VerifyParts {
  const { verify } = fakeIdentity(OWNER);
  const isSigned: VerifyParts['isSigned'] = (head) => verify(head.origin, headBytes(head), head.signature);
  return { org, disk, tables: disk, isSigned, openAttestation, ...fields };
}

function told(parts: readonly VerifiedPart[]) {
  return parts.map(({ what, state, signer }) => `${what} ${state} ${signer.org}`);
}

/** A disk that returns other bytes for one record. */
function tampered(disk: MemoryDisk, from: string, to: string): VerifyParts['disk'] {
  const read: Disk['read'] = async (log, place, limits) => {
    const batch = await disk.read(log, place, limits);
    const records = batch?.records.map((bytes) => Buffer.from(Buffer.from(bytes).toString().replace(from, to)));
    return batch && records && { ...batch, records };
  };
  return { read, headAt: (log, length) => disk.headAt(log, length), floors: () => disk.floors() };
}

suite('audit verify', () => {
  test('a record that the retention has dropped is proven by the copy that its node signed', async () => {
    const { replica, disk, peer: origin } = await startedNode('a');
    await replica.append(keptRecord(eventRecord(1), { of: { origin, epoch: epochNumber(1), seq: 1 } }));
    const view = await verifyStored({ event: eventId(1), now: 10 }, partsOf(disk, 'acme'));
    assert.deepEqual(told(view.parts), ['event verified acme']);
  });

  test('each record names its signer, and so does the answer of the other org', async () => {
    const { acme, globex, event } = await lent();
    const view = await verifyStored({ event: event.id, now: 10 }, partsOf(acme.disk, 'acme'));
    assert.equal(view.holds, true);
    assert.deepEqual(told(view.parts), [
      'event verified acme',
      'accepted verified acme',
      'done verified acme',
      'answer verified globex',
    ]);
    assert.equal(view.parts.at(-1)?.signer.peer, globex.card.peer);
  });

  test('the other org knows which node asked', async () => {
    const { acme, globex } = await lent();
    const view = await verifyStored({ event: 'org-acme', now: 10 }, partsOf(globex.disk, 'globex'));
    assert.equal(view.holds, true);
    const request = view.parts.find(({ what }) => what === 'request');
    assert.deepEqual([request?.state, request?.signer.org, request?.signer.peer], ['verified', 'acme', acme.card.peer]);
  });

  test('a changed record is found, and the others still hold', async () => {
    const { acme, event } = await lent();
    const disk = tampered(acme.disk, '"confidence":', '"confidence": ');
    const view = await verifyStored({ event: event.id, now: 10 }, partsOf(acme.disk, 'acme', { disk }));
    assert.equal(view.holds, false);
    assert.deepEqual(told(view.parts).toSorted(), [
      'accepted verified acme',
      'done failed acme',
      'event verified acme',
    ]);
    assert.match(view.parts.find(({ state }) => state === 'failed')?.reason ?? '', /no longer matches the hash/);
  });

  test('a head that its node did not sign proves nothing', async () => {
    const { acme, event } = await lent();
    const view = await verifyStored(
      { event: event.id, now: 10 },
      partsOf(acme.disk, 'acme', { isSigned: () => false }),
    );
    assert.deepEqual(new Set(view.parts.map(({ state }) => state)), new Set(['failed']));
  });

  test('a record below the floor can no longer be checked, and does not count as verified', async () => {
    const { acme, event } = await lent();
    const [log] = await acme.disk.heads();
    const floor = log && (await acme.disk.headAt(log, 2));
    assert.ok(floor);
    await acme.disk.commit({ batches: [], ops: [], floors: [floor] });
    const view = await verifyStored({ event: event.id, now: 10 }, partsOf(acme.disk, 'acme'));
    assert.deepEqual([view.holds, view.parts[0]?.what, view.parts[0]?.state], [false, 'event', 'dropped']);
  });

  const CHANGES: readonly { id: string; change: (claims: BorderResult) => object; problem: RegExp }[] = [
    {
      id: 'another answer',
      change: ({ answer }) => ({ answer: { ...answer, summary: 'fine' } }),
      problem: /an answer that differs/,
    },
    {
      id: 'other costs',
      change: ({ usage }) => ({ usage: { ...usage, costUsd: 9 } }),
      problem: /an answer that differs/,
    },
    { id: 'the answer to another text', change: () => ({ event: 'f'.repeat(64) }), problem: /another event/ },
    { id: 'an answer for another org', change: () => ({ aud: 'initech' }), problem: /aud .*initech.*acme/ },
  ];
  for (const { id, change, problem } of CHANGES) {
    test(`${id} does not pass as the one that was signed`, async () => {
      const { acme, event } = await lent();
      const other: AttestationOpener = async (...given) => {
        const { claims } = Object(await openAttestation(...given));
        return { claims: { ...claims, ...change(claims) } };
      };
      const view = await verifyStored(
        { event: event.id, now: 10 },
        partsOf(acme.disk, 'acme', { openAttestation: other }),
      );
      const answer = view.parts.find(({ what }) => what === 'answer');
      assert.deepEqual([view.holds, answer?.state], [false, 'failed']);
      assert.match(answer?.reason ?? '', problem);
    });
  }

  test('a time range is summed up by signer', async () => {
    const { acme } = await lent();
    const view = await verifyStored({ since: 0, now: 10 }, partsOf(acme.disk, 'acme'));
    assert.deepEqual(
      view.parts.map(({ what, count, signer }) => [what, count, signer.org]),
      [
        ['records', 3, 'acme'],
        ['answer', 1, 'globex'],
      ],
    );
    assert.deepEqual([view.holds, view.events, view.since], [true, 1, 0]);
    const later = await verifyStored({ since: 5, now: 10 }, partsOf(acme.disk, 'acme'));
    assert.deepEqual([later.events, later.parts], [0, []]);
  });
});

const ANSWERS: readonly [id: string, recorded: unknown, signed: unknown, isSame: boolean][] = [
  ['the same text', { summary: 'fine' }, { summary: 'fine' }, true],
  ['another text', { summary: 'fine' }, { summary: 'bad' }, false],
  ['a masked secret', 'the key [a GitHub token] leaks', 'the key ghp_x leaks', true],
  ['a mask, and other words', 'the key [a GitHub token] is fine', 'the key ghp_x leaks', false],
  ['code that lost a tag', '    List a; `<b>`', '    List<T> a; `<b>`', true],
  ['code with another tag', '    List<U> a;', '    List<T> a;', false],
  ['a cut text', 'a long te…', 'a long text', true],
  ['fewer findings', ['a'], ['a', 'b'], true],
  ['more findings', ['a', 'b'], ['a'], false],
  ['another number', { confidence: 1 }, { confidence: 0.5 }, false],
];
for (const [id, recorded, signed, isSame] of ANSWERS) {
  test(`audit verify / answers / ${id}: ${isSame}`, () => assert.equal(isSameAnswer(recorded, signed), isSame));
}
