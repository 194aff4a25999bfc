import assert from 'node:assert/strict';
import { test } from 'node:test';
import { logAcceptedEvents } from '../../../../../daemon/node/telemetry/log-accepted-events.ts';
import type { CommittedRecord, Journal } from '../../../../../roles/ports/store/journal.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';

test('node / webhooks / each accepted event of this node is told, and nothing else', () => {
  const runtime = manualRuntime();
  const listeners: ((entries: readonly CommittedRecord[]) => void)[] = [];
  const replica: Pick<Journal, 'onCommit'> = { onCommit: (listener) => listeners.push(listener) };
  logAcceptedEvents({ replica, runtime });
  const event = { id: 'github:1', kind: 'pr_created', subject: 'acme/api#7' };
  const entry = (own: boolean, record: object) => ({ own, decoded: { ok: true, record } }) as CommittedRecord;
  const commit = [entry(true, { type: 'event', event }), entry(false, { type: 'event', event })];
  for (const listener of listeners) listener([...commit, entry(true, { type: 'settled' })]);
  assert.deepEqual(
    runtime.lines.map(({ phrase }) => phrase),
    ['accepted pr_created'],
  );
});
