import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { NODE, testNode } from '../../e2e/mesh.ts';
import { ADVICE, ENDLESS, SUMMARY, startAskedMesh } from '../../support/asked-mesh.ts';
import { NO_TELEMETRY, pythonWithAgents } from './python.ts';

const ANSWER = `${SUMMARY}\n- ${ADVICE}`;

const python = await pythonWithAgents();
const { mesh, stop } = await startAskedMesh((options) => testNode({ ...options, generals: ['security-general'] }));
after(stop);
const { http } = await mesh.status(NODE);

async function runClient(script: string, args: readonly string[], signal: AbortSignal): Promise<unknown> {
  const env = { ...process.env, ...NO_TELEMETRY, TOKEN: mesh.token };
  const { stdout } = await promisify(execFile)(python, [join(import.meta.dirname, script), ...args], { env, signal });
  return JSON.parse(stdout);
}

test('host / services / the A2A SDK for Python asks, reads and cancels, on both ports of a node with all roles', async (t) => {
  for (const role of ['orchestrator', 'general']) {
    assert.deepEqual(await runClient('python-client.py', [http[role] ?? '', ENDLESS], t.signal), {
      states: ['TASK_STATE_COMPLETED', 'TASK_STATE_COMPLETED', 'TASK_STATE_CANCELED'],
      answers: [['security-general', ANSWER]],
      isUnknownRefused: true,
    });
  }
});

test('host / services / Google ADK asks two questions in one session', async (t) => {
  const args = [http.orchestrator ?? '', 'Which pods restarted?', 'Since when?'];
  assert.deepEqual(await runClient('adk-client.py', args, t.signal), { answers: [ANSWER, ANSWER], contexts: 1 });
});
