import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { openEditor, serveEditors } from '../../daemon/adapters/mesh/editors.ts';
import { MeshError } from '../../protocols/errors.ts';
import { runNamed } from '../fakes/runs.ts';
import { drawBytes } from '../support/seeded-data.ts';
import { waitFor } from '../support/wait-for.ts';
import { join, newNode, stopEverything, type TestNode } from './mesh-of.ts';
import { assertNothingUncaught } from './process-watch.ts';

const run = runNamed('edited');
const MIB = 1024 * 1024;
let nodes: readonly [TestNode, TestNode];
/** Stands for an editor: it says everything back, and ends when it is told to. */
let echo: Server;

before(async () => {
  echo = createServer({ allowHalfOpen: true }, (socket) => socket.pipe(socket)).listen(0, '127.0.0.1');
  await once(echo, 'listening');
  const { port } = echo.address() as AddressInfo;
  nodes = [await newNode(), await newNode()];
  const [, host] = nodes;
  serveEditors({ mesh: host.mesh, log: host.runtime.log }, async (_peer, { attempt }) => {
    if (attempt === 1)
      throw new MeshError('editor-missing', { job: `${run}-1`, problem: 'it is off', fix: 'Turn it on.' });
    if (attempt === 2) throw new MeshError('cluster-unavailable', { request: 'GET services', problem: 'no answer' });
    return { password: 'sesame', stream: connect({ port, host: '127.0.0.1', allowHalfOpen: true }) };
  });
  await join(nodes);
});

after(() => echo.close());
after(stopEverything);
after(assertNothingUncaught);

const open = (attempt: number) => openEditor(nodes[0].mesh, nodes[1].peer, { run, attempt });

test('mesh / editors / a connection carries every byte both ways, and each way ends by itself', async () => {
  const { password, stream } = await open(3);
  assert.equal(password, 'sesame');
  const sent = drawBytes('sent', 6 * MIB);
  const received = buffer(stream);
  stream.end(sent);
  assert.ok((await received).equals(sent));
});

test('mesh / editors / as many connections as a browser opens go side by side', async () => {
  const texts = Array.from({ length: 40 }, (_, i) => `connection ${i}`);
  const opened = await Promise.all(texts.map(() => open(3)));
  const answers = await Promise.all(
    opened.map(async ({ stream }, i) => {
      stream.end(texts[i]);
      return (await buffer(stream)).toString();
    }),
  );
  assert.deepEqual(answers, texts);
});

test('mesh / editors / why there is none comes with what to do about it', async () => {
  await assert.rejects(open(1), {
    code: 'editor-missing',
    message: `${run}-1 has no editor: it is off`,
    fix: 'Turn it on.',
  });
  await assert.rejects(open(2), { code: 'editor-unreachable', message: /no answer/ });
});

test('mesh / editors / whoever leaves closes the connection on the other side', async () => {
  const { stream } = await open(3);
  const connections = () => new Promise<number>((resolve) => echo.getConnections((_, count) => resolve(count)));
  assert.equal(await connections(), 1);
  stream.destroy();
  await waitFor('the other side to close', async () => (await connections()) === 0);
});
