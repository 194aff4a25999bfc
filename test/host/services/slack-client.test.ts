import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { startSlackLab } from '../../support/slack-lab.ts';
import { waitFor } from '../../support/wait-for.ts';
import { pythonWithAgents } from './python.ts';

const python = await pythonWithAgents();

test('host / services / the Slack SDK for Python acknowledges a retry of the stand-in, also after a refresh', async (t) => {
  const lab = await startSlackLab({ retryDelaysMs: [0], ackTimeoutMs: 500 });
  // No other variables, because the SDK would use a proxy of the environment.
  const env = { BOT_TOKEN: lab.token, APP_TOKEN: lab.appToken };
  const script = join(import.meta.dirname, 'slack-client.py');
  const client = spawn(python, [script, lab.baseUrl], { env, stdio: ['pipe', 'pipe', 'inherit'] });
  t.after(() => {
    client.kill();
    return lab.stop();
  });
  const envelopes: unknown[] = [];
  let hellos = 0;
  createInterface(client.stdout).on('line', (line) =>
    line === '"hello"' ? hellos++ : envelopes.push(JSON.parse(line)),
  );

  async function mention(): Promise<void> {
    const ts = await lab.say(`<@${lab.botUserId}> why?`, { by: 'bob' });
    await waitFor('the reaction', () => lab.socket.acked.has(ts) && lab.reactions(ts).includes('eyes'));
    await waitFor('both envelopes', () => envelopes.length === 2);
    const expected = [0, 1].map((attempt) => ['app_mention', ts, lab.people.bob, attempt]);
    assert.deepEqual(envelopes.splice(0).sort(), expected);
  }

  await waitFor('the connection', () => hellos === 1);
  await mention();
  lab.socket.refresh();
  await waitFor('the replacement', () => hellos > 1 && lab.socket.connections === 1);
  await mention();
});
