import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseBrief } from '../../../../../protocols/work/proposal.ts';
import { issueTextHash } from '../../../../../roles/policy/text-hash.ts';
import { getConversation } from '../../../../../roles/replica/queries/conversation.ts';
import { BRIEF_TEXT, briefRecord } from '../../../../fakes/briefs.ts';
import { PARENT, SplitWorld, works } from './split-world.ts';

test('product owner / tracks a brief without a model or labels, and a newer brief wins', async () => {
  const world = new SplitWorld(BRIEF_TEXT);
  const node = await world.boot({ model: { turn: () => assert.fail('a model was called') } });
  const known = () => getConversation(PARENT, node.disk);
  await works(node, world.opened());
  assert.deepEqual([known(), world.writes], [undefined, []]);
  const record = briefRecord();
  await node.replica.append(record);
  await works(node, world.edited({ body: 'Without the marker.' }));
  const edited = issueTextHash(world.issue);
  assert.deepEqual([known()?.textHash, known()?.analysis, world.writes], [edited, record.analysis, ['comment']]);
  assert.ok(world.texts[0]?.includes(`/mindmesh ok ${edited.slice(0, 12)}`));
  await works(node, world.relay({ closedPull: 12 }));
  assert.match(world.texts[1] ?? '', /#12 was closed without being merged/);
  await works(node, world.closed());
  assert.equal(known()?.status, 'completed');
  await node.replica.append({ ...briefRecord({ untrusted: 'issues' }), at: record.at + 10 });
  assert.equal(parseBrief(known())?.untrusted, 'issues');
});
