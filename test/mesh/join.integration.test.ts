import assert from 'node:assert/strict';
import type { Socket } from 'node:net';
import { after, test } from 'node:test';
import type { MeshNodeOptions } from '../../daemon/adapters/mesh/node.ts';
import { brokenServer } from '../support/broken-server.ts';
import { waitFor } from '../support/wait-for.ts';
import { newNode, stopAll, stopEverything, type TestNode } from './mesh-of.ts';
import { assertNothingUncaught } from './process-watch.ts';

after(stopEverything);
after(assertNothingUncaught);

const SECRET = 'a secret of more than thirty-two characters';

async function start(options: Partial<MeshNodeOptions>): Promise<TestNode> {
  const node = await newNode({ secret: SECRET, ...options });
  await node.mesh.start();
  return node;
}

const portOf = ({ mesh }: TestNode) => Number(/\/tcp\/(\d+)/.exec(mesh.addresses()[0] ?? '')?.[1]);
const at = (...nodes: readonly TestNode[]) => nodes.map((node) => ({ host: 'localhost', port: portOf(node) }));
const isWhole = (nodes: readonly TestNode[]) => nodes.every(({ mesh }) => mesh.connected().length === nodes.length - 1);

test('mesh / join / who knows the secret is found behind a name, and listed nowhere', async () => {
  const a = await start({});
  const b = await start({ join: at(a) });
  const c = await start({ join: at(a, b) });
  await waitFor('all are connected', () => isWhole([a, b, c]));
  assert.deepEqual(
    a.mesh
      .links()
      .map(({ peer }) => peer)
      .toSorted(),
    [b.peer, c.peer].toSorted(),
  );
});

test('mesh / join / another key at the same address is another peer, and found again', async () => {
  const first = await start({});
  const port = portOf(first);
  const seeker = await start({ join: at(first) });
  await waitFor('the first is found', () => isWhole([first, seeker]));
  await stopAll([first]);
  const second = await start({ listen: { host: '127.0.0.1', port } });
  await waitFor('the second is found', () => seeker.mesh.connected().includes(second.peer));
  assert.deepEqual(seeker.mesh.connected(), [second.peer]);
});

test('mesh / join / a name that leads a node to itself leads nowhere', async () => {
  const other = await start({});
  const { port } = at(other)[0] ?? { port: 0 };
  await stopAll([other]);
  const node = await start({ listen: { host: '127.0.0.1', port }, join: [{ host: 'localhost', port }] });
  const friend = await start({ join: at(node) });
  await waitFor('the other is there', () => isWhole([node, friend]));
  assert.equal(node.counts.get('mindmesh_mesh_refused_total'), undefined);
});

for (const [who, secret] of Object.entries({ 'without the secret': undefined, 'with another one': `${SECRET}.` })) {
  test(`mesh / join / a node ${who} cannot finish a handshake, listed or not (T3)`, async () => {
    const a = await start({});
    const stranger = await newNode(secret === undefined ? {} : { secret });
    await stranger.mesh.start();
    a.discovery.replace([{ peer: stranger.peer, addresses: stranger.mesh.addresses() }]);
    stranger.discovery.replace([{ peer: a.peer, addresses: a.mesh.addresses() }]);
    await waitFor('both fail', () => [a, stranger].every(({ mesh }) => mesh.links()[0]?.problem !== undefined));
    assert.deepEqual([a.mesh.connected(), stranger.mesh.connected()], [[], []]);
    assert.match(stranger.mesh.links()[0]?.problem ?? '', /set the same mesh\.secret and mesh\.network/);
  });
}

const NO_NODES: readonly (readonly [id: string, misbehave: (socket: Socket) => void, advice: RegExp])[] = [
  ['closes the connection', (socket) => socket.end(), /closed the connection: .*mesh\.networks/],
  ['resets it', (socket) => socket.resetAndDestroy(), /closed the connection: .*mesh\.networks/],
  ['speaks HTTP', (socket) => socket.end('HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n'), /mesh\.port/],
];
for (const [id, misbehave, advice] of NO_NODES) {
  test(`mesh / join / the secret is not blamed for a server that ${id}`, async (t) => {
    const server = await brokenServer(misbehave);
    t.after(() => server.close());
    const { mesh, discovery } = await start({});
    const addresses = [`/ip4/127.0.0.1/tcp/${new URL(server.url).port}`];
    discovery.replace([{ peer: (await newNode()).peer, addresses }]);
    assert.match(await waitFor('the call fails', () => mesh.links()[0]?.problem), advice);
  });
}
