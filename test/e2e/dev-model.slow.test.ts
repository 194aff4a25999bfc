import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { loadSampleFiles } from '../../daemon/adapters/forges/sample/sample-change.ts';
import { formatFindings } from '../../daemon/commands/dev/findings.ts';
import type { DevNode } from '../../daemon/commands/dev/plan.ts';
import { followEvent, sendSample } from '../../daemon/commands/dev/sample.ts';
import { testMesh } from './mesh.ts';

const PLANTED = [
  'const offset = page * PAGE_SIZE;',
  "SELECT * FROM orders WHERE customer = '",
  'const cents = getTotal(order) + SHIPPING_CENTS;',
];

const ANSWER = {
  summary: 'The search can be abused.',
  findings: [{ severity: 'high', title: 'SQL injection', detail: 'Use a parameter.', where: 'src/orders.js', line: 6 }],
  recommendations: [],
  confidence: 0.9,
};

function node(role: DevNode['role'], generals: readonly string[] = []): DevNode {
  return { name: role, role, cluster: 'test', region: 'test', generals, preferredPort: 0 };
}

test('e2e / dev / a model gets the planted lines of the sample, and reads its files, without GitHub', async (t) => {
  const model = new LLMock({ port: 0 });
  model.on({ hasToolResult: false }, { toolCalls: [{ name: 'read_file', arguments: '{"path":"README.md"}' }] });
  model.on({ hasToolResult: true }, { content: JSON.stringify(ANSWER) });
  await model.start();
  t.after(() => model.stop());
  const { mesh, end } = await testMesh({
    nodes: [node('aggregator'), node('orchestrator'), node('general', ['code-review-general'])],
    env: { GITHUB_TOKEN: '', OPENAI_API_KEY: 'key', OPENAI_BASE_URL: `${model.url}/v1` },
    overrides: { routing: { defaults: false }, routes: [{ match: { kind: 'pr_created' }, generals: ['code-review'] }] },
  });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  const story = await followEvent(mesh, await sendSample(mesh), { timeoutMs: 60_000 });
  const [finding, code = '', ...more] = formatFindings(story ?? assert.fail('no event'), await loadSampleFiles());
  assert.deepEqual([finding, ...more], ['  high      src/orders.js:6  SQL injection']);
  assert.match(code, /^ +> return db\.query/);
  const prompts = model.getRequests().map(({ body }) => JSON.stringify(body));
  for (const line of PLANTED) assert.ok(prompts[0]?.includes(line), line);
  assert.match(prompts.at(-1) ?? '', /Pages of a list are numbered from 1/);
});
