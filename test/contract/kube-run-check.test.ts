import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { KubeClient } from '../../daemon/adapters/kube/client.ts';
import { readSecret } from '../../daemon/adapters/kube/read-secret.ts';
import type { Config } from '../../daemon/node/config/config.ts';
import { composeHostCheck } from '../../daemon/node/runs/host-check.ts';
import type { JobHost } from '../../daemon/node/runs/job-host.ts';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { cardOf } from '../fakes/cards.ts';
import { accessTo } from '../support/kube-access.ts';
import { type ScriptedAnswer, scriptedHttp } from '../support/scripted-http.ts';
import { createPlatforms } from '../unit/operator/work/platforms.ts';

/** Checks a run for a forge that the orchestrator does not know, and to which it therefore sends nothing. */
async function check(t: TestContext, answer: ScriptedAnswer) {
  const { url, asked } = await scriptedHttp(t, () => answer);
  const client = new KubeClient({ namespace: 'agents' }, { config: accessTo(url) });
  const host = { readSecret: (name, signal) => readSecret(name, client, signal) } as JobHost;
  const config = { jobs: { host: 'kubernetes', namespace: 'agents' } } as Config;
  const card = cardOf('orchestrator');
  const spec = { repositoryUrl: `${url}/acme/shop.git`, sourceBranch: 'main', githubUser: 'Ada' };
  const run = {
    task: RunTaskSchema.parse({ kind: 'docs', spec }),
    repository: '127.0.0.1/acme/shop',
    requester: card.peer,
  };
  const found = await composeHostCheck(config, { card, platform: createPlatforms({}) }, host)(run, t.signal);
  assert.deepEqual(
    asked.map(({ path }) => path),
    ['/api/v1/namespaces/agents/secrets/github-pat-ada'],
  );
  return found;
}

test('kube / run check / a missing Secret is a problem, with the command that creates it', async (t) => {
  const { problems } = await check(t, { status: 404, json: '{"kind":"Status","message":"not found"}' });
  assert.match(
    problems[0]?.fix ?? '',
    /`kubectl create secret generic github-pat-ada -n agents --from-file=token=FILE`/,
  );
});

test('kube / run check / a Secret with a token or a password passes', async (t) => {
  for (const key of ['token', 'password']) {
    const json = JSON.stringify({ data: { [key]: btoa('made-up') } });
    assert.deepEqual(await check(t, { json }), { problems: [], warnings: [] });
  }
});

test('kube / run check / a Secret that the node may not read is not checked, and refuses nothing', async (t) => {
  const { problems, warnings } = await check(t, { status: 403, json: '{"kind":"Status","message":"forbidden"}' });
  assert.deepEqual(problems, []);
  assert.match(warnings.join(), /^Not checked: the credential/);
});
