import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadSuspectReview } from '../../../../agents/investigate/suspect-review.ts';
import { formatChangeVerdict } from '../../../../protocols/display/change-text.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import { overrideRecord } from '../../../fakes/agent-records.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { AT } from '../../../fakes/records.ts';
import { remarkId, reviewRecords } from '../../../fakes/review-records.ts';
import { bootInvestigator } from './alert-node.ts';

const SUBJECT = 'acme/app#7';
const PATH = 'src/security-general.ts';
const OPTIONS = { subject: SUBJECT, peer: peerNamed('node') };

/** The review of a later push, as it remains when the first records have expired. */
const PUSHED = reviewRecords(1, OPTIONS);
const OPENED = PUSHED.map(
  (each): MeshRecord => (each.type === 'event' ? { ...each, event: { ...each.event, kind: 'pr_created' } } : each),
);
const DECIDED = { subject: SUBJECT, at: AT + 10, decidedAt: AT + 10 };

const CASES = [
  { id: 'an open finding', records: OPENED, says: /\(high, line 2\) was still open\.$/ },
  {
    id: 'who dismissed a finding',
    records: [...OPENED, overrideRecord({ ...DECIDED, target: { remark: remarkId(1, 0) } })],
    says: /line 2\) was dismissed by ada with an override: hotfix\.$/,
  },
  {
    id: 'who overrode the check',
    records: [...OPENED, overrideRecord(DECIDED)],
    says: /still open\. The check was overridden by ada\.$/,
  },
  {
    id: 'no finding that was fixed',
    records: [...OPENED, ...reviewRecords(2, { ...OPTIONS, fixes: 1 })],
    says: /^Review: “[^”]+” \(high, line 3\) was still open\.$/,
  },
  { id: 'no finding of another file', records: OPENED, path: 'a.ts', says: /no open or dismissed finding/ },
  { id: 'nothing if records have expired', records: PUSHED, path: 'a.ts', isUnknown: true },
  { id: 'nothing for a pull request without a review', records: OPENED.slice(0, 2), isUnknown: true },
];
for (const { id, records, path = PATH, isUnknown = false, says = /^$/ } of CASES) {
  test(`investigator / the review of a suspect shows ${id}`, async () => {
    const { replica, disk } = await bootInvestigator();
    for (const record of records) await replica.append(record);
    const suspect = { repository: 'acme/app', number: 7, sha: '', title: '', author: '', path };
    const review = await loadSuspectReview(suspect, { journal: replica, tables: disk });
    const text = formatChangeVerdict({ verdict: 'suspect', suspect: { ...suspect, review } });
    assert.equal(review.state === 'unknown', isUnknown);
    assert.match(text.split('\n')[1] ?? '', says);
  });
}
