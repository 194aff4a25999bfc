import assert from 'node:assert/strict';
import { test } from 'node:test';
import { abortable } from '../../../../lib/timeout.ts';
import { RUNNING_INTERVAL_MS } from '../../../../protocols/work/dispatch.ts';
import type { AgentHandler } from '../../../../roles/general/workflow/runner.ts';
import { bootGeneral, numberedOffer, OWNER, recordsOn, until } from '../../../fakes/general-node.ts';

test('general / suspend / gives up running, parked and queued tasks without using an attempt, and works again after resume (L12)', async () => {
  const signals: AbortSignal[] = [];
  const handler: AgentHandler = async (_runner, { signal }) =>
    signals.push(signal) === 1 ? { wait: 'approval' } : abortable(new Promise<never>(() => {}), signal);
  const { general, disk, notes, runtime } = await bootGeneral({ handler });
  await general.start();
  const offers = [1, 2, 3].map((number) => ({ ...numberedOffer(number), subject: 'acme/app#1' }));
  for (const offer of offers) await general.offer(OWNER, offer);
  await until('the second task runs', () => signals.length === 2);

  general.suspend();
  const ends = async () =>
    (await recordsOn(disk)).flatMap((record) => {
      if (record.type === 'failed') return `${record.eventId} ${record.code} ${record.away}`;
      return record.type === 'handed-back' ? `${record.eventId} handed back` : [];
    });
  await until('all have ended', async () => (await ends()).length === 3);
  const [parked, running, queued] = offers.map(({ eventId }) => eventId);
  assert.deepEqual(
    new Set(await ends()),
    new Set([`${parked} disk-stalled disk`, `${running} disk-stalled disk`, `${queued} handed back`]),
  );
  notes.length = 0;
  await runtime.advance(2 * RUNNING_INTERVAL_MS);
  assert.deepEqual(notes, []);
  assert.equal((await general.offer(OWNER, numberedOffer(4))).type, 'busy');

  general.resume();
  assert.equal(general.load()[0]?.rest, undefined);
  assert.equal((await general.offer(OWNER, numberedOffer(4))).type, 'accept');
  await until('the new task runs', () => signals.length === 3);
  assert.equal(signals[2]?.aborted, false);
});
