import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findUnclearValues } from '../../../../../daemon/node/config/unclear-values.ts';
import { settingsOf } from './loading.ts';

const CASES: readonly [yaml: string, problem: string | undefined, env?: Record<string, string>][] = [
  ['org: { requireCredentials: }', 'org.requireCredentials has no value, so it counts as not set'],
  ['model: { budgets: { day: } }', 'model.budgets.day has no value, so it counts as not set'],
  ['model: { budgets: { day: { usd: } } }', 'model.budgets.day.usd has no value, so it counts as not set'],
  ['org: { policyFile: off }', 'org.policyFile: off is read as a name, not as a switch'],
  ['tools: { kubernetes: { namespaces: off } }', 'tools.kubernetes.namespaces: off is read as a name, not as a switch'],
  ['jobs: { tools: { allow: no } }', 'jobs.tools.allow: no is read as a name, not as a switch'],
  ['node: { generalsDir: none }', 'node.generalsDir: none is read as a name, not as a switch'],
  ['routing: { unrouted: off }', 'routing.unrouted: off is read as a name, not as a switch'],
  ['jobs: { storageClass: false }', 'jobs.storageClass: false is read as a name, not as a switch'],
  ['routes: { generals: none }', 'routes[0].generals: none is read as a name, not as a switch'],
  ['', 'model.name: off is read as a name, not as a switch', { AI_MODEL_NAME: 'off' }],
  ['model: { context: 128 }', 'model.context: 128 is read as 128 tokens, which is too few for a task'],
  ['', 'model.maxTokens: 16 is read as 16 tokens, which is too few for a task', { AI_MAX_TOKENS: '16' }],
  [
    'model: { budgets: { day: { tokens: 5 } } }',
    'model.budgets.day.tokens: 5 is read as 5 tokens, which is too few for a task',
  ],
  ['model: { context: 2048, maxTokens: 512, budgets: { day: { tokens: 0 } } }', undefined],
  ['model: { enabled: off }', undefined],
  ['node: { name: 0, dataDir: nodes/0 }', undefined],
  ['tools: { mcp: { name: db, command: [db, --color, never], env: { TLS: off }, allow: query } }', undefined],
  ['model:', undefined],
  ['model: { name: }', undefined, { AI_MODEL_NAME: 'coder' }],
];

for (const [yaml, problem, env = {}] of CASES) {
  test(`config / unclear values / ${yaml || Object.keys(env)} loads ${problem ? 'with' : 'without'} a warning`, async () => {
    const problems = findUnclearValues(await settingsOf({ yaml, env })).map((each) => each.problem);
    assert.deepEqual(problems, problem ? [problem] : []);
  });
}
