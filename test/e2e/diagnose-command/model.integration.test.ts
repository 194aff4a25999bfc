import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import type { Mind } from '../../support/model-servers/model-server.ts';
import { ANSWER, assertFails, startRig } from './rig.ts';

function callOnce(name: string, args: object): Mind {
  return ({ isToldResults }) =>
    isToldResults ? { value: ANSWER } : { calls: [{ name, arguments: JSON.stringify(args) }] };
}

test('diagnose / the model gets the symptom and the selected workloads, but only if the person asks for it', async (t) => {
  const rig = await startRig(t, { pods: 15, failing: 15 });
  const symptom = ['--symptom', 'Checkout returns 502 with password=hunter2hunter2'];
  assertFails(await rig.diagnose(...symptom), 2, /--symptom requires a model\nfix: Add --explain/);
  assertFails(await rig.diagnose('--explain', '--symptom', 'x'.repeat(2_001)), 2, /limit of 2000\nfix: Shorten/);
  assert.deepEqual([rig.model.requests, rig.api.requests], [[], []]);
  await rig.json('deploy', 'web', 'orders', '--explain', ...symptom);
  const prompt = rig.asked[0]?.text ?? '';
  assert.match(prompt, /A person reports this symptom of deployments\.apps\/web, .*Checkout returns 502/s);
  assert.match(prompt, /^3\. Deployment shop\/app2 /m);
  assert.doesNotMatch(prompt, /hunter2/);
});

test('diagnose / the model gets the leads that the person saw, and the diagnosis names no alert', async (t) => {
  const value = { ...ANSWER, change: { cause: 'configuration', reason: 'The host was changed.' } };
  const rig = await startRig(t, { pods: 60, failing: 60, mind: () => ({ value }) });
  const { leads } = await rig.json('deploy/web');
  const requests = rig.api.requests.length;
  const { out } = await rig.diagnose('deploy/web', '--explain');
  assert.match(out, /configuration explains the problem\./);
  assert.doesNotMatch(out, /alert/);
  assert.equal(rig.api.requests.length, 2 * requests);
  const titles = rig.asked[0]?.text.match(/(?<=^\d\. )Deployment \S+/gm);
  assert.deepEqual(
    titles,
    leads.slice(0, 8).map(({ object }) => object),
  );
});

test('diagnose / --show-values shows what its rules allow, and no password', async (t) => {
  const data = { QUEUE_HOST: 'queue.internal', MODE: 'legacy-cart', DB_PASSWORD: 'marmalade' };
  const configmaps = [{ metadata: { name: 'flags', namespace: 'shop' }, data, binaryData: { store: 'marmalade' } }];
  const mind = callOnce('kube_describe', { kind: 'cm', namespace: 'shop', name: 'flags' });
  const rig = await startRig(t, { objects: { configmaps }, mind });
  const listShown = async (...args: string[]) => {
    await rig.json('--explain', ...args);
    return Object.values(data).filter((value) => rig.asked.at(-1)?.text.includes(value));
  };
  assert.deepEqual(await listShown('--show-values', '*_HOST'), ['queue.internal']);
  assert.deepEqual(await listShown('--show-values', 'namespace=shop,kind=ConfigMap'), [
    'queue.internal',
    'legacy-cart',
  ]);
  assert.deepEqual(await listShown(), []);
  assert.match(rig.asked.at(-1)?.text ?? '', /can show it with the option --show-values/);
  assert.doesNotMatch(rig.asked.at(-1)?.text ?? '', /showValues/);
  for (const rule of ['name=flags', 'A,B', 'key='])
    assertFails(await rig.diagnose('--show-values', rule), 2, /not a rule for --show-values\nfix: Pass a key/);
});

test('diagnose / the output names --show-values once, if a lead has a withheld value', async (t) => {
  const countHints = async (log: string) =>
    (await (await startRig(t, { failing: 10, log })).diagnose()).out.match(/--show-values/g)?.length;
  assert.deepEqual([await countHints('error: bad MODE [withheld]'), await countHints('error: bad')], [1, undefined]);
});

test('diagnose / the model queries the Prometheus of a file that is passed with --config', async (t) => {
  const result = [{ metric: { queue: 'unpaid-orders' }, value: [0, '4711'] }];
  const body = JSON.stringify({ status: 'success', data: { resultType: 'vector', result } });
  const server = createServer((_request, response) => response.end(body));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const rig = await startRig(t, { mind: callOnce('prometheus_query', { query: 'queue_length' }) });
  const explain = async (prometheus: string) => {
    // The secret of the mesh is on the node, and not on this machine.
    rig.write('node.yaml', `mesh: { secret: { file: absent } }\ntools: { prometheus: { ${prometheus} } }\n`);
    const { err } = await rig.diagnose('--explain', '--config', 'node.yaml');
    return `${err}${rig.asked.at(-1)?.text}`;
  };
  const sent = new RegExp(`^Sending cluster data and metrics of Prometheus at ${host} to .*unpaid-orders`, 'ms');
  assert.match(await explain(`url: "http://${host}"`), sent);
  const unusable = await explain(`url: "http://${host}", token: { file: absent }`);
  assert.match(unusable, /^warning: the model cannot query Prometheus.*\nfix: .*^Sending cluster data to /ms);
});
