import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listAdoptedGenerals } from '../../../../../agents/review/remarks/adopted-remarks.ts';
import { collectRemarks } from '../../../../../agents/review/remarks/remarks.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import { epochNumber } from '../../../../fakes/cards.ts';
import { MemoryJournal } from '../../../../fakes/journal.ts';
import { place, projected, SELF } from '../../../../fakes/projected.ts';
import { distributionRecord } from '../../../../fakes/records.ts';
import { FAULT, reviewOf } from '../../../../fakes/reviews.ts';

const [CODE, OWN, THEIRS] = ['code-review-general', 'security-general', 'security-general-at-globex'];
const REMARKS = collectRemarks([{ ...reviewOf('security', [FAULT]), general: THEIRS }]);

/** Returns those of the generals with a task that judge the partner's remark. */
async function listJudges(generals: readonly string[]): Promise<string[]> {
  const slots = generals.map((general) => ({ slot: buildSlotId(general), general, candidates: [] }));
  const record = distributionRecord(1, [], { slots });
  const journal = new MemoryJournal();
  await journal.append(record);
  const parts = { journal, tables: await projected([place(SELF, epochNumber(1), 0, record)]) };
  const own = generals.filter((general) => general !== THEIRS);
  const adopted = await Promise.all(own.map((general) => listAdoptedGenerals(general, REMARKS, record.eventId, parts)));
  return own.filter((_, i) => adopted[i]?.includes(THEIRS));
}

test('review / a partner’s remark is judged by the partner, else by the general of the same name, else by the code reviewer', async () => {
  assert.deepEqual(await listJudges([CODE, THEIRS]), []);
  assert.deepEqual(await listJudges([CODE, OWN]), [OWN]);
  assert.deepEqual(await listJudges([CODE, 'architecture-general']), [CODE]);
});
