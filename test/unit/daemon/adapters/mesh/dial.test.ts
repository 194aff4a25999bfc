import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dialPeer, explainDialError } from '../../../../../daemon/adapters/mesh/dial.ts';
import { hasCode } from '../../../../../protocols/errors.ts';
import { peerNamed } from '../../../../fakes/cards.ts';

const peer = peerNamed('far');
const { signal } = new AbortController();

test('mesh / call / dials addresses in turn until one answers, configured ones first', async () => {
  const dialled: string[] = [];
  const dial = async (address: string) => {
    dialled.push(address);
    if (dialled.length < 2) throw new Error('connect ECONNREFUSED');
  };
  const contact = { peer, listed: ['/dns4/a.example/tcp/1'], learnt: ['/ip4/10.0.0.1/tcp/1', '/ip4/10.0.0.2/tcp/1'] };
  await dialPeer(contact, signal, { dial, mayDial: () => true });
  assert.deepEqual(dialled, ['/dns4/a.example/tcp/1', '/ip4/10.0.0.1/tcp/1']);
});

test('mesh / call / does not dial an announced name that resolves to an address outside the networks', async () => {
  const dial = () => assert.fail('dialled');
  const call = dialPeer({ peer, listed: [], learnt: ['/dns4/localhost/tcp/1'] }, signal, {
    dial,
    mayDial: () => false,
  });
  await assert.rejects(
    call,
    (error) => hasCode(error, 'peer-unreachable') && /addresses is reachable/.test(error.message),
  );
});

const named = (name: string, message = '') => Object.assign(new Error(message), { name });

test('mesh / call / dials an address again, a few times, while other nodes respond at it', async () => {
  const contact = { peer, listed: [], learnt: ['/ip4/10.0.0.1/tcp/1'] };
  const dialUntil = (attempt: number) => {
    let attempts = 0;
    const dial = async () => assert.ok(++attempts === attempt, named('UnexpectedPeerError'));
    return dialPeer(contact, signal, { dial, mayDial: () => true });
  };
  await dialUntil(6);
  await assert.rejects(dialUntil(7), /a different node is listening/);
});

const PROBLEMS: readonly (readonly [Error, RegExp])[] = [
  [new Error('connect ECONNREFUSED 10.0.0.5:7946'), /nothing is listening on the port/],
  [named('TimeoutError', 'The operation was aborted due to timeout'), /firewall/],
  [named('EncryptionFailedError', 'The operation was aborted due to timeout'), /firewall/],
  [named('EncryptionFailedError', 'Invalid chacha20poly1305 decryption'), /mesh\.secret/],
  [named('DialDeniedError'), /mesh\.networks/],
  [new Error('something else'), /^something else$/],
];
for (const [error, expected] of PROBLEMS) {
  test(`mesh / call / ${error.name} ${error.message} means ${expected.source}`, () => {
    assert.match(explainDialError(error), expected);
  });
}
