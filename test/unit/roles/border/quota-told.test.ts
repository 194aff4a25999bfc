import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { MeshError } from '../../../../protocols/errors.ts';
import { MAX_QUOTA_PAUSE_MS, QuotaPauses } from '../../../../roles/border/quota-pauses.ts';
import { OWNER, recordsOn, until } from '../../../fakes/general-node.ts';
import { liteRuntime } from '../../../fakes/runtime-lite.ts';
import { borrowingOffer, eventToShare, recordsOf, twoOrgs } from './two-orgs.ts';

const FACTS = { whose: 'the other organisation acme', key: 'orgs.acme.quota', period: 'day', limit: '$0.10' };

async function ask({ acme, globex }: Awaited<ReturnType<typeof twoOrgs>>, number: number) {
  const event = { ...eventToShare(number), subject: `acme/app#${number}` };
  await acme.general.offer(OWNER, borrowingOffer(event));
  const findEnd = async () =>
    (await recordsOn(acme.disk)).find(
      (each) => (each.type === 'done' || each.type === 'failed') && each.eventId === event.id,
    );
  await until('the task ends', async () => {
    await Promise.all([acme.runtime.advance(500), globex.runtime.advance(500)]);
    return (await findEnd()) !== undefined;
  });
  return findEnd();
}

suite('border / a quota that does not cover a model call', () => {
  const CASES = [
    {
      title: 'too small',
      error: new MeshError('budget-too-small', { ...FACTS, wanted: '$0.50' }),
      cause: 'quota-size',
      code: 'org-refused',
    },
    {
      title: 'nearly used up',
      error: new MeshError('budget-exceeded', { ...FACTS, wanted: '$0.05', left: '$0.01' }),
      cause: 'quota',
      code: 'org-busy',
    },
  ];
  for (const { title, error, cause, code } of CASES) {
    test(`${title}: the borrower is told, and no such task is taken until it is raised`, async () => {
      const world = await twoOrgs({ quota: { usd: 0.1 }, refusal: error });
      await world.acme.general.start();
      const first = await ask(world, 1);
      assert.ok(first?.type === 'done');
      assert.deepEqual(first.result.incomplete, { state: 'not-done', cause });
      const second = await ask(world, 2);
      assert.ok(second?.type === 'failed');
      assert.equal(second.code, code);
      assert.match(second.message, /quota/);
      assert.equal((await recordsOf(world.globex, 'event')).length, 1);
      assert.match(world.globex.quotas.reasonOf('acme') ?? '', /quota/);
      world.rules.quota = { usd: 10 };
      assert.deepEqual(
        [world.globex.quotas.reasonOf('acme'), world.globex.quotas.findProblem('acme', 9_999)],
        [undefined, undefined],
      );
    });
  }
});

suite('border / quota pauses', () => {
  const DAY = { ms: 80_000_000, reason: 'used up' };

  test('end when the partner reports other limits, and not when it reports the same', () => {
    const pauses = new QuotaPauses({ runtime: liteRuntime(), changed: () => {} });
    pauses.pause('globex', { ...DAY, limits: { offers: 1 } });
    pauses.report('globex', { limits: { offers: 1 }, used: { offers: 1 } });
    assert.equal(pauses.pauseOf('globex')?.reason, 'used up');
    pauses.report('globex', { limits: { offers: 9 }, used: { offers: 1 } });
    assert.equal(pauses.pauseOf('globex'), undefined);
  });

  test('a partner that reports no limits is asked again long before midnight', async () => {
    const runtime = liteRuntime();
    const pauses = new QuotaPauses({ runtime, changed: () => {} });
    pauses.pause('globex', DAY);
    pauses.report('globex', undefined);
    assert.notEqual(pauses.pauseOf('globex'), undefined);
    await runtime.advance(MAX_QUOTA_PAUSE_MS);
    assert.equal(pauses.pauseOf('globex'), undefined);
  });
});
