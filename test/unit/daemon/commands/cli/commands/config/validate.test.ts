import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { runCli } from '../../../../../../../daemon/commands/cli/cli.ts';
import { fakeTerminal } from '../../fake-terminal.ts';
import { temporaryFolder } from '../../operator-server.ts';

const LOCAL = { baseUrl: 'http://127.0.0.1:1/v1', name: 'llama' };
const DOLLARS = { budgets: { repositories: { 'acme/app': { usd: 5 } } } };
const FREE = { input: 0, output: 0 };
const CASES = [
  { id: 'an unknown model under a budget in dollars', model: { ...LOCAL, ...DOLLARS }, named: 'openai/llama' },
  { id: 'half a price', model: { ...LOCAL, ...DOLLARS, prices: { input: 1 } }, named: 'openai/llama' },
  {
    id: 'an unknown model of a further provider',
    model: { ...DOLLARS, providers: [{ name: 'lab', baseUrl: LOCAL.baseUrl, models: [{ name: 'claude-opus-9' }] }] },
    named: 'lab/claude-opus-9',
  },
  { id: 'a budget in tokens', model: { ...LOCAL, budgets: { day: { tokens: 1_000_000 } } } },
  { id: 'a known model', model: { ...LOCAL, ...DOLLARS, name: 'anthropic/claude-opus-5.6' } },
  { id: 'a price of 0', model: { ...LOCAL, ...DOLLARS, prices: FREE } },
  { id: 'a price of 0 in the catalog', model: { ...LOCAL, ...DOLLARS, catalog: [{ name: 'llama*', prices: FREE }] } },
];
for (const { id, model, named } of CASES) {
  test(`cli / config validate / ${id} is valid, ${named ? 'with' : 'without'} a warning`, async (t) => {
    const cwd = await temporaryFolder(t);
    await writeFile(join(cwd, 'mindmesh.yaml'), JSON.stringify({ model }));
    const terminal = fakeTerminal({ cwd });
    assert.equal(await runCli(['config', 'validate'], terminal), 0);
    assert.equal(/the price of (\S+) is unknown.*\n {2}fix: .*model\.catalog/.exec(terminal.out())?.[1], named);
  });
}

for (const [yaml, code, message] of [
  ['approvals:\n  by:\n', 2, /mindmesh\.yaml:2: approvals\.by: has no value/],
  [
    'tools:\n  kubernetes:\n    showValues:\n      - kind: ConfigMap\n        namespace:\n',
    2,
    /:5: .*showValues\[0\]\.namespace/,
  ],
  ['node:\n  region:\n', 0, /node\.region has no value/],
] as const) {
  test(`cli / config validate / ${JSON.stringify(yaml)} exits with ${code}`, async (t) => {
    const cwd = await temporaryFolder(t);
    await writeFile(join(cwd, 'mindmesh.yaml'), yaml);
    const terminal = fakeTerminal({ cwd });
    assert.equal(await runCli(['config', 'validate'], terminal), code);
    assert.match(terminal.out() + terminal.err(), message);
  });
}
