import assert from 'node:assert/strict';
import { appendFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { UsageView } from '../../../protocols/api/usage.ts';
import { DEFECT, LOGIN } from '../../e2e/review-command/rig.ts';
import { fillIn } from '../../journeys/manual.ts';
import { edit, GUIDE, Partners } from '../../journeys/partner-guide.ts';
import { awaitEnd, listConcerns } from '../../journeys/services.ts';
import { BOT_SCOPES, startGitea } from '../../support/gitea/server.ts';

const API = '/repos/acme/sdk-js';
const WARNING = /has acme\/sdk-\*, which matches nothing on 127\.0\.0\.1.*Write 127\.0\.0\.1\/acme\/sdk-\*\./s;

test('host / gitea / the guide for partners gives a finding, and a rule without the host is named', async (t) => {
  const partners = await Partners.open(t);
  const { acme } = partners;
  const gitea = await startGitea();
  t.after(() => gitea.stop());
  const [alice, bot] = [await gitea.addAccount('alice'), await gitea.addAccount('mesh', BOT_SCOPES)];
  await alice.request('POST /orgs', { username: 'acme' });
  await alice.request('POST /orgs/acme/repos', { name: 'sdk-js', auto_init: true });
  await alice.request(`PUT ${API}/collaborators/mesh`, { permission: 'write' });
  acme.write('token', bot.token);
  await partners.setUp((line) =>
    acme.type(`${fillIn(line, { 'acme/sdk-js': `${gitea.url}/acme/sdk-js` })} --token-file token --poll-interval 1s`),
  );
  // No mistake of the node may lead to the real GitHub.
  appendFileSync(join(acme.dir, 'mindmesh.yaml'), `github: { baseUrl: "${gitea.url}/no-github" }\n`);

  assert.match(await acme.type(GUIDE.test), WARNING);
  assert.match(await acme.type(GUIDE.explainShare), /^denied: .* of 127\.0\.0\.1\/acme\/sdk-js /);
  edit(acme, 'orgs.yaml', { 'acme/sdk-*  # on Gitea: git.example.com': '127.0.0.1' });
  await partners.start();
  assert.match(await acme.type(GUIDE.explainShare), /^allowed for 127\.0\.0\.1\/acme\/sdk-js /);

  await acme.until('polling to begin', () => readdirSync(join(acme.dir, '.mindmesh/poll')).length);
  await alice.request(`POST ${API}/contents/${DEFECT.where}`, { content: btoa(LOGIN), new_branch: 'login' });
  await alice.request(`POST ${API}/pulls`, { head: 'login', base: 'main', title: 'Add a login' });
  await partners.approve();
  await acme.until('the finding in the summary', async () =>
    JSON.stringify(await alice.request(`GET ${API}/issues/1/comments`)).includes(DEFECT.title),
  );

  await awaitEnd(acme, 'pr_created', 'acme/sdk-js#1');
  const { total } = await acme.json<UsageView>('mindmesh usage');
  assert.ok(total.calls > 0);
  for (const name of ['acme/sdk-js', 'sdk-js', `${gitea.url}/acme/sdk-js`])
    assert.deepEqual((await acme.json<UsageView>(`mindmesh usage --repository ${name}`)).total, total, name);

  // A URL loses its host in `orgs.yaml`.
  edit(acme, 'orgs.yaml', { '127.0.0.1/acme/sdk-*': `${gitea.url}/acme/sdk-*` });
  await acme.until('the warning', async () => WARNING.test(JSON.stringify(await listConcerns(acme))));
  assert.match(await acme.type('mindmesh config validate'), WARNING);
  assert.match(await acme.type(GUIDE.explainShare), /^denied/);
});
