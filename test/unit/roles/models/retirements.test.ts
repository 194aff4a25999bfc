import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Retirements } from '../../../../roles/models/retirements.ts';
import { choiceOf, FakeProvider, saying } from '../../../fakes/governed.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';

const DAY_MS = 86_400_000;
const TODAY = Date.parse('2026-12-21T12:00:00Z');
const OLD = choiceOf('openai', { model: 'old', shutdownDate: '2027-02-19', successor: 'new' });

test('models / retirements / a model is listed from 60 days before its shutdown, and afterwards', () => {
  const at = (day: string) => {
    const runtime = manualRuntime({ wall: Date.parse(`${day}T12:00:00Z`) });
    return new Retirements([OLD, OLD, choiceOf('openai')], { providers: new Map(), runtime }).soon;
  };
  assert.deepEqual(at('2026-12-20'), []);
  const known = [{ name: 'openai/old', date: '2027-02-19', successor: 'new' }];
  assert.deepEqual([at('2026-12-21'), at('2027-03-01')], [known, known]);
});

test('models / retirements / the provider’s dates take precedence, and it is asked once a day', async () => {
  const runtime = manualRuntime({ wall: TODAY });
  let asked = 0;
  const shutdownDates = async () => {
    asked += 1;
    return new Map([['old', '2027-01-14']]);
  };
  const provider = Object.assign(new FakeProvider(() => saying('')), { shutdownDates });
  const retirements = new Retirements([OLD], { providers: new Map([['openai', { provider }]]), runtime });
  await retirements.refresh();
  assert.deepEqual(
    retirements.soon.map(({ date }) => date),
    ['2027-01-14'],
  );
  assert.equal(asked, 1);
  await runtime.advance(DAY_MS);
  await retirements.refresh();
  assert.equal(asked, 2);
});

test('models / retirements / a clock that is set back does not delay the next question', async () => {
  const manual = manualRuntime({ wall: TODAY });
  let [asked, wrongByMs] = [0, 365 * DAY_MS];
  const runtime = { ...manual, wall: () => manual.wall() + wrongByMs };
  const shutdownDates = async () => {
    asked += 1;
    return new Map();
  };
  const provider = Object.assign(new FakeProvider(() => saying('')), { shutdownDates });
  const retirements = new Retirements([OLD], { providers: new Map([['openai', { provider }]]), runtime });
  await retirements.refresh();
  wrongByMs = 0;
  await manual.advance(DAY_MS);
  await retirements.refresh();
  assert.equal(asked, 2);
});
