import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MINUTE_MS } from '../../protocols/time.ts';
import { waitFor } from '../support/wait-for.ts';
import { awaitCancellations, startWaitingPartners } from './waiting-partners.ts';

test('e2e / partners / when one side removes the other, the tasks of both directions are cancelled, and then the connection ends (W7)', async (t) => {
  const [acme, globex] = await startWaitingPartners(t);
  await acme.write('orgs.yaml', 'orgs: {}');
  for (const node of [acme, globex]) await awaitCancellations(node);
  const events: { eventId: string }[] = await globex.json('events');
  const stories = await Promise.all(events.map(({ eventId }) => globex.json('explain', eventId)));
  const [borrowed, lent] = stories.toSorted((a, b) => Number('askedBy' in a) - Number('askedBy' in b));
  assert.equal(borrowed.tasks[0].dead, 'cancelled by acme, which has ended the partnership (dropped)');
  // acme withdraws its task just before its last message, and either may be recorded first.
  assert.match(lent.tasks[0].dead, /^cancelled by (org\/acme|acme, which has ended the partnership) \(dropped\)$/);
  await waitFor('the disconnection', async () => !(await globex.json('partners')).partners[0].connected, MINUTE_MS);
});
