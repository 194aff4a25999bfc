import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatKubeconfig } from '../../support/node-tools/shop-api-server.ts';
import { assertFails, startRig } from './rig.ts';

const metadata = (name: string, more: object = {}) => ({ metadata: { name, namespace: 'shop', ...more } });

test('diagnose / an operand has any kind, in each form of kubectl', async (t) => {
  const objects = { widgets: [metadata('blue')], horizontalpodautoscalers: [metadata('web')] };
  const rig = await startRig(t, { failing: 0, objects, customKinds: ['Widget'] });
  const forms = [
    'widget/blue',
    'wi blue',
    'widgets.example.org/blue',
    'hpa/web',
    'deploy web orders',
    'po/web-6d5f7-0',
  ];
  for (const form of forms) assert.equal((await rig.json(...form.split(' '))).scope, 'the namespace shop', form);
  assertFails(await rig.diagnose('widget/red'), 3, /no widget red in the namespace shop\nfix: .*get widgets\.example/);
  assertFails(await rig.diagnose('deploy', 'web', 'wbe'), 3, /no deployment wbe/);
  assertFails(await rig.diagnose('widge/blue'), 2, /fix: The cluster has no such kind\. It has widgets\.example\.org/);
  assertFails(await rig.diagnose('deploy/web', 'svc/web'), 2, /does not name objects of one kind\nfix: Pass NAME/);
  assertFails(await rig.diagnose('secrets.v1', 'web'), 2, /Secrets are never read/);
  assert.doesNotMatch(rig.api.requests.join('\n'), /secrets/);
});

test('diagnose / an error names a kind that is alone, misspelt or forbidden', async (t) => {
  const reject = (path: string) => (/\/(widgets|nodes)\b/.test(path) ? 403 : undefined);
  const rig = await startRig(t, { customKinds: ['Widget'], reject });
  const cases = [
    ['pods', 2, /"pods" is a kind without a name.*\nfix: Omit "pods".* pods\/NAME/],
    ['widgets -A', 2, /"widgets" is a kind without a name\n/],
    ['deplyo/web', 2, /no such kind\. Did you mean deploy\?/],
    ['widget/blue', 4, /not allowed to read widgets\.example\.org in the namespace shop.*\nfix: Ask an admin/],
    ['widget -l app=web', 4, /not allowed to read widgets/],
    ['node/worker', 4, /not allowed to read nodes/],
    ['wbe', 3, /no readable workload wbe/],
  ] as const;
  for (const [form, exit, text] of cases) assertFails(await rig.diagnose(...form.split(' ')), exit, text);
});

test("diagnose / the operand's kind decides the scope, whatever the namespace of the context is", async (t) => {
  const rig = await startRig(t);
  rig.write('kubeconfig', formatKubeconfig({ prod: rig.api.url }).replace('"shop"', '"deleted"'));
  for (const operand of ['node/worker', 'worker'])
    assert.equal((await rig.json(operand)).scope, 'the cluster for worker');
  assert.equal((await rig.json('ns/shop')).scope, 'the namespace shop');
  assertFails(await rig.diagnose('node/gone'), 3, /no node gone\nfix: .*`kubectl get nodes`/);
  assertFails(await rig.diagnose('deploy/web'), 3, /no namespace deleted/);
  rig.write('mindmesh.yaml', 'tools: { kubernetes: { namespaces: [empty] } }\n');
  assertFails(await rig.diagnose('ns/shop'), 2, /does not list the namespace shop/);
});

test('diagnose / a selector ranks the workloads of its Pods first, and must match something', async (t) => {
  const rig = await startRig(t, { failing: 10 });
  for (const form of ['-l app=web', 'deploy -l app=web', '-A --selector app=web'])
    assert.equal((await rig.json(...form.split(' '))).leads[0]?.object, 'Deployment shop/web', form);
  assert.equal((await rig.json('-A', '-l', 'pod-template-hash=6d5f7')).scope, 'the cluster for orders, web');
  assertFails(
    await rig.diagnose('-l', 'app=wbe'),
    3,
    /no Pod or workload that matches app=wbe.*\nfix: .*--show-labels/,
  );
  assertFails(await rig.diagnose('deploy/web', '-l', 'app=web'), 2, /cannot be combined with a name/);
});

test('diagnose / a user who may read the operand but no Pods gets exit code 4', async (t) => {
  const rig = await startRig(t, { reject: (path) => (path.endsWith('/pods') ? 403 : undefined) });
  for (const form of ['deploy/web', '-l app=web']) assertFails(await rig.diagnose(...form.split(' ')), 4, /status 403/);
});

test('diagnose / the next step is for the impersonated user', async (t) => {
  const rig = await startRig(t);
  const { leads } = await rig.json('--as', 'bob', '--as-group', 'dev', '--as-group', 'on call');
  assert.match(leads[0]?.command ?? '', /^kubectl --as bob --as-group dev --as-group 'on call' /);
});
