import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LIMITS } from '../../../../../../daemon/adapters/mesh/border/limits.ts';
import { OrgConnection } from '../../../../../../daemon/adapters/mesh/border/org-connection.ts';
import { type BorderRequestHandler, OrgLimiter } from '../../../../../../daemon/adapters/mesh/border/org-limiter.ts';
import { hasCode } from '../../../../../../protocols/errors.ts';
import { BORDER_LIMITS, type BorderReply } from '../../../../../../protocols/orgs/border.ts';
import type { SignedRevocations } from '../../../../../../protocols/orgs/credential.ts';
import {
  type BorderFrame,
  decodeBorderFrame,
  encodeBorderFrame,
} from '../../../../../../protocols/wire/border-frames.ts';
import type { CredentialHolder } from '../../../../../../roles/ports/orgs/credentials.ts';
import { peerNamed } from '../../../../../fakes/cards.ts';
import { countingMeter, type ManualRuntime, manualRuntime, settled } from '../../../../../fakes/manual-runtime.ts';

const PEER = peerNamed('a');
const never = new AbortController().signal;
const accept: BorderRequestHandler = async () => ({ type: 'accepted' });

/** A connection whose link keeps what is sent. */
function connectionOf(
  org: string,
  answer: BorderRequestHandler,
  runtime: ManualRuntime,
  share = shareOf(answer, runtime),
) {
  const sent: BorderFrame[] = [];
  const learnt: string[] = [];
  const link = {
    peer: PEER,
    send: async (frame: Uint8Array) => void sent.push(decodeBorderFrame(frame, PEER)),
    close: (reason: string) => connection.closed(reason),
  };
  const facts = { id: 'one', issuer: 'i', roles: ['orchestrator'], cluster: 'eu', generals: ['*'], expiresAt: 0 };
  const learn = async (signed: SignedRevocations) => void learnt.push(signed.list);
  const holder: CredentialHolder = { org, peer: PEER, ...facts };
  const connection: OrgConnection = new OrgConnection(holder, { link, share, runtime, learn, ended: () => undefined });
  return { connection, sent, learnt, share };
}

function shareOf(answer: BorderRequestHandler, runtime: ManualRuntime): OrgLimiter {
  return new OrgLimiter(answer, { runtime, meter: countingMeter() });
}

function requestOf(id: number): Uint8Array {
  return encodeBorderFrame({ type: 'request', id, request: { type: 'generals' } });
}

test('border / connection / an org that never stops asking waits, and another one does not', async () => {
  const runtime = manualRuntime();
  const greedy = connectionOf('acme', accept, runtime);
  const modest = connectionOf('globex', accept, runtime);
  const taken: (void | Promise<void>)[] = [];
  while (taken.at(-1) === undefined && taken.length < 10_000) {
    taken.push(greedy.connection.frame(requestOf(taken.length)));
    await settled();
  }
  const waiting = taken.at(-1);
  assert.ok(waiting !== undefined, 'it never waits');
  // A second connection does not help.
  const second = connectionOf('acme', accept, runtime, greedy.share);
  assert.ok(second.connection.frame(requestOf(0)) !== undefined);
  assert.equal(modest.connection.frame(requestOf(0)), undefined);
  const before = greedy.sent.length;
  await runtime.advance(1_000);
  await waiting;
  assert.equal(greedy.sent.length, before + 1);
});

test('border / connection / more requests at once than allowed, or two with one id, end it', () => {
  const runtime = manualRuntime();
  const silent: BorderRequestHandler = () => new Promise(() => undefined);
  const { connection } = connectionOf('acme', silent, runtime);
  void connection.frame(requestOf(0));
  assert.throws(() => connection.frame(requestOf(0)), isMalformed);
  for (let id = 1; id < BORDER_LIMITS.requests; id++) void connection.frame(requestOf(id));
  assert.throws(() => connection.frame(requestOf(BORDER_LIMITS.requests)), isMalformed);
});

test('border / connection / lists of revocations are taken one after the other, some of them later', async () => {
  const runtime = manualRuntime();
  const { connection, learnt } = connectionOf('acme', accept, runtime);
  const lists = Array.from({ length: 12 }, (_, at) => `${at}`);
  const taken = Promise.all(
    lists.map((list) => connection.frame(encodeBorderFrame({ type: 'revoked', signed: { list } }))),
  );
  await settled();
  assert.ok(learnt.length < lists.length);
  await runtime.advance(10_000);
  await taken;
  assert.deepEqual(learnt, lists);
});

test('border / connection / a reply without its request ends it', () => {
  const { connection } = connectionOf('acme', accept, manualRuntime());
  const reply: BorderReply = { type: 'accepted' };
  assert.throws(() => connection.frame(encodeBorderFrame({ type: 'reply', id: 0, reply })), isMalformed);
});

test('border / connection / a request that is never answered ends it', async () => {
  const runtime = manualRuntime();
  const { connection } = connectionOf('acme', accept, runtime);
  const failed = assert.rejects(connection.ask({ type: 'generals' }, never), (error) => {
    return hasCode(error, 'org-unreachable') && error.message.includes('timed out');
  });
  await runtime.advance(LIMITS.answerMs);
  await failed;
  assert.equal(connection.isOpen, false);
});

test('border / connection / an exception here tells the other org nothing', async () => {
  const runtime = manualRuntime();
  const broken: BorderRequestHandler = async () => {
    throw new Error('the path /var/lib/secret is missing');
  };
  const { connection, sent } = connectionOf('acme', broken, runtime);
  void connection.frame(requestOf(0));
  await settled();
  assert.deepEqual(sent, [{ type: 'reply', id: 0, reply: { type: 'busy', retryAfterMs: 30_000 } }]);
});

test('border / connection / a reply that is too large becomes a failure with the reason', async () => {
  const runtime = manualRuntime();
  const credential = { node: '', issuer: '' };
  const signed = 'x'.repeat(BORDER_LIMITS.frameBytes);
  const { connection, sent } = connectionOf(
    'acme',
    async () => ({ type: 'done', signed, peer: PEER, credential }),
    runtime,
  );
  void connection.frame(requestOf(0));
  await settled();
  const [frame] = sent;
  assert.ok(frame?.type === 'reply' && frame.reply.type === 'failed');
  assert.match(frame.reply.reason, /exceeds the limit/);
});

function isMalformed(error: unknown): boolean {
  return hasCode(error, 'frame-malformed');
}

test('border / connection / knows whether a request has left it', async () => {
  const runtime = manualRuntime();
  const { promise: taken, resolve: take } = Promise.withResolvers<void>();
  const link = { peer: PEER, send: () => taken, close: () => undefined };
  const facts = { id: 'one', issuer: 'i', roles: ['orchestrator'], cluster: 'eu', generals: ['*'], expiresAt: 0 };
  const parts = {
    link,
    share: shareOf(accept, runtime),
    runtime,
    learn: async () => undefined,
    ended: () => undefined,
  };
  const connection = new OrgConnection({ org: 'acme', peer: PEER, ...facts }, parts);
  assert.equal(connection.hasUnsentRequests, false);
  void connection.ask({ type: 'generals' }, never);
  assert.equal(connection.hasUnsentRequests, true);
  take();
  await settled();
  assert.equal(connection.hasUnsentRequests, false);
});
