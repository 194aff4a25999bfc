import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadEventLessons } from '../../../../../agents/repository/lessons/queries.ts';
import { forgetLesson, listLessons } from '../../../../../operator/people/lessons.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { buildEventId } from '../../../../../protocols/ids.ts';
import { lessonRecord } from '../../../../fakes/agent-records.ts';
import { meshEvent } from '../../../../fakes/events.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

async function startTaught() {
  const { replica: journal, disk: tables, runtime } = await startedNode('a');
  await journal.append(lessonRecord({ id: 'one' }));
  await journal.append(lessonRecord({ id: 'two', repository: 'acme/app2' }));
  return { journal, tables, runtime };
}

test('replica / lessons / an event gets those of its own repository, and one of another org gets none', async () => {
  const { tables } = await startTaught();
  const idsFor = async (fields: Partial<MeshEvent>) =>
    (await loadEventLessons(meshEvent({ repository: 'acme/app', ...fields }), tables)).map(({ id }) => id);
  assert.deepEqual(await idsFor({}), ['one']);
  assert.deepEqual(await idsFor({ repository: 'acme/renamed', data: { knownAs: 'acme/app' } }), ['one']);
  assert.deepEqual(await idsFor({ data: { knownAs: 'acme/app~2' } }), []);
  assert.deepEqual(await idsFor({ id: buildEventId('org-globex', '1') }), []);
});

test('replica / lessons / one that an operator forgets stays forgotten, even if it is recorded again later', async () => {
  const parts = await startTaught();
  const listIds = async (repository?: string) =>
    (await listLessons({ limit: 10, repository }, parts)).items.map(({ id }) => id);
  assert.deepEqual([await listIds(), await listIds('ACME/App')], [['one', 'two'], ['one']]);
  assert.equal((await forgetLesson({ id: 'one' }, parts)).repository, 'acme/app');
  await parts.journal.append(lessonRecord({ id: 'one', at: parts.runtime.wall() + 1_000 }));
  assert.deepEqual(await listIds(), ['two']);
  await assert.rejects(forgetLesson({ id: 'one' }, parts), { code: 'not-found' });
});
