import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { RevocationWatch } from '../../../../roles/border/ending/revocation-watch.ts';
import type { Member } from '../../../../roles/ports/mesh/roster.ts';
import { cardOf, peerNamed, presenceOf } from '../../../fakes/cards.ts';
import { OWNER, recordsOn, until } from '../../../fakes/general-node.ts';
import { borrowingOffer, recordsOf, twoOrgs } from './two-orgs.ts';

const ACCEPTED = { allowed: true, rule: 'asks', needsApproval: true } as const;
const DENIED = { allowed: false, reason: 'no rule accepts it' } as const;

function orchestratorWith(digest: string): Member {
  const health = { boot: 'b', concerns: [], settings: { 'orgs.yaml': digest } };
  const presence = { ...presenceOf(cardOf('other', { roles: ['orchestrator'] })), health };
  return { peer: peerNamed('other'), live: true, quiet: false, connected: true, heardAt: 0, driftMs: 0, presence };
}

/** A task of acme waits for a person at globex, whose node then starts with another policy. */
async function startWith(
  policy: { orgs: readonly string[]; isAccepted?: boolean },
  members: readonly Member[] = [],
  self?: string,
) {
  const { acme, globex } = await twoOrgs({ accept: ACCEPTED });
  await acme.general.start();
  await acme.general.offer(OWNER, borrowingOffer());
  await until('globex asks a person', async () => (await recordsOf(globex, 'approval-asked')).length === 1);
  const watch = new RevocationWatch(
    { self: self === undefined ? globex.card.peer : peerNamed(self), routes: [] },
    {
      policy: {
        orgs: () => policy.orgs.map((name) => ({ name, keys: [], addresses: [] })),
        accept: () => (policy.isAccepted ? ACCEPTED : DENIED),
        onChange: () => {},
      },
      journal: globex.replica,
      tables: globex.disk,
      runtime: globex.runtime,
      members: () => members,
      digest: () => 'same',
      isReady: () => true,
    },
  );
  watch.start();
  await globex.runtime.advance(20_000);
  await watch.stop();
  return (await recordsOn(globex.disk)).flatMap((record) => (record.type === 'dead' ? [record.reason] : []));
}

suite('border / revoked tasks', () => {
  test('end if their partner was removed while the node was down', async () => {
    const ends = await startWith({ orgs: [] }, [orchestratorWith('same')]);
    assert.deepEqual(ends, ['cancelled by orgs.yaml, which no longer names acme']);
  });

  test('end if no rule accepts them any more, and stay if one does', async () => {
    assert.deepEqual(await startWith({ orgs: ['acme'] }), ['cancelled by orgs.yaml, which no longer accepts it']);
    assert.deepEqual(await startWith({ orgs: ['acme'], isAccepted: true }), []);
  });

  test('an orchestrator that lacks the policy of the others ends nothing', async () => {
    assert.deepEqual(await startWith({ orgs: [] }, [orchestratorWith('another')]), []);
    assert.deepEqual(await startWith({ orgs: [] }, [], 'newcomer'), []);
  });

  test('an approval that comes before they end starts no work', async () => {
    const world = await twoOrgs({ accept: ACCEPTED });
    const { acme, globex } = world;
    await acme.general.start();
    await acme.general.offer(OWNER, borrowingOffer());
    await until('globex asks a person', async () => (await recordsOf(globex, 'approval-asked')).length === 1);
    world.rules.accept = DENIED;
    const { subject, textHash } =
      (await recordsOn(globex.disk)).find((each) => each.type === 'approval-asked') ?? assert.fail();
    await globex.replica.append({
      type: 'approval',
      at: 2,
      subject,
      textHash,
      verdict: 'approved',
      by: 'alice',
      via: 'cli',
    });
    await until('the question ends', async () => (await recordsOf(globex, 'done')).length === 1);
    assert.equal((await recordsOf(globex, 'event')).length, 1);
  });
});
