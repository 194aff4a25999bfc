import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { loadGenerals } from '../../daemon/adapters/templates/generals.ts';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { loadConfig } from '../../daemon/node/config/load.ts';
import type { ToolsConfig } from '../../daemon/node/config/node-tools.ts';
import { Secret } from '../../daemon/node/config/secret.ts';
import { composeNodeTools } from '../../daemon/node/node-tools.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { installMcpGrafana, MCP_GRAFANA_VERSION } from '../../scripts/rigs/grafana/install-mcp.ts';
import { recordsOn } from '../fakes/general-node.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { ANSWER, ScriptedModel } from '../fakes/scripted-model.ts';
import { fillIn, readExamples } from '../journeys/manual.ts';
import { alertEvent } from '../support/alerting/alert-event.ts';
import { drawn } from '../support/made-up-secrets.ts';
import { scriptedHttp } from '../support/scripted-http.ts';
import { waitFor } from '../support/wait-for.ts';
import { bootInvestigator, offerAlert } from '../unit/agents/investigate/alert-node.ts';

const PAGE = 'docs/cluster-tools.md';
const MANUAL = readFileSync(join(import.meta.dirname, '../..', PAGE), 'utf8');
const PROGRAM = await installMcpGrafana();

const GRAFANA_TOKEN = 'token-of-the-service-account';
const LEAKED = `ghp_${drawn('loki', 36, 'hex')}`;
const TRACE = '4bf92f3577b34da6a3ce929d0e0e4736';

const LOKI = { id: 1, uid: 'logs', name: 'Loki', type: 'loki' };
const TEMPO = { id: 2, uid: 'traces', name: 'Tempo', type: 'tempo' };
const STREAM = { stream: { app: 'api' }, values: [['1767322800000000000', `pool exhausted, retrying with ${LEAKED}`]] };

/** Responses of Grafana, by the path below `/api/datasources`. */
const RESPONSES: Readonly<Record<string, object>> = {
  '': [LOKI, TEMPO],
  '/uid/logs': LOKI,
  '/uid/traces': TEMPO,
  '/proxy/uid/logs/loki/api/v1/labels': { status: 'success', data: ['app', 'namespace'] },
  '/proxy/uid/logs/loki/api/v1/label/app/values': { status: 'success', data: ['api', 'ledger'] },
  '/proxy/uid/logs/loki/api/v1/query_range': { status: 'success', data: { resultType: 'streams', result: [STREAM] } },
  '/proxy/uid/traces/api/search': { traces: [{ traceID: TRACE, rootServiceName: 'api', durationMs: 5_012 }] },
  [`/proxy/uid/traces/api/v2/traces/${TRACE}`]: {
    trace: { resourceSpans: [{ scopeSpans: [{ spans: [{ name: 'SELECT orders' }] }] }] },
  },
};

/** For each tool of the recipe, its arguments and a part of what the model must read. */
const CALLS: Readonly<Record<string, readonly [object, string]>> = {
  list_datasources: [{}, 'traces'],
  list_loki_label_names: [{ datasourceUid: 'logs' }, 'namespace'],
  list_loki_label_values: [{ datasourceUid: 'logs', labelName: 'app' }, 'ledger'],
  query_loki_logs: [{ datasourceUid: 'logs', logql: '{app="api"} |= "pool"' }, 'pool exhausted'],
  search_tempo_traces: [{ datasourceUid: 'traces', query: '{ duration > 5s }' }, TRACE],
  get_tempo_trace: [{ datasourceUid: 'traces', trace_id: TRACE }, 'SELECT orders'],
};

/** Starts a stand-in for Grafana, and loads the recipe with its URL. */
async function loadRecipe(t: TestContext) {
  const grafana = await scriptedHttp(t, ({ path, headers }) => {
    if (headers.authorization !== `Bearer ${GRAFANA_TOKEN}`) return { status: 401 };
    const response = RESPONSES[path.replace(/^\/api\/datasources|\?.*/g, '')];
    return response === undefined ? { status: 404 } : { json: JSON.stringify(response) };
  });
  const dir = mkdtempSync(join(tmpdir(), 'mm-grafana-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const [recipe] = readExamples(PAGE, '### Loki and Tempo').yaml;
  // Without this flag, the program reports to its makers.
  assert.match(recipe ?? '', /--usage-stats=disabled/);
  const values = { '/usr/local/bin/mcp-grafana': PROGRAM, 'https://grafana.example.org': grafana.url };
  writeFileSync(join(dir, 'mindmesh.yaml'), fillIn(recipe, values));
  mkdirSync(join(dir, 'keys'));
  writeFileSync(join(dir, 'keys/grafana-token'), GRAFANA_TOKEN, { mode: 0o600 });
  const { config } = await loadConfig({ cwd: dir, env: { HOME: dir } });
  return { grafana, tools: config.tools };
}

/** Runs the check of `doctor`, and an investigation that calls each tool. */
async function assertWorks(t: TestContext, tools: ToolsConfig): Promise<void> {
  assert.deepEqual(tools.mcp[0]?.allow, Object.keys(CALLS));
  const nodeTools = composeNodeTools(tools, '1.0.0', { runtime: manualRuntime(), redact: maskSecrets });
  t.after(() => nodeTools.stop());
  // It throws for a tool that is missing or not read-only.
  assert.match((await nodeTools.checks[0]?.run()) ?? '', /mcp__grafana__query_loki_logs\(/);

  const calls = Object.entries(CALLS).map(([tool, [args]]) => ({
    id: tool,
    name: `mcp__grafana__${tool}`,
    arguments: JSON.stringify(args),
  }));
  const model = new ScriptedModel({ text: '', calls }, { value: { ...ANSWER, labels: [] } });
  const { templates, manifests } = await loadGenerals({});
  const node = await bootInvestigator({ model, templates, manifests, nodeTools, redact: maskSecrets });
  await offerAlert(node, alertEvent([{}]));
  const { result } = await waitFor('the answer', async () =>
    (await recordsOn(node.disk)).find((record) => record.type === 'done'),
  );
  assert.deepEqual([result?.engine, result?.incomplete], ['model', undefined]);
  const { messages = [], tools: offered = [] } = model.requests.at(-1) ?? {};
  const names = offered.map(({ name }) => name).filter((name) => name.startsWith('mcp__'));
  assert.deepEqual(new Set(names), new Set(calls.map(({ name }) => name)));
  for (const [tool, [, evidence]] of Object.entries(CALLS)) {
    const text = messages.find((each) => each.role === 'tool' && each.callId === tool)?.text ?? '';
    assert.ok(text.includes(evidence) && !text.includes('error') && !text.includes(LEAKED), `${tool}: ${text}`);
  }
}

test('host / mcp-grafana / the manual’s recipe lets an investigation read Loki and Tempo', async (t) => {
  assert.ok(MANUAL.includes(`version ${MCP_GRAFANA_VERSION}`));
  const { grafana, tools } = await loadRecipe(t);
  await assertWorks(t, tools);
  assert.deepEqual(new Set(grafana.asked.map(({ method }) => method)), new Set(['GET']));
});

test('host / mcp-grafana / so does its variant for Kubernetes, over HTTP', async (t) => {
  const { grafana, tools } = await loadRecipe(t);
  const { command = [], ...server } = tools.mcp[0] ?? assert.fail('the recipe has no server');
  const address = `127.0.0.1:${await pickPort()}`;
  const readCode = (start: string) => new RegExp(`\`(${start}[^\`]+)\``).exec(MANUAL)?.[1];
  const service = { 'mcp-grafana.monitoring:8000': address };
  const flags = fillIn(readCode('--transport='), { '0.0.0.0:8000': address, ...service }).split(' ');
  const url = fillIn(readCode('url: http://mcp-grafana'), { 'url: ': '', ...service });
  const token = 'token-of-the-mcp-server';
  const env = { ...server.env, GRAFANA_SERVICE_ACCOUNT_TOKEN: GRAFANA_TOKEN, MCP_GRAFANA_SERVER_TOKEN: token };
  const child = spawn(PROGRAM, [...command.slice(1), ...flags], { env, stdio: 'ignore' });
  const exited = once(child, 'exit');
  t.after(async () => {
    child.kill('SIGKILL');
    await exited;
  });
  const refused = await waitFor('the server to listen', () => fetch(url, { method: 'POST' }));
  assert.equal(refused.status, 401);
  await assertWorks(t, { ...tools, mcp: [{ ...server, env: {}, secrets: {}, url, token: new Secret(token, 'test') }] });
  assert.ok(grafana.asked.length > 0);
});
