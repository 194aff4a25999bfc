import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LoggedCredentials } from '../../../../../daemon/adapters/credentials/logged.ts';
import type { Credential } from '../../../../../protocols/orgs/credential.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { testOrg } from '../../../../fakes/orgs.ts';

const [A, B] = [peerNamed('a'), peerNamed('b')];
const NOW = 1_700_000_000;
const logged = ({ node: credential, issuer }: Credential) => ({ credential, issuer });

/** Changes a character whose bits all count: the last one has room for more than it holds. */
function withOtherSignature(token: string): string {
  return `${token.slice(0, -8)}${token.at(-8) === 'A' ? 'B' : 'A'}${token.slice(-7)}`;
}

test('credentials / logged / only what the org signed for the writer gives rights', async () => {
  const [org, other] = [await testOrg('acme', NOW), await testOrg('acme', NOW)];
  const own = await org.issue(A, { roles: ['aggregator'] });
  let keys: readonly string[] = [org.root.key];
  const reader = new LoggedCredentials(
    { org: 'acme', network: 'mindmesh' },
    { member: () => ({ credential: { ...own } }), keys: () => keys },
  );
  assert.equal(reader.own(), reader.own());
  assert.deepEqual(reader.rightsOf(logged(own), A)?.roles, ['aggregator']);
  const forged = await other.issue(A);
  const refused: [string, Credential, typeof A][] = [
    ['of another node', own, B],
    ['of another root', forged, A],
    ['of another issuer', { ...forged, issuer: own.issuer }, A],
    ['for another network', await org.issue(A, { aud: 'test' }), A],
    ['of another org', await org.issue(A, { iss: 'globex' }), A],
    ['changed', { ...own, node: withOtherSignature(own.node) }, A],
    ['no credential', { node: 'x', issuer: 'y' }, A],
  ];
  for (const [what, credential, writer] of refused) {
    assert.equal(reader.rightsOf(logged(credential), writer), undefined, what);
  }
  const shown = logged(forged);
  assert.equal(reader.rightsOf(shown, A), undefined);
  // The org has got a second root key.
  keys = [org.root.key, other.root.key];
  assert.notEqual(reader.rightsOf(shown, A), undefined);
});
