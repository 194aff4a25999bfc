import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { NODE, testNode } from '../../e2e/mesh.ts';
import { ADVICE, ENDLESS, SUMMARY, startAskedMesh } from '../../support/asked-mesh.ts';
import { pythonWithAgents } from './python.ts';

const CLIENT = join(import.meta.dirname, 'python-client.py');

test('host / services / the A2A SDK for Python asks, reads and cancels, on both ports of a node with all roles', async (t) => {
  const python = await pythonWithAgents();
  const { mesh, stop } = await startAskedMesh((options) => testNode({ ...options, generals: ['security-general'] }));
  t.after(stop);
  const { http } = await mesh.status(NODE);
  for (const role of ['orchestrator', 'general']) {
    const env = { ...process.env, TOKEN: mesh.token };
    const { stdout } = await promisify(execFile)(python, [CLIENT, http[role] ?? '', ENDLESS], {
      env,
      signal: t.signal,
    });
    assert.deepEqual(JSON.parse(stdout), {
      states: ['TASK_STATE_COMPLETED', 'TASK_STATE_COMPLETED', 'TASK_STATE_CANCELED'],
      answers: [['security-general', `${SUMMARY}\n- ${ADVICE}`]],
      isUnknownRefused: true,
    });
  }
});
