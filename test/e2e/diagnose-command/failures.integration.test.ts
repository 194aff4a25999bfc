import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Refusal } from '../../support/model-servers/model-server.ts';
import { formatKubeconfig, startShopApiServer } from '../../support/node-tools/shop-api-server.ts';
import { assertFails, startRig } from './rig.ts';

test('diagnose / a healthy cluster exits with 0, and --context selects another, also for the next step', async (t) => {
  const rig = await startRig(t, { failing: 0 });
  const broken = await startShopApiServer();
  t.after(broken.close);
  rig.write('kubeconfig', formatKubeconfig({ prod: rig.api.url, staging: broken.url }));
  const view = { state: 'complete', context: 'prod', scope: 'the namespace shop', leads: [], omitted: 0, unread: [] };
  const { examined, skipped, ...rest } = await rig.json();
  assert.deepEqual([rest, Object.keys(examined), skipped], [{ code: 0, ...view }, ['kinds', 'objects', 'logs'], []]);
  const line = `Examined ${examined.objects} objects of ${examined.kinds.length} kinds, and ${examined.logs} logs.`;
  assert.deepEqual((await rig.diagnose()).out.split('\n', 2), ['Found no lead in the namespace shop.', line]);
  const { code, leads } = await rig.json('-A', '--context', 'staging');
  assert.deepEqual([code, leads[0]?.object], [1, 'Deployment shop/orders']);
  assert.match(leads[0]?.command ?? '', /^kubectl --context staging /);
});

test('diagnose / what does not exist is an error with a fix, and never healthy', async (t) => {
  const rig = await startRig(t, { failing: 0 });
  assertFails(
    await rig.start([], { KUBECONFIG: 'missing' }).ended,
    2,
    /no context is defined in missing.*\nfix: Set KUBECONFIG/,
  );
  assertFails(await rig.diagnose('--context', 'prd'), 2, /no context prd\nfix: Choose one with --context .*: prod\./);
  assertFails(await rig.diagnose('-n', 'shopp'), 3, /no namespace shopp\nfix: .*kubectl get namespaces/);
  assertFails(await rig.diagnose('wbe'), 3, /no workload wbe in the namespace shop\nfix: /);
  assertFails(await rig.diagnose('sts/web'), 3, /no statefulset web in the namespace shop/);
  assertFails(await rig.diagnose('secret/web'), 2, /Secrets are never read\nfix: /);
  assertFails(await rig.diagnose('web', '-A'), 2, /-A cannot be combined/);
  assert.equal((await rig.diagnose('deployment.apps/web')).code, 0);
  rig.write('kubeconfig', 'users:\n- user: {token: hunter2hunter2\n');
  assertFails(await rig.diagnose(), 2, /^(?!.*hunter2)error: /s);
});

test('diagnose / a role for some namespaces gets their leads, and what it could not read', async (t) => {
  const isAllowed = (path: string) => /\/namespaces\/(shop|typo)\/|^\/apis$|^\/api\/v1$/.test(path);
  const rig = await startRig(t, { reject: (path) => (isAllowed(path) ? undefined : 403) });
  const { code, state, skipped } = await rig.json();
  assert.deepEqual([code, state], [1, 'complete']);
  assert.match(skipped.join(), /nodes.*\(forbidden\)/);
  const typo = await rig.diagnose('-n', 'typo');
  assert.match(typo.out, /Not read:\n {2}the namespace typo, which has no Pods and may not exist/);
  assert.equal(typo.code, 6);
  assertFails(await rig.diagnose('-A'), 4, /status 403.*\nfix: Pass a namespace that you may read/);
});

test('diagnose / an API server that is down exits with 6', async (t) => {
  const rig = await startRig(t);
  rig.api.close();
  assertFails(await rig.diagnose(), 6, /Kubernetes is unavailable.*\nfix: Run `kubectl get pods`/);
});

test('diagnose / a credential plugin runs once, and its failure is shown', async (t) => {
  const rig = await startRig(t, { reject: (_, authorization) => (authorization === 'Bearer abc' ? undefined : 401) });
  const usePlugin = (script: string) =>
    rig.write('kubeconfig', formatKubeconfig({ eks: rig.api.url }, { exec: { command: 'sh', args: ['-c', script] } }));
  assertFails(await rig.diagnose(), 4, /status 401.*\nfix: .*renew the credentials/);
  usePlugin(`echo run >>runs; echo '{"status":{"token":"abc"}}'`);
  assert.equal((await rig.diagnose()).code, 1);
  assert.equal(readFileSync(join(rig.home, 'runs'), 'utf8'), 'run\n');
  usePlugin('echo the session has expired >&2; exit 1');
  assertFails(await rig.diagnose(), 6, /the session has expired.*sign you in/s);
});

test('diagnose / an API server or a credential plugin that hangs ends the command with 6', async (t) => {
  const rig = await startRig(t, { reject: () => 'hang' });
  rig.write(
    'waiting',
    formatKubeconfig({ eks: rig.api.url }, { exec: { command: 'sh', args: ['-c', 'exec tail -f /dev/null'] } }),
  );
  for (const result of await Promise.all([rig.diagnose(), rig.diagnose('--kubeconfig', 'waiting')]))
    assertFails(result, 6, /no answer within 15000 ms\nfix: /);
});

test('diagnose / mindmesh.yaml restricts the namespaces, and chooses a model only if it is passed', async (t) => {
  const rig = await startRig(t);
  rig.write('mindmesh.yaml', 'tools: { kubernetes: { namespaces: [empty] } }\n');
  assertFails(await rig.diagnose(), 2, /does not list the namespace shop\nfix: /);
  assertFails(await rig.diagnose('-A', '--explain'), 2, /fix: If you trust it, add --config mindmesh\.yaml/);
  assert.deepEqual((await rig.json('-A', '--explain', '--config', 'mindmesh.yaml')).leads, []);
  assert.doesNotMatch(rig.api.requests.join('\n'), /shop|v1\/pods/);
});

test('diagnose / the leads stay if the model fails or is missing', async (t) => {
  const rig = await startRig(t, { mind: () => Promise.reject(new Refusal(401, { error: { message: 'Not valid' } })) });
  const { code, state, leads, diagnosis, problem, fix } = await rig.json('--explain');
  assert.deepEqual([code, state, leads[0]?.object, diagnosis], [1, 'partial', 'Deployment shop/orders', undefined]);
  assert.match(`${problem} ${fix}`, /Not valid.*Check the API key/);
  const bare = await rig.start(['--explain'], { OPENAI_API_KEY: '', OPENAI_BASE_URL: '' }).ended;
  assert.match(`${bare.code} ${bare.err}`, /^2 .*no model is configured\nfix: Set OPENAI_API_KEY/s);
});

test('diagnose / Ctrl-C during the call to the model keeps the leads', async (t) => {
  const asked = Promise.withResolvers<void>();
  const rig = await startRig(t, { mind: () => new Promise(() => asked.resolve()) });
  const { child, ended } = rig.start(['--explain']);
  await asked.promise;
  child.kill('SIGINT');
  const { code, out } = await ended;
  assert.match(out, /^strong .*There is no diagnosis: the command was interrupted/ms);
  assert.equal(code, 130);
});
