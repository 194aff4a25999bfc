import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { createInitFolder, startEnterprise } from '../support/init-rig.ts';

const LEND = '--lend --org globex --provider none';

test('contract / init / a lender needs no repository, and receives events once it has one', async (t) => {
  const { init, config } = createInitFolder(t);
  assert.match(await init(2, ''), /--lend/);
  await init(0, LEND);
  assert.deepEqual(
    [config().node, config().ingest],
    [{ org: 'globex', roles: ['orchestrator', 'general'] }, undefined],
  );
  assert.match(await init(0, ''), /No changes to/);

  const { target } = await startEnterprise(t);
  await init(0, `${target} --token-file -`, { stdin: ACCOUNTS.alice.token });
  assert.deepEqual(config().node.roles, ['aggregator', 'orchestrator', 'general']);
  assert.match(await init(0, '--lend'), /No changes to/);
});

test('contract / init / --lend takes no source of events from a node', async (t) => {
  const { init, config, write } = createInitFolder(t);
  write('ingest: { github: { secrets: [{ env: HOOK }] } }\n');
  await init(0, LEND);
  assert.deepEqual(config().node, { org: 'globex' });
  assert.match(await init(2, `${LEND} --helm values.yaml`), /sets up a single node/);
});
