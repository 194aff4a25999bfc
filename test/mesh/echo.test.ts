import assert from 'node:assert/strict';
import { registerHooks } from 'node:module';
import { test } from 'node:test';

const ROOT = new URL('../../', import.meta.url).href;
// Files in this directory have a process of their own, so every module passes the hook.
const loaded = new Set<string | undefined>();
const hooks = registerHooks({
  load: (url, context, next) => {
    if (url.startsWith(ROOT)) loaded.add(url.slice(ROOT.length).split('/')[0]);
    return next(url, context);
  },
});
const { createEchoMesh } = await import('../sim/echo-mesh.ts');

for (const victim of ['owner', 'worker'] as const) {
  test(`mesh / echo / a task is done once, although its ${victim} is killed during the work`, async () => {
    const { boot, advance, errors } = createEchoMesh();
    const nodes = { owner: await boot('owner'), worker: await boot('worker') };
    await advance(10_000);
    await nodes.owner.emit();
    await advance(3_000);
    assert.equal((await nodes.owner.history()).tasks[0]?.state, 'running');
    const disk = nodes[victim].kill();
    await advance(20_000);
    nodes[victim] = await boot(victim, disk);
    await advance(120_000);
    for (const node of Object.values(nodes)) {
      const { settled, tasks } = await node.history();
      const results = tasks.map(({ done, attempts }) => [done?.result.answer.summary, attempts.length]);
      assert.deepEqual([settled?.outcome, results], ['done', [['hello', victim === 'worker' ? 2 : 1]]]);
    }
    assert.deepEqual(errors, []);
  });
}

test('mesh / echo / the mesh loaded no agent', () => {
  hooks.deregister();
  assert.deepEqual(
    ['roles', 'agents', 'operator'].filter((directory) => loaded.has(directory)),
    ['roles'],
  );
});
