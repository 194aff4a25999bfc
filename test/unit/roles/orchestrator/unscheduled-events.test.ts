import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildEventId } from '../../../../protocols/ids.ts';
import { OpenEvents } from '../../../../roles/orchestrator/open-events.ts';
import { UnscheduledEvents } from '../../../../roles/orchestrator/unscheduled-events.ts';
import { MemoryJournal } from '../../../fakes/journal.ts';

function eventsAbout(...subjects: readonly string[]) {
  const journal = new MemoryJournal({ held: false });
  const events = new OpenEvents({ journal, tables: journal.tables });
  return subjects.map((subject, i) => Object.assign(events.open(buildEventId('github', String(i)), true), { subject }));
}

test('orchestrator / unscheduled events / those without a number hold back their subject until the last is read', () => {
  const unscheduled = new UnscheduledEvents();
  const [first, second, other] = eventsAbout('acme/app#1', 'acme/app#1', 'acme/app#2');
  assert.ok(first && second && other);
  for (const event of [first, second, other]) unscheduled.add(event);
  const remove = (event: typeof first) => [unscheduled.delete(event), unscheduled.hasBefore('acme/app#1', 0)];
  assert.deepEqual(remove(first), [true, true]);
  assert.deepEqual(remove(first), [false, true]);
  assert.deepEqual(remove(second), [true, false]);
  assert.ok(unscheduled.hasBefore('acme/app#2', 0));
});

test('orchestrator / unscheduled events / one that two owners numbered holds back those after its lower number', () => {
  const unscheduled = new UnscheduledEvents();
  const [event] = eventsAbout('acme/app#1');
  assert.ok(event);
  for (const number of [6, 9]) unscheduled.add(event, number);
  assert.deepEqual(
    [5, 6, 7].map((number) => unscheduled.hasBefore('acme/app#1', number)),
    [false, false, true],
  );
});
