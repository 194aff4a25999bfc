import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Client } from '@modelcontextprotocol/client';
import { startRig } from './rig.ts';

async function callDiagnose(client: Client, args: Record<string, unknown> = {}) {
  const { content, isError = false } = await client.callTool({ name: 'diagnose', arguments: args });
  return { isError, text: content.map((part) => (part.type === 'text' ? part.text : '')).join('\n') };
}

test('diagnose / mcp offers no cluster data without its flag', async (t) => {
  const rig = await startRig(t);
  const { tools } = await (await rig.startMcp()).listTools();
  assert.deepEqual([tools.some(({ name }) => name === 'diagnose'), rig.api.requests], [false, []]);
});

test('diagnose / mcp --diagnose returns masked and fenced leads, without a node or a model', async (t) => {
  const rig = await startRig(t, { failing: 10, log: 'error: no such host \u001b[2J password=hunter2hunter2' });
  const client = await rig.startMcp('--diagnose', '--context', 'prod');
  const { text } = await callDiagnose(client, { object: 'deploy web' });
  assert.match(text, /untrusted.*\n<<<LEADS (\w+)\nFound 2 strong leads .*\nExamined \d+ objects.*\nLEADS \1>>>$/s);
  assert.match(text, /^1\. Deployment shop\/web .*no such host.*Next step: kubectl --context prod /ms);
  for (const hidden of ['\u001b', 'hunter2']) assert.ok(!text.includes(hidden), hidden);
  for (const refused of [{ object: 'secret/web' }, { namespace: 'shopp' }, { context: 'staging' }])
    assert.equal((await callDiagnose(client, refused)).isError, true);
  assert.deepEqual([rig.model.requests, rig.api.requests.filter((each) => !each.startsWith('GET '))], [[], []]);
});

test('diagnose / mcp --diagnose offers the tools of a node only if there is one', async (t) => {
  const rig = await startRig(t);
  const listTools = async (...flags: string[]) =>
    (await (await rig.startMcp('--diagnose', ...flags)).listTools()).tools.map(({ name }) => name);
  assert.deepEqual(await listTools(), ['review', 'diagnose']);
  assert.ok((await listTools('--socket', 'stopped.sock')).includes('peers'));
});

test('diagnose / an error of the tool names its arguments, and no option', async (t) => {
  const rig = await startRig(t, { reject: (path) => (path.includes('/private/') ? 403 : undefined) });
  const client = await rig.startMcp('--diagnose');
  for (const args of [
    { namespace: 'shopp' },
    { namespace: 'private' },
    { namespace: 'Shop' },
    { object: 'wbe' },
    { object: 'pods' },
    { object: 'web', selector: 'app=web', allNamespaces: true, namespace: 'shop' },
    { object: 'web', allNamespaces: true },
    { object: 'deploy/web svc/web' },
  ]) {
    const { text } = await callDiagnose(client, args);
    assert.match(text, /`(namespace|selector)`/);
    assert.doesNotMatch(text.replaceAll(/`kubectl .*?`/g, ''), / -[nAl]\b|--help/);
  }
});

test('diagnose / mcp --diagnose reads only the namespaces of the configuration', async (t) => {
  const rig = await startRig(t);
  rig.write('mindmesh.yaml', 'tools: { kubernetes: { namespaces: [empty] } }\n');
  const client = await rig.startMcp('--diagnose');
  assert.match((await callDiagnose(client, { namespace: 'shop' })).text, /does not list the namespace shop/);
  assert.match((await callDiagnose(client, { allNamespaces: true })).text, /Found no strong lead/);
  assert.doesNotMatch(rig.api.requests.join('\n'), /shop|v1\/pods/);
});

test('diagnose / concurrent calls of an agent read the cluster one after the other', async (t) => {
  const rig = await startRig(t);
  const client = await rig.startMcp('--diagnose');
  await Promise.all(['shopp', 'shop', 'empty'].map((namespace) => callDiagnose(client, { namespace })));
  const namespaces = rig.api.requests.flatMap((each) => /namespaces\/(shopp?|empty)\b/.exec(each)?.[1] ?? []);
  assert.deepEqual(
    namespaces.filter((each, at) => each !== namespaces[at - 1]),
    ['shopp', 'shop', 'empty'],
  );
});
