import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Span } from '../../../../roles/ports/tracer.ts';
import { maskSecrets } from '../../../../roles/text/secrets/redact.ts';
import { EventTracer } from '../../../../roles/tracing/event-tracer.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';
import {
  AT,
  deadRecord,
  distributionRecord,
  doneRecord,
  eventId,
  eventRecord,
  failedRecord,
  retriedRecord,
  runBegunRecord,
  runEndedRecord,
  SLOT,
} from '../../../fakes/records.ts';
import { openTemporaryReplica } from '../../../support/temporary-replica.ts';

async function open(t: TestContext) {
  const logs = await openTemporaryReplica(t);
  const spans: Span[] = [];
  const sink = { add: (span: Span) => void spans.push(span) };
  const runtime = { ...manualRuntime(), wall: () => AT + 1_000 };
  const tracer = new EventTracer({ capturesContent: true }, { ...logs, sink, runtime, redact: maskSecrets });
  const named = async (prefix: string) => {
    await tracer.flush();
    return spans.filter(({ name }) => name.startsWith(prefix));
  };
  return { ...logs, tracer, named };
}

test('tracing / a dead letter and its retry are two tasks, each with its own children', async (t) => {
  const { append, named } = await open(t);
  await append(eventRecord(1), distributionRecord(1, []), failedRecord(1), deadRecord(1));
  const [failure] = await named('failed attempt');
  await append(retriedRecord(1, { at: AT + 500 }), runBegunRecord(1), runEndedRecord(1), doneRecord(1));
  const [[dead, done], [run]] = [await named('invoke_agent'), await named('run')];
  assert.notEqual(dead?.spanId, done?.spanId);
  assert.deepEqual([failure?.parentId, run?.parentId], [dead?.spanId, done?.spanId]);
  assert.deepEqual(
    [failure?.error, dead?.error, done?.error, done?.startedAt],
    ['internal', 'dead', undefined, AT + 500],
  );
});

test('tracing / content is captured only of events that are known to be of this org', async (t) => {
  const { append, named, tracer } = await open(t);
  await append(eventRecord(1), eventRecord(2, {}, { repository: '', subject: 'org/globex/7' }));
  for (const number of [1, 2, 3]) {
    const messages = [{ role: 'user', text: `private ${number}` }] as const;
    tracer.begin({ eventId: eventId(number), slot: SLOT }, { type: 'model', provider: 'p', model: 'm', messages })();
  }
  const calls = await named('chat');
  assert.deepEqual([calls.length, JSON.stringify(calls).match(/private \d/g)], [3, ['private 1']]);
});
