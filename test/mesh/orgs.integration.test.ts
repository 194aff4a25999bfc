import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { PROTOCOLS, TOPICS } from '../../protocols/names.ts';
import { waitFor } from '../support/wait-for.ts';
import { introduce, newNode, stopEverything, type TestNode } from './mesh-of.ts';
import { presenceOf } from './presence-of.ts';
import { assertNothingUncaught } from './process-watch.ts';

after(stopEverything);
after(assertNothingUncaught);

const ALL = Object.values(PROTOCOLS);

/** Serves every protocol and notes which links carry anything. */
function serveAll({ mesh }: TestNode): readonly string[] {
  const served: string[] = [];
  // The mesh serves that one itself.
  for (const protocol of ALL.filter((each) => each !== PROTOCOLS.presence)) {
    mesh.serve(protocol, ({ peer }) => {
      served.push(`${protocol} ${peer}`);
      return { frame: () => undefined, closed: () => undefined };
    });
  }
  return served;
}

const NO_HANDLER = { frame: () => undefined, closed: () => undefined };
const refusals = ({ lines }: TestNode) =>
  lines.filter(({ phrase }) => phrase === 'peer refused; it cannot join the mesh through this node');
const cardOf = (node: TestNode, org: string) => {
  const presence = presenceOf(node.peer);
  return { ...presence, card: { ...presence.card, org } };
};

test('mesh / orgs / nodes of two orgs that list each other open no stream, and each says so once', async () => {
  const [acme, globex] = [await newNode({ org: 'acme' }), await newNode({ org: 'globex' })];
  const served = [...serveAll(acme), ...serveAll(globex)];
  await Promise.all([acme.mesh.start(), globex.mesh.start()]);
  introduce([acme, globex]);
  await waitFor('both refuse', () => [acme, globex].every((node) => refusals(node).length > 0));
  for (const protocol of ALL) await assert.rejects(acme.mesh.open(protocol, globex.peer, NO_HANDLER));
  assert.deepEqual(
    [acme, globex].map(({ mesh }) => mesh.connected()),
    [[], []],
  );
  assert.deepEqual([served, refusals(acme).length], [[], 1]);
  assert.deepEqual(
    acme.mesh.foreign().map(({ peer, org }) => [peer, org]),
    [[globex.peer, 'globex']],
  );
  assert.match(
    acme.mesh.links()[0]?.problem ?? '',
    /belongs to the org globex\. Connect organisations through border\.port/,
  );
  // Neither is dialled again and again.
  const dials = acme.counts.get('mindmesh_mesh_dial_failures_total') ?? 0;
  acme.discovery.replace([{ peer: globex.peer, addresses: globex.mesh.addresses() }]);
  assert.equal(acme.counts.get('mindmesh_mesh_dial_failures_total') ?? 0, dials);
});

test('mesh / orgs / the secret of the mesh lets no other org in (T0)', async () => {
  const options = { secret: 'the same everywhere' };
  const acme = await newNode({ ...options, org: 'acme' });
  await acme.mesh.start();
  const port = Number(/\/tcp\/(\d+)/.exec(acme.mesh.addresses()[0] ?? '')?.[1]);
  const globex = await newNode({ ...options, org: 'globex', join: [{ host: '127.0.0.1', port }] });
  await globex.mesh.start();
  await waitFor('both refuse', () => [acme, globex].every((node) => refusals(node).length > 0));
  assert.deepEqual(
    [acme, globex].map(({ mesh }) => mesh.connected()),
    [[], []],
  );
});

test('mesh / orgs / a peer that names no org when it connects is in once its presence names this org, and its first stream waits for that', async () => {
  const [acme, mute] = [await newNode({ org: 'acme' }), await newNode()];
  const served = serveAll(acme);
  await Promise.all([acme.mesh.start(), mute.mesh.start()]);
  introduce([acme, mute]);
  await waitFor('they are connected', () => mute.mesh.connected().includes(acme.peer));
  const link = await mute.mesh.open(PROTOCOLS.log, acme.peer, NO_HANDLER);
  await link.send(Buffer.from('early'));
  assert.deepEqual([acme.mesh.connected(), served], [[], []]);
  await waitFor('the mute node is in', () => {
    mute.mesh.publish(TOPICS.presence, cardOf(mute, 'acme'));
    return acme.mesh.connected().includes(mute.peer);
  });
  await waitFor('its stream is served', () => served.length > 0);
  assert.deepEqual(served, [`${PROTOCOLS.log} ${mute.peer}`]);
});

test('mesh / orgs / such a peer is refused as soon as its presence names another org', async () => {
  const [acme, mute] = [await newNode({ org: 'acme' }), await newNode()];
  const served = serveAll(acme);
  await Promise.all([acme.mesh.start(), mute.mesh.start()]);
  introduce([acme, mute]);
  await waitFor('they are connected', () => mute.mesh.connected().includes(acme.peer));
  await mute.mesh.open(PROTOCOLS.log, acme.peer, NO_HANDLER);
  await waitFor('it is refused', () => {
    mute.mesh.publish(TOPICS.presence, cardOf(mute, 'globex'));
    return refusals(acme).length > 0;
  });
  await waitFor('the connection is gone', () => mute.mesh.connected().length === 0);
  assert.deepEqual(served, []);
});
