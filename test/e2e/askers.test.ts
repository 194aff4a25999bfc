import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import { type Mind, startModelServer } from '../support/model-servers/model-server.ts';
import { openAi } from '../support/model-servers/openai.ts';
import { waitFor } from '../support/wait-for.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';
import { NODE, testInstall } from './mesh.ts';

const ADA = 'ada (Slack U0123ABCDEF)';

/** Triage asks security once. */
const mind: Mind = ({ text, tools, isToldResults }) => {
  const call = { name: 'ask_general', arguments: '{"question":"Is it an attack?","general":"security-general"}' };
  if (!isToldResults && tools.includes(call.name) && !text.includes('Is it an attack?')) return { calls: [call] };
  return { value: { summary: 'No attack.', findings: [], recommendations: [], confidence: 0.9 } };
};

test('e2e / askers / explain, audit and usage name who asked', async (t) => {
  const model = await startModelServer(openAi, mind);
  const { mesh, end } = await testInstall({
    generals: ['triage-general', 'security-general'],
    env: { OPENAI_API_KEY: 'key', OPENAI_BASE_URL: model.url },
    overrides: { model: { name: 'gpt-5.6-luna' } },
  });
  t.after(() => end().finally(() => model.close()));
  mesh.startAll();
  await mesh.waitUntilReady();
  const run = async (...args: string[]) => {
    const terminal = { ...fakeTerminal(), now: Date.now };
    assert.equal(await runCli([...args, '--socket', mesh.sockets[NODE] ?? ''], terminal), 0, terminal.err());
    return terminal.out();
  };

  const { eventId } = JSON.parse(await run('ask', 'Why is checkout slow?', '--by', ADA, '-o', 'json'));
  assert.ok((await run('explain', eventId)).includes(`by ${ADA}`));
  assert.ok((await run('audit', '-o', 'wide')).includes(ADA));
  await waitFor('the usage of the asker', async () => (await run('usage', '--by', 'asker')).includes(ADA));
});
