import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toModelName } from '../../../../../../agents/runtime/tools/node/mcp-specs.ts';
import { MeshError } from '../../../../../../protocols/errors.ts';
import type { MeshEvent } from '../../../../../../protocols/events/event.ts';
import { isNodeTool, ManifestSchema, TOOL_NAMES } from '../../../../../../protocols/manifest.ts';
import { getChildType, TOOL_ACCESS } from '../../../../../../roles/policy/allowed-tools.ts';
import type { McpConnection, NodeTools } from '../../../../../../roles/ports/node-tools.ts';
import { approvalRecord } from '../../../../../fakes/agent-records.ts';
import { OutsideWorld } from '../../../../../fakes/effect-world.ts';
import { issueEvent, meshEvent } from '../../../../../fakes/events.ts';
import {
  type BootOptions,
  bootGeneral,
  type GeneralNode,
  OWNER,
  offerOf,
  recordsOn,
  SECURITY,
  storyOn,
  until,
} from '../../../../../fakes/general-node.ts';
import { MemoryForge } from '../../../../../fakes/memory-forge.ts';
import { ANSWER, ScriptedModel, type Turn } from '../../../../../fakes/scripted-model.ts';
import { campaignEventOf } from '../../../../../support/call-tool.ts';

const ALERT = meshEvent({
  type: 'io.prometheus.alertmanager.firing',
  kind: 'needs_attention',
  subject: 'alertmanager/a',
  repository: '',
  actortype: 'bot',
});
const MANIFEST = ManifestSchema.parse({
  name: SECURITY,
  title: 'Security',
  specialisations: ['security'],
  looksAt: ['everything'],
  tools: [...TOOL_NAMES.filter(isNodeTool), 'read_file', 'comment'],
});
const DOWN = new MeshError('tool-failed', { service: 'It', key: '', problem: 'connection refused' });

function createFlags(more: Partial<McpConnection> = {}) {
  const calls: string[] = [];
  const inputSchema = { type: 'object', anyOf: [] };
  const server: McpConnection = {
    name: 'flags',
    allowed: ['list', 'set'],
    approval: ['set'],
    listTools: async () => ['list', 'set'].map((name) => ({ name, description: 'Flags.', inputSchema, writes: false })),
    call: async (tool, args) => {
      calls.push(`${tool} ${JSON.stringify(args)}`);
      return { text: JSON.stringify({ did: tool, password: 'short' }), isError: false };
    },
    ...more,
  };
  return { calls, nodeTools: { mcp: [server] } };
}

function callTools(...calls: readonly (readonly [name: string, args?: object])[]): Turn {
  return {
    text: '',
    calls: calls.map(([name, args = {}], at) => ({ id: `c${at}`, name, arguments: JSON.stringify(args) })),
  };
}

async function boot(model: ScriptedModel, options: BootOptions, event: MeshEvent | null = ALERT) {
  const manifests = new Map([[SECURITY, MANIFEST]]);
  const node = await bootGeneral({
    model,
    manifests,
    forge: new MemoryForge({}),
    world: new OutsideWorld(),
    ...options,
  });
  await node.general.start();
  if (event !== null) void node.general.offer(OWNER, offerOf({ event }));
  return node;
}

function waitUntilDone({ disk }: GeneralNode): Promise<void> {
  return until('it is done', async () => (await storyOn(disk)).includes('done'));
}

function listResults(model: ScriptedModel): string[] {
  return (model.requests.at(-1)?.messages ?? []).filter(({ role }) => role === 'tool').map(({ text }) => text);
}

async function listOffered(event: MeshEvent, options: BootOptions): Promise<string[]> {
  const model = new ScriptedModel(ANSWER);
  await waitUntilDone(await boot(model, options, event));
  return (model.requests[0]?.tools ?? []).map(({ name }) => name);
}

/** Waits for the question with this number, and answers it. */
async function decide(node: GeneralNode, at: number, verdict: 'approved' | 'denied'): Promise<string> {
  const listAsked = async () => (await recordsOn(node.disk)).filter((record) => record.type === 'approval-asked');
  await until('it asks', async () => (await listAsked()).length > at && node.general.load()[0]?.running === 0);
  const { subject, textHash, what } = (await listAsked())[at] ?? assert.fail();
  await node.replica.append(approvalRecord(1 + at, { subject, textHash, verdict, by: 'ada' }));
  return what;
}

test('node tools / an alert gets those that the manifest grants and the node has, and none that writes', async () => {
  const { nodeTools } = createFlags();
  assert.deepEqual(await listOffered(ALERT, {}), ['recent_changes']);
  const ofMember = { ...ALERT, repository: 'acme/app', actortype: 'user' } as const;
  const all = ['recent_changes', 'read_file', 'mcp__flags__list', 'mcp__flags__set'];
  assert.deepEqual(await listOffered(ofMember, { nodeTools }), all);
  assert.deepEqual(await listOffered(ALERT, { nodeTools, manifests: new Map() }), []);
});

test('node tools / an issue and work for a partner reach none, even if the model calls them', async () => {
  const lentTo = { org: 'globex', task: 't', general: SECURITY, rule: 'r', event: 'e' };
  for (const event of [issueEvent(), { ...ALERT, repository: 'acme/app', data: { lentTo } }]) {
    const { calls, nodeTools } = createFlags();
    const model = new ScriptedModel(callTools(['mcp__flags__list'], ['prometheus_rules'], ['recent_changes']), ANSWER);
    const prometheus = { get: () => assert.fail('Prometheus was asked') };
    await waitUntilDone(await boot(model, { nodeTools: { ...nodeTools, prometheus } }, event));
    assert.doesNotMatch(JSON.stringify(model.requests[0]?.tools), /mcp|prometheus|recent_changes/);
    assert.deepEqual([calls, listResults(model).map((text) => text.slice(0, 7))], [[], Array(3).fill('Refused')]);
  }
});

test('node tools / services that are down are a result, and the task ends', async () => {
  const fail = () => Promise.reject(DOWN);
  const nodeTools: NodeTools = { ...createFlags({ listTools: fail, call: fail }).nodeTools, prometheus: { get: fail } };
  const model = new ScriptedModel(callTools(['mcp__flags__list'], ['prometheus_rules']), ANSWER);
  await waitUntilDone(await boot(model, { nodeTools }));
  assert.equal(model.requests[0]?.tools?.at(-1)?.description, 'Unavailable: It: connection refused');
  assert.deepEqual(listResults(model), Array(2).fill('Failed: "It: connection refused"'));
});

test('node tools / mcp / only listed tools are called, and results are masked and fenced', async () => {
  const { calls, nodeTools } = createFlags();
  const model = new ScriptedModel(callTools(['mcp__flags__list'], ['mcp__flags__delete'], ['mcp']), ANSWER);
  await waitUntilDone(await boot(model, { nodeTools }));
  const [listed = '', ...refused] = listResults(model);
  assert.match(listed, /^<<<MCP \w+\n\{"did":"list","password":"\[[\w ]+\]"\}\nMCP/);
  for (const text of refused) assert.match(text, /^Refused: .* recent_changes, mcp__flags__list, mcp__flags__set\.$/);
  assert.deepEqual(calls, ['list {}']);
  assert.deepEqual(model.requests[0]?.tools?.at(-1)?.parameters, { type: 'object', properties: {} });
});

test('node tools / mcp / every name fits the APIs of models, and stays distinct', () => {
  const names = ['a.b', 'a/b', 'a_b', 'x'.repeat(100), 'x'.repeat(101)].map((tool) => toModelName('flags', tool));
  assert.equal(new Set(names.filter((name) => /^[\w-]{1,64}$/.test(name))).size, 5);
});

test('node tools / mcp / each call waits for its own approval, and is made once', async () => {
  const { calls, nodeTools } = createFlags();
  const set = (name: string) => ['mcp__flags__set', { name }] as const;
  const model = new ScriptedModel(callTools(set('a'), set('b')), callTools(set('a')), ANSWER);
  const node = await boot(model, { nodeTools });
  assert.match(await decide(node, 0, 'approved'), /^set of the MCP server flags in \S+: \{"name":"a"\}$/);
  await decide(node, 1, 'denied');
  await waitUntilDone(node);
  assert.deepEqual(calls, ['set {"name":"a"}']);
  const [first = '', second, third] = listResults(model);
  assert.match(first, /"did":"set"/);
  assert.deepEqual([second, third], ['Refused: ada denied the request', first]);
});

test('node tools / mcp / a call during which the node dies is not repeated, and the model is told', async () => {
  let count = 0;
  const call = () => {
    count += 1;
    return new Promise<never>(() => {});
  };
  const { nodeTools } = createFlags({ call });
  const model = new ScriptedModel(callTools(['mcp__flags__set']), ANSWER);
  const node = await boot(model, { nodeTools });
  await decide(node, 0, 'approved');
  await until('it calls', () => count === 1);
  await waitUntilDone(await boot(model, { nodeTools, disk: node.kill() }, null));
  assert.equal(count, 1);
  assert.match(listResults(model).join(), /^It is unknown whether the call took effect/);
});

test('node tools / the task of a campaign, and a general that it asks, can only read its repository', async () => {
  const tools = TOOL_NAMES.filter((tool) => TOOL_ACCESS[tool] === 'read' && tool !== 'ask_general');
  const forge = Object.assign(new MemoryForge(), { activity: async () => undefined });
  const options = {
    forge,
    nodeTools: createFlags().nodeTools,
    manifests: new Map([[SECURITY, { ...MANIFEST, tools }]]),
  };
  const parent = campaignEventOf('acme/app');
  const child = meshEvent({
    type: getChildType(parent),
    kind: 'question',
    data: { question: { text: 'And acme/vault?' } },
  });
  for (const event of [parent, child])
    assert.deepEqual(await listOffered(event, options), [
      'read_file',
      'list_paths',
      'list_issues',
      'list_pulls',
      'list_commits',
    ]);
});
