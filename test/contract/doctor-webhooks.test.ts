import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildManifest } from '../../daemon/adapters/forges/github/setup/manifest.ts';
import { createSubscriptions } from '../../daemon/adapters/forges/github/subscriptions.ts';
import { checkWebhookEvents } from '../../daemon/node/api/doctor-webhooks.ts';
import { digestRepositoryName } from '../../roles/policy/repository-digest.ts';
import { MemoryTables } from '../fakes/journal.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';

const PATH = '/webhook/github';
const FACTS = { paths: [PATH], polls: [] };

function tablesWithWebhook(): MemoryTables {
  const tables = new MemoryTables();
  tables.write('connections', 'github.com/1', { name: 'acme/app', at: 1, webhookAt: 1, names: ['acme/app'] });
  return tables;
}

test('doctor / webhooks / a repository must send resolved threads, and merge queues unless it is polled', async (t) => {
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'a.txt': 'a\n' } }] });
  t.after(() => lab.stop());
  const parts = {
    subscriptions: createSubscriptions(lab.client('alice'), { isApp: false }),
    tables: tablesWithWebhook(),
  };
  assert.match(await checkWebhookEvents(FACTS, parts), /^checked 0 of 1; make sure/);

  const hook = { name: 'web', events: ['pull_request'], config: { url: `http://127.0.0.1:1${PATH}` } };
  const { id } = await lab.as('alice').request('POST /repos/{owner}/{repo}/hooks', hook);
  await assert.rejects(checkWebhookEvents(FACTS, parts), /acme\/app .*pull_request_review_thread.*merge_group/);

  await lab
    .as('alice')
    .request('PATCH /repos/{owner}/{repo}/hooks/{id}', { id, events: ['pull_request_review_thread'] });
  await assert.rejects(checkWebhookEvents(FACTS, parts), /merge queue/);
  const polls = [digestRepositoryName('acme/app')];
  assert.match(await checkWebhookEvents({ ...FACTS, polls }, parts), /^checked 1 of 1: they send/);
});

test('doctor / webhooks / the App of init passes, and an App without resolved threads does not', async () => {
  const owner = { login: 'acme', isOrganisation: true };
  const request = {
    siteUrl: 'https://github.example',
    owner,
    permissions: {},
    webhookUrl: `https://mesh.example${PATH}`,
  };
  const { default_events: events } = buildManifest(request, 'http://127.0.0.1/') as { default_events: string[] };
  const check = (sent: readonly string[]) =>
    checkWebhookEvents(FACTS, {
      subscriptions: { ofApp: async () => sent, ofRepository: () => assert.fail('the App has the webhook') },
      tables: tablesWithWebhook(),
    });
  assert.match(await check(events), /^the App sends/);
  await assert.rejects(check(events.filter((event) => !event.endsWith('_thread'))), /after a thread is resolved$/);
});
