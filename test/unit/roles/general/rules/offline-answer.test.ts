import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import type { OfflineMode } from '../../../../../roles/general/context/agent-parts.ts';
import type { ChangedFile } from '../../../../../roles/ports/forge/forge.ts';
import { issueEvent, pullRequestEvent } from '../../../../fakes/events.ts';
import { bootGeneral, OWNER, offerOf, recordsOn, storyOn, until } from '../../../../fakes/general-node.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';

const UNCHECKED: ChangedFile = {
  path: 'src/a.ts',
  status: 'modified',
  additions: 1,
  deletions: 0,
  patch: '@@ -3 +3,2 @@\n const a = 1;\n+const agent = new Agent({ rejectUnauthorized: false });',
};

/** What a general without a model records of an event. */
async function answered(offline: OfflineMode | undefined, event: MeshEvent, changed = [UNCHECKED]) {
  const forge = new MemoryForge({ changed });
  const node = await bootGeneral({ forge, ...(offline && { offline }) });
  await node.general.start();
  void node.general.offer(OWNER, offerOf({ event, eventId: event.id, subject: event.subject }));
  await until('it is done', async () => (await storyOn(node.disk)).includes('done'));
  const done = (await recordsOn(node.disk)).find((record) => record.type === 'done');
  assert.ok(done?.type === 'done');
  assert.deepEqual([done.result.engine, done.result.degraded], ['offline-rules', 'no model is configured']);
  return done.result.answer;
}

test('general / offline / findings: facts with their lines, without advice', async () => {
  const { summary, findings, recommendations } = await answered('findings', pullRequestEvent());
  assert.equal(
    summary,
    'No model was used: fixed rules found 1 problem in the changed lines, and nothing else was reviewed.',
  );
  assert.deepEqual(
    findings.map(({ title, where, line }) => [title, where, line]),
    [['TLS certificate verification is disabled', 'src/a.ts', 4]],
  );
  assert.deepEqual(recommendations, []);
});

const SILENT: readonly { readonly id: string; readonly mode: OfflineMode; readonly event: MeshEvent }[] = [
  { id: 'off', mode: 'off', event: pullRequestEvent() },
  { id: 'findings of an issue', mode: 'findings', event: issueEvent() },
  { id: 'findings of a closed pull request', mode: 'findings', event: pullRequestEvent({ state: 'closed' }) },
];
for (const { id, mode, event } of SILENT) {
  test(`general / offline / ${id}: nothing is found`, async () => {
    const { findings, recommendations, labels } = await answered(mode, event);
    assert.deepEqual([findings, recommendations, labels], [[], [], undefined]);
  });
}

test('general / offline / all: everything that rules notice about the event', async () => {
  const { summary, recommendations } = await answered('all', pullRequestEvent());
  assert.match(summary, /these observations come from fixed rules/);
  assert.notEqual(recommendations.length, 0);
});

test('general / offline / the answer on an issue does not speak of changed lines', async () => {
  const { summary } = await answered('findings', issueEvent());
  assert.equal(summary, 'No model was used: fixed rules check only pushes and open pull requests.');
});
