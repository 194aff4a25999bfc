import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listNarrowedReviews } from '../../../../../agents/review/routing/narrowed-reviews.ts';
import { lentEventId } from '../../../../../protocols/orgs/lent-work.ts';
import { isEventPaused } from '../../../../../roles/policy/definitions/pause.ts';
import { meshEvent } from '../../../../fakes/events.ts';
import { parseValid } from '../../../../fakes/memory-sets.ts';

const pausing = (value: string) => parseValid({ 'routes.yaml': `paused: ${value}\n` });

test('pause / "*" stops every repository on every forge, and nothing else', () => {
  const isPaused = (fields: Parameters<typeof meshEvent>[0]) => isEventPaused(pausing('"*"'), meshEvent(fields));
  assert.deepEqual([isPaused({}), isPaused({ repository: 'git.acme.test/acme/app' })], [true, true]);
  const others = [
    { type: 'io.prometheus.alertmanager.firing', kind: 'needs_attention' },
    { kind: 'question', data: { question: { text: 'Why?' } } },
    { id: lentEventId('globex', 'a'.repeat(32)) },
    { repository: '' },
  ];
  assert.deepEqual(others.filter(isPaused), []);
});

test('pause / holds after the repository was renamed', () => {
  const renamed = meshEvent({ repository: 'acme/store', data: { knownAs: 'acme/app' } });
  assert.equal(isEventPaused(pausing('[Acme/App]'), renamed), true);
});

test('pause / only a new entry needs a confirmation', () => {
  const one = pausing('[acme/app]');
  assert.deepEqual(listNarrowedReviews(undefined, one), ['reviews are paused for acme/app']);
  assert.deepEqual(listNarrowedReviews(one, pausing('[acme/app, "*"]')), ['reviews are paused for all repositories']);
  assert.deepEqual(listNarrowedReviews(one, pausing('[]')), []);
});
