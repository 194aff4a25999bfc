import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ExplainView } from '../../../protocols/api/operator.ts';
import { effectKey } from '../../../protocols/effects/effects.ts';
import { withMarker } from '../../../protocols/effects/marker.ts';
import { buildEventId, buildSlotId } from '../../../protocols/ids.ts';
import { isBroken, judge } from '../../torture/judge.ts';
import type { OutsideComment } from '../../torture/outside.ts';

const SLOT = buildSlotId('triage-general');
const keyOf = (delivery: string) => effectKey(buildEventId('github', delivery), SLOT, 'result');

/** As far as the judge looks. */
function story(
  delivery: string,
  fields: { outcome?: string | undefined; effects?: boolean; state?: string } = {},
): [string, ExplainView] {
  const { outcome, effects = true, state = 'done' } = { outcome: 'done', ...fields };
  const eventId = buildEventId('github', delivery);
  const effect = { key: keyOf(delivery), kind: 'comment', target: {}, intended: [], removed: 0 };
  const task = { slot: SLOT, general: 'triage-general', state, candidates: [], attempts: [], offers: [] };
  const view: ExplainView = {
    eventId,
    kind: 'issue_opened',
    type: 't',
    subject: 's',
    repository: 'r',
    actor: 'a',
    title: 't',
    receivedAt: 1,
    receivedBy: 'p',
    position: 'p',
    waiting: [],
    tasks: [{ ...task, ...(effects && { effects: [effect] }) }],
    ...(outcome !== undefined && { settled: { at: 2, outcome } }),
  };
  return [eventId, view];
}

let nextId = 1;
function comment(delivery: string): OutsideComment {
  const body = withMarker('text', { hops: 1, key: keyOf(delivery) });
  return { id: nextId++, repository: 'torture/repo-1', number: 1, body, by: 'hands-east', at: '2026-01-01T00:00:00Z' };
}

const evidence = (
  acknowledged: readonly string[],
  stories: readonly [string, ExplainView][],
  comments: readonly OutsideComment[],
  effects = true,
) => ({ acknowledged, stories: new Map(stories), comments, effects });

test('torture / judge / each acknowledged event with an outcome and one write: nothing is wrong', () => {
  const given = evidence(['a', 'b'], [story('a'), story('b')], [comment('a'), comment('b')]);
  assert.deepEqual(judge(given), { lost: [], doubled: [], unwritten: [] });
});

test('torture / judge / an event that nobody knows is lost', () => {
  assert.deepEqual(judge(evidence(['a', 'b'], [story('a')], [comment('a')])).lost, ['b']);
});

for (const { outcome, isLost } of [
  { outcome: 'done', isLost: false },
  { outcome: 'partly', isLost: true },
  { outcome: 'dead', isLost: true },
  { outcome: undefined, isLost: true },
]) {
  test(`torture / judge / an event with the outcome ${outcome ?? 'none'} is ${isLost ? 'lost' : 'kept'}`, () => {
    assert.deepEqual(judge(evidence(['a'], [story('a', { outcome })], [comment('a')])).lost, isLost ? ['a'] : []);
  });
}

for (const { name, figures, full, broken } of [
  { name: 'nothing wrong', figures: {}, full: true, broken: false },
  { name: 'one lost', figures: { lost: 1 }, full: false, broken: true },
  { name: 'one doubled', figures: { doubled: 1 }, full: false, broken: true },
  { name: 'caught up just in time', figures: { caughtUpMs: 5_000 }, full: true, broken: false },
  { name: 'caught up too late', figures: { caughtUpMs: 5_001 }, full: true, broken: true },
  { name: 'caught up too late in a short run', figures: { caughtUpMs: 5_001 }, full: false, broken: false },
]) {
  test(`torture / judge / ${name}: ${broken ? 'broken' : 'kept'}`, () => {
    assert.equal(isBroken({ lost: 0, doubled: 0, caughtUpMs: 0, ...figures }, { full }), broken);
  });
}

test('torture / judge / two writes with one key are one doubled, also of an event that was never acknowledged', () => {
  const given = evidence(['a'], [story('a')], [comment('a'), comment('x'), comment('x'), comment('x')]);
  assert.deepEqual(judge(given).doubled, [keyOf('x')]);
});

test('torture / judge / a done task must have been written, a superseded or dead one need not', () => {
  const stories = [story('a'), story('b', { effects: false }), story('c', { effects: false, state: 'superseded' })];
  assert.deepEqual(judge(evidence(['a', 'b', 'c'], stories, [])).unwritten, ['a', 'b']);
  assert.deepEqual(judge(evidence(['a', 'b', 'c'], stories, [], false)).unwritten, []);
});
