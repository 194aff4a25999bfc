import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { OfflineMode } from '../../../../../agents/context/task/agent-parts.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import type { ChangedFile } from '../../../../../roles/ports/forge/forge.ts';
import { issueEvent, pullRequestEvent } from '../../../../fakes/events.ts';
import {
  type BootOptions,
  bootGeneral,
  OWNER,
  offerOf,
  recordsOn,
  storyOn,
  until,
} from '../../../../fakes/general-node.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';

const UNCHECKED: ChangedFile = {
  path: 'src/a.ts',
  status: 'modified',
  additions: 1,
  deletions: 0,
  patch: '@@ -3 +3,2 @@\n const a = 1;\n+const agent = new Agent({ rejectUnauthorized: false });',
};

/** What a general without a model records of an event. */
async function record(event: MeshEvent, options: BootOptions) {
  const node = await bootGeneral(options);
  await node.general.start();
  void node.general.offer(OWNER, offerOf({ event, eventId: event.id, subject: event.subject }));
  await until('it is done', async () => (await storyOn(node.disk)).includes('done'));
  const done = (await recordsOn(node.disk)).find((each) => each.type === 'done');
  assert.ok(done?.type === 'done');
  assert.deepEqual([done.result.engine, done.result.degraded], ['offline-rules', 'no model is configured']);
  return done.result;
}

async function answered(offline: OfflineMode, event: MeshEvent) {
  return (await record(event, { offline, forge: new MemoryForge({ changed: [UNCHECKED] }) })).answer;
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

test('general / offline / all: the rules also read the lines of a pull request', async () => {
  const forge = new MemoryForge({ changed: [UNCHECKED] });
  const { answer, read, incomplete } = await record(pullRequestEvent(), { offline: 'all', forge });
  assert.deepEqual([read, incomplete], ['rules', undefined]);
  assert.ok(answer.findings.some(({ where }) => where === UNCHECKED.path));
});

test('general / offline / a file without its patch leaves the review not done, with the other findings', async () => {
  const forge = new MemoryForge({ changed: [UNCHECKED, { ...UNCHECKED, path: 'src/b.ts', patch: undefined }] });
  const { answer, incomplete } = await record(pullRequestEvent(), { offline: 'findings', forge });
  assert.deepEqual([incomplete?.state, incomplete?.cause, answer.findings.length], ['not-done', 'diff', 1]);
});

test('general / offline / a mesh without a credential answers, and does not claim to have read lines', async () => {
  const { answer, read, incomplete } = await record(pullRequestEvent(), { offline: 'findings' });
  assert.deepEqual([read, incomplete], ['nothing', undefined]);
  assert.match(answer.summary, /did not read the diff/);
});
