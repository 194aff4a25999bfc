import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HeadReview } from '../../../../../agents/review/queries/review-state.ts';
import { FailedReviews } from '../../../../../agents/review/reconcile/failed-reviews.ts';
import { HOUR_MS } from '../../../../../protocols/time.ts';
import { tableKey } from '../../../../../roles/ports/store/tables.ts';
import { epochNumber, peerNamed } from '../../../../fakes/cards.ts';
import { MemoryTables } from '../../../../fakes/journal.ts';
import { memberOf } from '../../../../fakes/members.ts';

const general = 'code-review-general';
const NOW = 1_000 * HOUR_MS;
const letter = { origin: peerNamed('ops'), epoch: epochNumber(1), seq: 0, at: 1, reason: '', round: 0 };
const USUAL = {
  hoursAgo: [2, 1],
  progress: {},
  problem: '',
  isLive: true,
  startedAt: 0,
  dead: undefined as object | undefined,
};

/** With the number of two such pull requests that are requested again. */
const CASES: Record<string, [Partial<typeof USUAL>, number]> = {
  'the model works again': [{}, 2],
  'the model still fails': [{ problem: 'model/model/call' }, 1],
  'the key of the model is rejected': [{ problem: 'refused-keys/model' }, 1],
  'the key of the forge is rejected': [{ problem: 'refused-keys/github' }, 0],
  'the general is down': [{ isLive: false }, 0],
  'it has failed for days, and again recently': [{ hoursAgo: [240, 11] }, 0],
  'it has failed for days': [{ hoursAgo: [240, 12] }, 2],
  'it failed before the upgrade': [{ startedAt: NOW }, 0],
  'the change is too large': [{ progress: { cause: 'size' } }, 0],
  'the diff was unreadable': [{ progress: { cause: 'diff' } }, 2],
  'the diff was unreadable three times': [{ progress: { cause: 'diff' }, hoursAgo: [4, 3, 2] }, 0],
  'it is a dead letter': [{ dead: { letter } }, 2],
  'it is a dead letter for the third time': [{ dead: { letter }, hoursAgo: [4, 3, 2] }, 0],
  'an operator has dropped it': [{ dead: { letter, dropped: 0 } }, 0],
  'a person has cancelled it': [{ dead: { letter }, progress: { by: 'ada' } }, 0],
};
for (const [name, [changes, expected]] of Object.entries(CASES)) {
  test(`failed reviews / ${name}`, () => {
    const { hoursAgo, progress, problem, isLive, startedAt, dead } = { ...USUAL, ...changes };
    const outcome = dead ? 'dead' : 'incomplete';
    const ends = hoursAgo.map((hours) => ({
      general,
      eventId: `github:${hours}`,
      slot: general,
      outcome,
      at: NOW - hours * HOUR_MS,
    }));
    const end = ends.at(-1) ?? assert.fail();
    const generals = [{ ...end, state: 'given-up', reason: outcome, cause: 'model', since: end.at, ...progress }];
    const review = {
      events: ends.map((each) => ({ at: each.at, ends: [{ ...each, ...progress }] })),
      commit: { requests: Object.fromEntries(ends.map(({ eventId, at }) => [eventId, at])) },
      state: { subject: 'acme/shop#1', state: 'given-up', generals },
    } as unknown as HeadReview;
    const tables = new MemoryTables();
    tables.write('dead', tableKey(end.eventId, general), dead);
    const concerns = [{ id: problem, about: problem.split('/')[1] ?? '', level: 'error', problem, fix: '' }];
    const node = memberOf(
      'worker',
      { offers: [general], asksGitHub: true },
      { live: isLive, presence: { health: { boot: '', concerns } } },
    );
    const failed = new FailedReviews({
      tables,
      roster: { members: () => [node] },
      runtime: { wall: () => NOW },
      coverage: { startedAt },
    });
    assert.equal([review, review].filter((each) => failed.find(each)).length, expected);
  });
}
