import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { BOT_SCOPES, type GiteaAccount, type GiteaServer, startGitea } from '../../support/gitea/server.ts';
import { ACCOUNTS } from '../../support/github-lab/accounts.ts';
import { createInitFolder, startEnterprise } from '../../support/init-rig.ts';
import { waitFor } from '../../support/wait-for.ts';

let gitea: GiteaServer;
let alice: GiteaAccount;
let bot: GiteaAccount;

before(async () => {
  gitea = await startGitea();
  alice = await gitea.addAccount('alice');
  bot = await gitea.addAccount('mesh', BOT_SCOPES);
});
after(() => gitea.stop());

/** Returns the arguments that connect a node to the new repository. */
async function addRepository(name: string, permission: string): Promise<string> {
  await alice.request('POST /user/repos', { name, private: true });
  await alice.request(`PUT /repos/alice/${name}/collaborators/mesh`, { permission });
  return `${gitea.url}/alice/${name} --provider none --token-file -`;
}

test('host / gitea init / a repository gets one webhook, with the secret of the newest setup', async (t) => {
  const deliveries: { body: string; signature: unknown }[] = [];
  const receiver = createServer(async (request, response) => {
    deliveries.push({ body: await text(request), signature: request.headers['x-gitea-signature'] });
    response.end();
  });
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  t.after(() => receiver.close().closeAllConnections());
  const line = `${await addRepository('app', 'admin')} --webhook-url http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
  const [first, second] = [createInitFolder(t), createInitFolder(t)];
  assert.match(await first.init(0, line, { stdin: bot.token }), /✓ Added a webhook/);
  assert.match(await first.init(0, line, { stdin: bot.token }), /No changes to/);
  assert.match(await second.init(0, line, { stdin: bot.token }), /✓ Replaced the webhook/);

  assert.deepEqual(second.config().ingest.poll.repositories, ['127.0.0.1/alice/app']);
  const hooks = await alice.request<{ events: string[] }[]>('GET /repos/alice/app/hooks');
  assert.equal(hooks.length, 1);
  for (const event of ['issue_comment', 'issue_label', 'pull_request_sync', 'pull_request_review', 'push', 'status'])
    assert.ok(hooks[0]?.events.includes(event), event);
  await alice.request('POST /repos/alice/app/issues', { title: 'Broken' });
  const { body, signature } = await waitFor('a delivery', () => deliveries[0], 60_000);
  const secret = second.read(second.config().ingest.gitea.secrets[0].file).trim();
  assert.equal(signature, createHmac('sha256', secret).update(body).digest('hex'));
});

test('host / gitea init / an account that may not add the webhook is told the ways out', async (t) => {
  const { init, config } = createInitFolder(t);
  const line = await addRepository('shop', 'write');
  assert.match(await init(1, line, { stdin: 'wrong' }), /user\/settings\/applications/);
  const printed = await init(1, `${line} --webhook-url http://127.0.0.1:1`, { stdin: bot.token });
  assert.match(
    printed,
    /✗ The token has no permission to manage the webhooks.*--poll.*shop\/settings\/hooks.*gitea-webhook-secret/s,
  );
  await init(0, `${gitea.url}/alice/shop --poll`);
  assert.deepEqual(config().ingest.poll.repositories, ['127.0.0.1/alice/shop']);
});

test('host / gitea init / GitHub joins as the second forge, and the owner’s token gets a warning', async (t) => {
  const { init, config } = createInitFolder(t);
  const line = `${await addRepository('site', 'read')} --effects all`;
  assert.match(await init(1, line, { stdin: bot.token }), /✗ mesh has read-only access to alice\/site/);
  assert.match(await init(0, line, { stdin: alice.token }), /! .*own account, alice \(the repository owner\)/);
  await init(0, `${(await startEnterprise(t)).target} --token-file -`, { stdin: ACCOUNTS.alice.token });
  assert.deepEqual(config().ingest.poll.repositories, ['127.0.0.1/alice/site', 'acme/app']);
  assert.equal(config().effects.merges, 'on');
  assert.match(await init(0, ''), /GitHub accepts.*Gitea accepts.*No changes to/s);
});

test('host / gitea init / a token is saved only with the scopes that the effects need, and trying it writes nothing', async (t) => {
  const { init, dir } = createInitFolder(t);
  const line = await addRepository('scoped', 'write');
  await alice.request('POST /repos/alice/scoped/contents/README.md', { content: btoa('# Scoped') });
  const createToken = async (login: string, scopes: string) => {
    const { token } = await gitea.addAccount(login, ['read:user', ...scopes.split(' ')]);
    await alice.request(`PUT /repos/alice/scoped/collaborators/${login}`, { permission: 'write' });
    return { stdin: token };
  };
  const reader = await createToken('reader', 'read:repository read:issue read:organization');
  const pusher = await createToken('pusher', 'write:repository');
  assert.match(await init(1, line, reader), /is missing write:issue, write:repository for alice\/scoped/);
  assert.match(await init(1, `${line} --effects checks`, pusher), /is missing read:issue for/);
  assert.match(await init(1, line, await createToken('talker', 'write:issue')), /read:repository/);
  assert.deepEqual(readdirSync(dir), []);

  assert.match(await init(0, `${line} --effects none`, reader), /✓ reader can read alice\/scoped/);
  const writer = await createToken('writer', 'write:repository write:issue');
  assert.match(await init(0, `${line} --effects all`, writer), /! .*read:organization.*✓ writer can write/s);
  assert.doesNotMatch(await init(0, line, { stdin: bot.token }), /is missing|has no \S+ scope|is not subscribed/);
  assert.deepEqual(await alice.request('GET /repos/alice/scoped/issues?state=all'), []);
  await alice.request('PATCH /repos/alice/scoped', { archived: true });
  assert.match(await init(1, ''), /✗ alice\/scoped is archived/);
});

test('host / gitea init / a short name is at the only forge, and a renamed repository gets its new name', async (t) => {
  const { init, config } = createInitFolder(t);
  await init(0, (await addRepository('old', 'write')).replace('/old', '/old/pulls/1'), { stdin: bot.token });
  await addRepository('web', 'write');
  await init(0, 'alice/web');
  await alice.request('PATCH /repos/alice/old', { name: 'new' });
  assert.doesNotMatch(await init(0, ''), /✓.*alice\/old/);
  assert.deepEqual(config().ingest.poll.repositories, ['127.0.0.1/alice/new', '127.0.0.1/alice/web']);
});
