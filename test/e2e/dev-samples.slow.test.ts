import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import { DEMO_NODES, nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { ANSWER } from '../fakes/scripted-model.ts';
import { startTyped } from '../host/newcomer.ts';
import { startApiServer } from '../support/alerting/api-server.ts';
import { startModelServer } from '../support/model-servers/model-server.ts';
import { vllm } from '../support/model-servers/vllm.ts';
import { waitFor } from '../support/wait-for.ts';

const READY_MS = 120_000;

test('e2e / dev / the samples are sent once, and the alert reaches neither the model nor the cluster of the user', async (t) => {
  const dir = await mkdtemp(join(tmpdir(), 'mm-samples-'));
  const model = await startModelServer(vllm, () => ({ value: ANSWER }));
  const cluster = await startApiServer(() => assert.fail('the demo has read the cluster'));
  t.after(() => Promise.all([model.close(), cluster.stop(), rm(dir, { recursive: true, force: true })]));
  const settings = { OPENAI_BASE_URL: model.url, KUBECONFIG: cluster.kubeconfig, MINDMESH_TOOLS_KUBERNETES: 'true' };
  const user = { tmp: dir, env: { HOME: dir, XDG_RUNTIME_DIR: dir, ...settings } };
  const { command, args } = await releasedDaemon();
  const client = new OperatorClient(nodeFilePaths(join(dir, 'orchestrator')).socket);

  for (const isRestart of [false, true]) {
    const demo = startTyped(command, [...args, 'dev', '--ports', 'auto', '--data-dir', dir], user, dir);
    t.after(() => demo.kill());
    await demo.says(/Press Ctrl-C to stop\./, READY_MS);
    const isAtRest = async () => (await client.events({})).every(({ state }) => state === 'done');
    await waitFor('both samples to settle', isAtRest, READY_MS);
    assert.deepEqual((await client.events({})).map(({ kind }) => kind).sort(), ['needs_attention', 'pr_created']);
    if (isRestart) assert.match(demo.stdout(), /sent to 5 generals, as 5 tasks; 5 are done.*OOMKilled/s);
    assert.deepEqual(await demo.ctrlC(), [0, null]);
  }

  const prompts = JSON.stringify(model.requests.map(({ body }) => body));
  assert.match(prompts, /Search orders by customer/);
  assert.doesNotMatch(prompts, /SampleOrdersDown/);
  for (const { name } of DEMO_NODES)
    assert.doesNotMatch(await readFile(nodeFilePaths(join(dir, name)).log, 'utf8'), /damaged|not open/, name);
});
