import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { EventLine } from '../../protocols/api/operator.ts';
import { getRow } from '../../roles/replica/tables/rows.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { OrgNode } from './org-node.ts';

const SECRET = 'the secret of the lab’s webhook';

test('e2e / poll list / a repository that is added to a running node is polled, and its webhooks are no second events (I5)', async (t) => {
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
  const polling = (repositories: readonly string[]) => ({
    node: { roles: ['aggregator'] },
    github: { baseUrl: lab.url, token: { file: 'token' }, throttle: false },
    ingest: { github: { secrets: [{ file: 'secret' }] }, poll: { repositories, interval: '100ms' } },
  });
  const node = await OrgNode.create(t, 'poller', polling([]));
  t.after(() => lab.stop());
  await node.write('token', ACCOUNTS['mesh-bot'].token);
  await node.write('secret', SECRET);
  await node.start();
  lab.hook({ url: `http://127.0.0.1:${node.ports.hooks}/webhook/github`, secret: SECRET });
  const listSubjects = async () =>
    (JSON.parse(await node.text('events', '-o', 'json')) as EventLine[]).map(({ subject }) => subject);

  await node.configure(polling(['acme/app']));
  await waitFor('polling to begin', () => readdirSync(join(node.dir, 'data/poll')).length, 30_000);
  const { card, store } = node.core;
  assert.equal(getRow(store.tables, 'cards', card.peer)?.card.polls?.length, 1);
  const webhooks = Promise.withResolvers<void>();
  lab.deliveries.hold(webhooks.promise);
  await lab.as('alice').openIssue({ title: 'Broken', body: 'It is.' });
  await waitFor('the polled event', async () => (await listSubjects()).length, 30_000).finally(webhooks.resolve);
  await lab.deliveries.idle();
  assert.deepEqual(
    lab.deliveries.tries.map(({ status_code: status }) => status),
    [200],
  );
  assert.deepEqual(await listSubjects(), ['acme/app#1']);
});
