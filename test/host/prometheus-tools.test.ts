import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { BuiltInToolName } from '../../agents/runtime/tools/tools.ts';
import { createPrometheusReader } from '../../daemon/adapters/prometheus/prometheus.ts';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { Secret } from '../../daemon/node/config/secret.ts';
import { callTool } from '../support/node-tools/call-tool.ts';
import { waitFor } from '../support/wait-for.ts';
import { runTool } from './need.ts';

const TOKEN = 'ghp_0123456789abcdefghijABCDEFGHIJ012345';
const dir = mkdtempSync(join(tmpdir(), 'mindmesh-prometheus-'));
const url = `http://127.0.0.1:${await pickPort()}/behind/a/path`;
const now = Math.floor(Date.now() / 1_000);
let stop: (() => Promise<unknown>) | undefined;

function call(tool: BuiltInToolName, given: object): Promise<string> {
  const prometheus = createPrometheusReader({ url: `${url}/`, headers: {} });
  return callTool(tool, given, { prometheus, now: () => now * 1_000 });
}

/** Latency rose ten minutes ago, and is known for half an hour. */
function formatHistory(): string {
  const latency = Array.from({ length: 61 }, (_, at) => {
    return `latency_seconds{job="shop",pod="a"} ${at < 40 ? 0.1 : 2.53219} ${now - 1_800 + at * 30}`;
  });
  const many = Array.from({ length: 1_000 }, (_, at) => `queue_length{job="shop",queue="number-${at}"} ${at} ${now}`);
  return [...latency, ...many, `build_info{remote="${TOKEN}"} 1 ${now}`, '# EOF\n'].join('\n');
}

before(async () => {
  const write = (name: string, text: string) => {
    writeFileSync(join(dir, name), text);
    return join(dir, name);
  };
  const data = join(dir, 'data');
  runTool('promtool', ['tsdb', 'create-blocks-from', 'openmetrics', write('history', formatHistory()), data]);
  const rules = [
    { alert: 'Quiet', expr: 'latency_seconds > 100', for: '5m' },
    { alert: 'Slow', expr: 'latency_seconds > 1' },
  ];
  const rulesFile = write('rules.yml', JSON.stringify({ groups: [{ name: 'shop', interval: '1s', rules }] }));
  const flags = {
    'config.file': write('prometheus.yml', JSON.stringify({ rule_files: [rulesFile] })),
    'storage.tsdb.path': data,
    'web.listen-address': new URL(url).host,
    'web.external-url': url,
    'query.lookback-delta': '1h',
  };
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const child = spawn('prometheus', args, { stdio: 'ignore' });
  const ended = once(child, 'exit');
  stop = () => (child.kill('SIGKILL') ? ended : Promise.resolve());
  await waitFor('the alert', async () => (await call('prometheus_rules', {})).includes('firing'), 120_000);
});
after(async () => {
  await stop?.();
  rmSync(dir, { recursive: true });
});

test('prometheus tools / a query lists the largest series that fit, and says so', async () => {
  const text = await call('prometheus_query', { query: 'queue_length' });
  assert.match(text, /^Only the first \d+ of 1001 lines fit\.\n<<<METRICS \w+\n/);
  assert.match(text, /all 1000 have queue_length\{job="shop"\}\n999 \{queue="number-999"\}\n998 /);
  assert.ok(text.length < 8_200);
});

test('prometheus tools / scalars, no series, a range and secrets in labels', async () => {
  assert.match(await call('prometheus_query', { query: '1 / 0' }), /\n\+Inf\n/);
  assert.equal(await call('prometheus_query', { query: 'nothing' }), 'Nothing was found.');
  assert.match(await call('prometheus_query', { query: 'latency_seconds[5m]' }), /^Refused: .*prometheus_range/);
  assert.match(await call('prometheus_query', { query: 'build_info' }), /remote="\[[\w ]+\]"/);
});

test('prometheus tools / a range shows when something began, and where there is no data', async () => {
  const text = await call('prometheus_range', { query: 'latency_seconds' });
  assert.match(text, /^One value every 180 s from /);
  assert.match(
    text,
    /min 0\.1, max 2\.532 at \S+, values( -){10}( 0\.1){7}( 2\.532){4} latency_seconds\{job="shop", pod="a"\}/,
  );
  assert.match(await call('prometheus_range', { query: 'latency_seconds', minutes: 1 }), /values( 2\.532){21} /);
});

test('prometheus tools / rules come with their expressions, firing ones first', async () => {
  assert.match(
    await call('prometheus_rules', {}),
    /Slow \(firing, 1 active\) latency_seconds > 1\n since \S+, value 2\.532 \{job="shop", pod="a"\}\nQuiet \(inactive, for 300 s\)/,
  );
  assert.doesNotMatch(await call('prometheus_rules', { name: 'quiet' }), /Slow/);
});

test('prometheus tools / the model learns what is wrong with its query', async () => {
  await assert.rejects(call('prometheus_query', { query: 'rate(' }), { code: 'tool-failed', message: /parse error/ });
});

test('prometheus tools / credentials are sent, and follow no redirect', async (t) => {
  const seen: unknown[] = [];
  const gate = createServer(({ headers }, response) => {
    seen.push([headers.authorization, headers['x-scope-orgid']]);
    response.writeHead(302, { location: '/sign-in' }).end();
  });
  const port = await pickPort();
  await once(gate.listen(port, '127.0.0.1'), 'listening');
  t.after(() => gate.close());
  const options = {
    url: `http://127.0.0.1:${port}`,
    token: new Secret('b', 'test'),
    headers: { 'X-Scope-OrgID': 'x' },
  };
  for (const each of [options, { ...options, username: 'a' }]) {
    const answer = callTool('prometheus_query', { query: 'up' }, { prometheus: createPrometheusReader(each) });
    await assert.rejects(answer, { code: 'tool-failed', message: /HTTP 302/ });
  }
  assert.deepEqual(seen, [
    ['Bearer b', 'x'],
    ['Basic YTpi', 'x'],
  ]);
});
