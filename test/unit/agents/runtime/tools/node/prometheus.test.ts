import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import type { BuiltInToolName } from '../../../../../../agents/runtime/tools/tools.ts';
import { createPrometheusReader } from '../../../../../../daemon/adapters/prometheus/prometheus.ts';
import { Secret } from '../../../../../../daemon/node/config/secret.ts';
import { callTool } from '../../../../../support/node-tools/call-tool.ts';

/** Responses that a plain Prometheus does not send. A text is sent with status 401. */
async function serve(t: TestContext, respond: (query: URLSearchParams) => object | string) {
  const server = createServer(({ url = '' }, response) => {
    const body = respond(new URLSearchParams(url.split('?')[1]));
    if (typeof body === 'string') response.writeHead(401).end(body);
    else response.end(JSON.stringify({ status: 'success', ...body }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const prometheus = createPrometheusReader({ url, headers: {}, token: new Secret('sesame', 'test') });
  return (tool: BuiltInToolName, given: object) => callTool(tool, given, { prometheus });
}

test('prometheus tools / a partial result and hints are warnings', async (t) => {
  const call = await serve(t, () => ({
    data: { resultType: 'vector', result: [] },
    isPartial: true,
    infos: ['no counter'],
  }));
  assert.match(
    await call('prometheus_query', { query: 'up' }),
    /warning: the result is incomplete.*\nwarning: no counter/,
  );
});

test('prometheus tools / a native histogram is shown as its count', async (t) => {
  const call = await serve(t, (query) => {
    const sample = [Number(query.get('end')), { count: '47', sum: '9' }];
    return {
      data: { resultType: 'vector', result: [query.has('end') ? { histograms: [sample] } : { histogram: sample }] },
    };
  });
  assert.match(await call('prometheus_query', { query: 'a' }), /histogram of 47/);
  assert.match(await call('prometheus_range', { query: 'a' }), /counts of a histogram, min 47, .* - 47 /);
});

test('prometheus tools / an error in plain text is quoted, without secrets or HTML', async (t) => {
  const call = await serve(t, (query) => query.get('query') ?? '');
  const token = 'ghp_0123456789abcdefghijABCDEFGHIJ012345';
  const bodies: [string, RegExp][] = [
    ['no org id\n', /HTTP 401.*: no org id/],
    [`sesame is not ${token}`, /: \[credentials\] is not \[/],
    [`${'a '.repeat(90)}${token}`, /^(?!.*ghp_).*: a a/],
    ['<html>Sign in</html>', /^(?!.*Sign in).*HTTP 401/],
  ];
  for (const [query, message] of bodies) await assert.rejects(call('prometheus_query', { query }), { message });
});

test('prometheus tools / a rule is found by its name although all rules exceed the limit', async (t) => {
  const rules = [
    { name: 'Slow', query: 'a > 1' },
    { name: 'Large', query: 'b'.repeat(8_000_000) },
  ];
  const call = await serve(t, (query) => ({
    data: { groups: [{ rules: rules.filter(({ name }) => name === (query.get('rule_name[]') ?? name)) }] },
  }));
  assert.match(await call('prometheus_rules', { name: 'Slow' }), /a > 1/);
  await assert.rejects(call('prometheus_rules', { name: 'Slo' }), { message: /give the exact name of a rule/ });
});
