import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { createDispatcher, type MeshDispatcher } from '../../daemon/adapters/mesh/dispatch/dispatcher.ts';
import type { MeshNodeOptions } from '../../daemon/adapters/mesh/node.ts';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { hasCode } from '../../protocols/errors.ts';
import { TOPICS } from '../../protocols/names.ts';
import { waitFor } from '../support/wait-for.ts';
import { newNode, stopAll, stopAtEnd, stopEverything, type TestNode } from './mesh-of.ts';
import { offerOf } from './offers.ts';
import { presenceOf } from './presence-of.ts';
import { assertNothingUncaught } from './process-watch.ts';

after(stopEverything);
after(assertNothingUncaught);

const SECRET = 'a secret of more than thirty-two characters';

interface Member extends TestNode {
  readonly dispatcher: MeshDispatcher;
}

/** A node that takes every offer, and says what it is every 100 ms. */
async function member(options: Partial<MeshNodeOptions> = {}): Promise<Member> {
  const node = await newNode(options);
  const { mesh, runtime, peer } = node;
  const handler = { offer: async () => ({ type: 'accept' as const }), note: () => undefined };
  const dispatcher = createDispatcher({}, { mesh, runtime, handler });
  await mesh.start();
  const timer = setInterval(() => mesh.publish(TOPICS.presence, { ...presenceOf(peer), ...mesh.reachability() }), 100);
  stopAtEnd(async () => clearInterval(timer));
  return { ...node, dispatcher };
}

const at = ({ mesh }: TestNode) => [
  { host: 'localhost', port: Number(/\/tcp\/(\d+)/.exec(mesh.addresses()[0] ?? '')?.[1]) },
];
const isWhole = (nodes: readonly TestNode[]) => nodes.every(({ mesh }) => mesh.connected().length === nodes.length - 1);

test('mesh / learnt addresses / all name the first one: they find one another, and stay together without it', async () => {
  const first = await member({ secret: SECRET });
  const others = [
    await member({ secret: SECRET, join: at(first) }),
    await member({ secret: SECRET, join: at(first) }),
    await member({ secret: SECRET, join: at(first) }),
  ];
  await waitFor('all are connected', () => isWhole([first, ...others]));
  await stopAll([first]);
  await waitFor('the others are a mesh', () => isWhole(others));
});

test('mesh / learnt addresses / a listed peer that moved is called where it says that it is', async () => {
  const [hub, a, b] = [await member(), await member(), await member()];
  const gone = `/ip4/127.0.0.1/tcp/${await pickPort()}`;
  hub.discovery.replace([a, b].map(({ peer, mesh }) => ({ peer, addresses: mesh.addresses() })));
  for (const [self, other] of [
    [a, b],
    [b, a],
  ] as const) {
    self.discovery.replace([
      { peer: hub.peer, addresses: [] },
      { peer: other.peer, addresses: [gone] },
    ]);
  }
  await waitFor('both are connected', () => isWhole([hub, a, b]));
});

test('mesh / learnt addresses / a node that cannot be called calls the others, and work reaches it', async () => {
  const first = await member({ secret: SECRET });
  const nowhere = `/ip4/127.0.0.1/tcp/${await pickPort()}`;
  const hidden = await member({ secret: SECRET, join: at(first), announce: [nowhere] });
  const [peer] = [hidden.peer];
  const owner = await member({ secret: SECRET, join: at(first) });
  const reply = await waitFor('an offer to be taken', () =>
    owner.dispatcher.offer(peer, offerOf(1)).catch(() => undefined),
  );
  assert.equal(reply.type, 'accept');
});

test('mesh / learnt addresses / work for a peer that cannot be reached says where it was called, and what came of it', async () => {
  const first = await member({ secret: SECRET });
  const nowhere = `/ip4/127.0.0.1/tcp/${await pickPort()}`;
  const [a, b] = [
    await member({ secret: SECRET, join: at(first), announce: [nowhere] }),
    await member({ secret: SECRET, join: at(first), announce: [nowhere] }),
  ];
  await waitFor('it is refused for want of a way', async () => {
    const refusal: unknown = await a.dispatcher.offer(b.peer, offerOf(1)).catch((error: unknown) => error);
    assert.ok(hasCode(refusal, 'peer-unreachable'));
    return refusal.message.includes(nowhere);
  });
  const link = await waitFor('it is told', () =>
    a.mesh.links().find(({ unreachedSince }) => unreachedSince !== undefined),
  );
  assert.equal(link.peer, b.peer);
  assert.equal(link.problem, `${nowhere}: connection refused, nothing is listening on the port`);
});

test('mesh / learnt addresses / lists that lack one another admit nobody, and the node says whom its list lacks', async () => {
  const [hub, a, b] = [await member(), await member(), await member()];
  hub.discovery.replace([a, b].map(({ peer, mesh }) => ({ peer, addresses: mesh.addresses() })));
  for (const { discovery } of [a, b]) discovery.replace([{ peer: hub.peer, addresses: [] }]);
  const missing = await waitFor('it is heard of', () => a.mesh.strangers()[0]);
  assert.equal(missing.peer, b.peer);
  assert.deepEqual(a.mesh.connected(), [hub.peer]);
});
