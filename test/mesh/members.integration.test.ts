import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { MeshError } from '../../protocols/errors.ts';
import type { PeerId } from '../../protocols/ids.ts';
import { PROTOCOLS } from '../../protocols/names.ts';
import type { Credential } from '../../protocols/orgs/credential.ts';
import type { Link } from '../../roles/ports/mesh/links.ts';
import type { MemberCheck } from '../../roles/ports/orgs/member-check.ts';
import { waitFor } from '../support/wait-for.ts';
import { introduce, newKey, newNode, stopEverything, type TestNode } from './mesh-of.ts';
import { assertNothingUncaught } from './process-watch.ts';

after(stopEverything);
after(assertNothingUncaught);

const NO_HANDLER = { frame: () => undefined, closed: () => undefined };

/** Accepts credentials that the list names, for as long as it does. */
class Listed implements MemberCheck {
  isRequired = true;
  changed = () => {};
  readonly #valid: ReadonlySet<string>;
  readonly #own: string | undefined;

  constructor(valid: ReadonlySet<string>, own?: string) {
    this.#valid = valid;
    this.#own = own;
  }

  isRequiredOf(): boolean {
    return this.isRequired;
  }

  revocationOf(): undefined {
    return undefined;
  }

  async learn(): Promise<void> {}

  own(): Credential | undefined {
    return this.#own === undefined ? undefined : { node: this.#own, issuer: 'issuer' };
  }

  async check(credential: Credential | undefined, peer: PeerId) {
    const id = credential?.node ?? 'none';
    if (!this.#valid.has(id)) throw new MeshError('credential-refused', { peer, problem: `it shows ${id}` });
    return { org: 'acme', peer, id, issuer: 'issuer', roles: [], cluster: '', generals: [], expiresAt: 0 };
  }

  problemOf({ id }: { readonly id: string }): string | undefined {
    return this.#valid.has(id) ? undefined : 'it is revoked';
  }

  onChange(listener: () => void): void {
    this.changed = listener;
  }
}

async function nodeWith(members: MemberCheck, served: PeerId[] = []): Promise<TestNode> {
  const node = await newNode({ org: 'acme' }, await newKey(), { members });
  node.mesh.serve(PROTOCOLS.log, ({ peer }) => {
    served.push(peer);
    return NO_HANDLER;
  });
  return node;
}

const phrases = ({ lines }: TestNode) => lines.map(({ phrase }) => phrase);

test('mesh / members / where credentials are required, only valid ones get in, and both logs say why (T2)', async () => {
  const valid = new Set(['a', 'b']);
  const check = new Listed(valid, 'a');
  const served: PeerId[] = [];
  const [a, b] = [await nodeWith(check, served), await nodeWith(new Listed(valid, 'b'))];
  const knowsNothing = new Listed(valid);
  knowsNothing.isRequired = false;
  const without = await nodeWith(knowsNothing);
  const older = await newNode({ org: 'acme' });
  const all = [a, b, without, older];
  await Promise.all(all.map(({ mesh }) => mesh.start()));
  introduce(all);
  for (const { mesh } of [without, older]) mesh.open(PROTOCOLS.log, a.peer, NO_HANDLER).catch(() => {});
  await waitFor('the members are connected', () => b.mesh.connected().includes(a.peer));
  await b.mesh.open(PROTOCOLS.log, a.peer, NO_HANDLER);
  await waitFor('both others are refused', () =>
    [a, b].every(
      (node) =>
        phrases(node).filter((phrase) => phrase === 'peer refused; it cannot join the mesh through this node')
          .length === 2,
    ),
  );
  await waitFor('the refused node says what to do', () => phrases(without).includes('a peer rejected this node'));
  const reported = without.lines.find(({ phrase }) => phrase === 'a peer rejected this node')?.facts;
  assert.match(JSON.stringify(reported), /it shows none.*mindmesh join/);
  assert.match(a.mesh.links().find(({ peer }) => peer === without.peer)?.problem ?? '', /credential rejected/);
  // The other side may finish its check of the credential later.
  await waitFor('the member is served', () => served.length > 0);
  assert.deepEqual([a.mesh.connected(), [...new Set(served)]], [[b.peer], [b.peer]]);

  valid.delete('b');
  check.changed();
  await waitFor('a revoked node is cut off', () => a.mesh.connected().length === 0);
});

test('mesh / members / a rejected node gets nothing on old or new streams while it is still connected', async () => {
  const valid = new Set(['a', 'b']);
  const check = new Listed(valid, 'a');
  const a = await newNode({ org: 'acme' }, await newKey(), { members: check });
  const links: Link[] = [];
  a.mesh.serve(PROTOCOLS.log, (link) => {
    links.push(link);
    return NO_HANDLER;
  });
  const b = await nodeWith(new Listed(new Set(['a']), 'b'));
  await Promise.all([a, b].map(({ mesh }) => mesh.start()));
  introduce([a, b]);
  await waitFor('they are connected', () => [a, b].every(({ mesh }) => mesh.connected().length === 1));
  await b.mesh.open(PROTOCOLS.log, a.peer, NO_HANDLER);
  const link = await waitFor('the stream', () => links[0]);

  valid.delete('b');
  check.changed();
  await waitFor('the refusal', () => phrases(a).includes('peer refused; it cannot join the mesh through this node'));
  await assert.rejects(link.send(new Uint8Array([1])));
  await assert.rejects(a.mesh.open(PROTOCOLS.log, b.peer, NO_HANDLER), { code: 'peer-unreachable' });
  await b.mesh.open(PROTOCOLS.log, a.peer, NO_HANDLER).catch(() => {});
  await waitFor('the connection to close', () => a.mesh.connected().length === 0);
  assert.equal(links.length, 1);
});

test('mesh / members / nodes stay connected while credentials become required', async () => {
  const valid = new Set(['a', 'b']);
  const checks = [new Listed(valid, 'a'), new Listed(valid, 'b')];
  for (const check of checks) check.isRequired = false;
  const nodes: TestNode[] = [];
  for (const check of checks) nodes.push(await nodeWith(check));
  const [a, b] = nodes as [TestNode, TestNode];
  await Promise.all(nodes.map(({ mesh }) => mesh.start()));
  introduce(nodes);
  await waitFor('they are connected', () => nodes.every(({ mesh }) => mesh.connected().length === 1));
  let lost = 0;
  const count = (_peer: PeerId, isConnected: boolean) => {
    lost += isConnected ? 0 : 1;
  };
  for (const { mesh } of nodes) mesh.onPeer(count);
  for (const check of checks) {
    check.isRequired = true;
    check.changed();
  }
  await a.mesh.ping(b.peer);
  assert.equal(lost, 0);
  valid.delete('b');
  for (const check of checks) check.changed();
  await waitFor('the node whose credential is revoked is cut off', () => lost > 0);
});
