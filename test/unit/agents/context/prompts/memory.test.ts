import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadMemory } from '../../../../../agents/context/prompts/memory.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { buildEventId, buildSlotId } from '../../../../../protocols/ids.ts';
import { lentEventId } from '../../../../../protocols/orgs/lent-work.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { distributionRecord } from '../../../../fakes/records.ts';
import { replicaNode } from '../../../../fakes/replica-node.ts';
import { ANSWER } from '../../../../fakes/scripted-model.ts';

const SUBJECT = 'acme/app#7';
const SLOT = buildSlotId('security-general');

function event(number: number, subject = SUBJECT): MeshEvent {
  return { ...pullRequestEvent(), id: buildEventId('github', `event-${number}`), subject };
}

async function nodeWith(...told: readonly { event: MeshEvent; general?: string; summary: string; isNote?: true }[]) {
  const node = replicaNode('remembers');
  await node.replica.start();
  for (const [at, { event: about, general = 'security-general', summary, isNote }] of told.entries()) {
    await node.replica.append({ at, type: 'event', event: about });
    await node.replica.append(distributionRecord(at, [], { eventId: about.id, subject: about.subject }));
    const usage = { promptTokens: 0, completionTokens: 0, costUsd: 0 };
    const answer = { ...ANSWER, summary, ...(isNote && { findings: [] }) };
    const result = {
      general,
      cluster: 'c',
      specialisations: [],
      answer,
      engine: isNote ? 'offline-rules' : 'model',
      usage,
      durationMs: 1,
    } as const;
    const work = { v: 1, at, eventId: about.id, slot: buildSlotId(general) } as const;
    await node.replica.append({ ...work, type: 'done', attempt: 1, result: { ...result, specialisations: [] } });
  }
  return { journal: node.replica, tables: node.disk };
}

const asked = { eventId: buildEventId('github', 'event-99'), slot: SLOT, subject: SUBJECT, type: event(99).type };
const summaries = (found: Awaited<ReturnType<typeof loadMemory>>) => found.map(({ summary }) => summary);

test('general / memory / earlier answers of the general about the subject are returned, oldest first', async () => {
  const parts = await nodeWith(
    { event: event(1), summary: 'first' },
    { event: event(2, 'acme/app#8'), summary: 'of another subject' },
    { event: event(3), general: 'metrics-general', summary: 'of another general' },
    { event: event(4), summary: 'second' },
    { event: event(5), summary: 'Skipped: no relevant files changed.', isNote: true },
  );
  const found = await loadMemory(asked, parts);
  assert.deepEqual(summaries(found), ['first', 'second']);
  assert.deepEqual(found[0]?.findings, ['low: A small thing']);
});

test('general / memory / the last three count, without the event’s own answer', async () => {
  const told = [1, 2, 3, 4, 5].map((number) => ({ event: event(number), summary: `${number}` }));
  const parts = await nodeWith(...told);
  assert.deepEqual(summaries(await loadMemory(asked, parts)), ['3', '4', '5']);
  assert.deepEqual(summaries(await loadMemory({ ...asked, eventId: event(5).id }, parts)), ['2', '3', '4']);
});

test('general / memory / empty without earlier answers', async () => {
  assert.deepEqual(await loadMemory(asked, await nodeWith()), []);
});

test('general / memory / work for another org remembers nothing of this one, even with the same subject', async () => {
  const subject = 'org/acme/7';
  const lent = { ...event(2, subject), id: lentEventId('acme', '1') };
  const parts = await nodeWith({ event: event(1, subject), summary: 'own' }, { event: lent, summary: 'for acme' });
  assert.deepEqual(summaries(await loadMemory({ ...asked, eventId: lentEventId('acme', '2'), subject }, parts)), [
    'for acme',
  ]);
  assert.deepEqual(summaries(await loadMemory({ ...asked, subject }, parts)), ['own']);
});

test('general / memory / an investigation gets no earlier diagnosis, even before its alert has reached the node', async () => {
  const parts = await nodeWith({ event: event(1), general: 'triage-general', summary: 'replaced since' });
  const triage = { ...asked, slot: buildSlotId('triage-general') };
  assert.deepEqual(summaries(await loadMemory(triage, parts)), ['replaced since']);
  assert.deepEqual(await loadMemory({ ...triage, type: 'io.prometheus.alertmanager.firing' }, parts), []);
});
