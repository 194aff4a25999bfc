import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManifestSchema } from '../../../../../protocols/manifest.ts';
import { UNTRUSTED } from '../../../../../protocols/work/review-state.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { bootGeneral, OWNER, offerOf, recordsOn, SECURITY, storyOn, until } from '../../../../fakes/general-node.ts';

test('general / trust / a pull request that the manifest leaves out counts as skipped, not as reviewed', async () => {
  const fields = { title: 'Security', specialisations: ['security'], looksAt: ['secrets'], trust: ['member'] };
  const node = await bootGeneral({
    manifests: new Map([[SECURITY, ManifestSchema.parse({ name: SECURITY, ...fields })]]),
  });
  await node.general.start();
  const event = pullRequestEvent({}, { authorassociation: 'NONE' });
  void node.general.offer(OWNER, offerOf({ event, eventId: event.id, subject: event.subject }));
  await until('it is done', async () => (await storyOn(node.disk)).includes('done'));
  const results = (await recordsOn(node.disk)).flatMap((record) => (record.type === 'done' ? [record.result] : []));
  assert.deepEqual(
    results.map(({ leftOut }) => leftOut),
    [UNTRUSTED],
  );
});
