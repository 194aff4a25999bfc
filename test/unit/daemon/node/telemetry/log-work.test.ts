import assert from 'node:assert/strict';
import { test } from 'node:test';
import { logWork } from '../../../../../daemon/node/telemetry/log-work.ts';
import type { CommittedRecord } from '../../../../../roles/ports/store/journal.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';

const FREE = { promptTokens: 0, completionTokens: 0, costUsd: 0 };

function logRecords(own: boolean, ...records: object[]): string[] {
  const runtime = manualRuntime();
  const entries = records.map((record) => ({ own, decoded: { ok: true, record } }) as CommittedRecord);
  logWork({ journal: { onCommit: (listener) => listener(entries) }, tables: { get: () => undefined }, runtime });
  return runtime.lines.map(({ level, phrase }) => `${level} ${phrase}`);
}

function done(severities: readonly string[], more: object) {
  const answer = { findings: severities.map((severity) => ({ severity })) };
  const result = { general: 'code-review-general', engine: 'offline-rules', answer, usage: FREE, ...more };
  return { type: 'done', eventId: 'github:1', result };
}

test('node / terminal / each result of this node has one line with its findings and cost', () => {
  const usage = { promptTokens: 700, completionTokens: 50, costUsd: 0.0123 };
  const records = [
    { type: 'event', event: { id: 'github:1', kind: 'pr_created', subject: 'acme/api#7' } },
    done(['high', 'low'], { engine: 'model', usage }),
    done([], { engine: 'model', usage: { ...usage, costUsd: 0 } }),
    done([], { incomplete: { state: 'not-done' } }),
    done([], {}),
  ];
  assert.deepEqual(logRecords(true, ...records), [
    'debug accepted pr_created',
    'info code-review-general finished: 2 findings (1 serious), 750 tokens, $0.0123',
    'info code-review-general finished: 0 findings, 750 tokens',
    'info code-review-general finished: incomplete, 0 findings, 0 tokens',
  ]);
  assert.deepEqual(logRecords(false, ...records), []);
});
