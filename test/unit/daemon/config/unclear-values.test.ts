import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findUnclearValues } from '../../../../daemon/config/unclear-values.ts';
import { settingsOf } from './loading.ts';

const CASES: readonly [yaml: string, problem: string | undefined, env?: Record<string, string>][] = [
  ['org: { requireCredentials: }', 'org.requireCredentials has no value, so it counts as not set'],
  ['model: { budgets: { day: } }', 'model.budgets.day has no value, so it counts as not set'],
  ['model: { budgets: { day: { usd: } } }', 'model.budgets.day.usd has no value, so it counts as not set'],
  ['org: { policyFile: off }', 'org.policyFile: off is read as a name, not as a switch'],
  ['tools: { kubernetes: { namespaces: off } }', 'tools.kubernetes.namespaces: off is read as a name, not as a switch'],
  ['jobs: { tools: { allow: no } }', 'jobs.tools.allow: no is read as a name, not as a switch'],
  ['model:', undefined],
  ['model: { name: }', undefined, { AI_MODEL_NAME: 'coder' }],
];

for (const [yaml, problem, env = {}] of CASES) {
  test(`config / unclear values / ${yaml} loads ${problem ? 'with' : 'without'} a warning`, async () => {
    const problems = findUnclearValues(await settingsOf({ yaml, env })).map((each) => each.problem);
    assert.deepEqual(problems, problem ? [problem] : []);
  });
}
