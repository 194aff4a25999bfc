import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { LIMITS } from '../../../daemon/adapters/mesh/border/limits.ts';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import { hasCode } from '../../../protocols/errors.ts';
import { parsePeerId } from '../../../protocols/ids.ts';
import { BORDER_LIMITS, type BorderReply, type BorderRequest, ENDED_REPLY } from '../../../protocols/orgs/border.ts';
import { testOrg } from '../../fakes/orgs.ts';
import { waitFor } from '../../support/wait-for.ts';
import { stopEverything } from '../mesh-of.ts';
import { assertNothingUncaught } from '../process-watch.ts';
import { newBorder, type TestBorder } from './border-of.ts';
import { newRudeServer } from './stranger.ts';

const NOW = Math.floor(Date.now() / 1_000);
const [acme, globex, initech] = [
  await testOrg('acme', NOW),
  await testOrg('globex', NOW),
  await testOrg('initech', NOW),
];
const GENERALS: BorderRequest = { type: 'generals' };
const taskOf = (digit: string): BorderRequest => ({ type: 'result', task: digit.repeat(32) });
const never = new AbortController().signal;

after(stopEverything);
after(assertNothingUncaught);

/** Globex can be called by acme, but not the other way round. Each answers with the org that it believes to speak to. */
async function pair(): Promise<[TestBorder, TestBorder]> {
  const [caller, called] = [await newBorder(acme), await newBorder(globex)];
  for (const { border } of [caller, called]) {
    border.serve(async ({ org }) => ({ type: 'refused', reason: `you are ${org}`, final: true }));
  }
  called.know([acme]);
  await called.border.start();
  caller.know([called]);
  await caller.border.start();
  return [caller, called];
}

test('border / ask / both orgs ask over the one connection that one of them opened', async () => {
  const [caller, called] = await pair();
  assert.deepEqual(await caller.border.ask('globex', GENERALS, never), refusedAs('acme'));
  assert.deepEqual(await called.border.ask('acme', GENERALS, never), refusedAs('globex'));
  assert.deepEqual([...caller.border.connections()], [['globex', 1]]);
  assert.deepEqual([...called.border.connections()], [['acme', 1]]);
  assert.equal(called.meter.total('mindmesh_border_requests_total', { org: 'acme', direction: 'in' }), 1);
});

test('border / ask / replies find their requests in any order, also when there are more than fit at once', async () => {
  const [caller, called] = [await newBorder(acme), await newBorder(globex)];
  const waiting: { task: string; reply: (reply: BorderReply) => void }[] = [];
  called.border.serve((_from, request) => {
    assert.ok(request.type === 'result');
    return new Promise((reply) => waiting.push({ task: request.task, reply }));
  });
  called.know([acme]);
  await called.border.start();
  caller.know([called]);
  await caller.border.start();
  const tasks = Array.from({ length: 40 }, (_, at) => at.toString(16).padStart(32, '0'));
  const asked = tasks.map((task) => caller.border.ask('globex', { type: 'result', task }, never));
  await waitFor('as many as are allowed', () => waiting.length === BORDER_LIMITS.requests);
  const answered = Promise.all(asked);
  for (let left = tasks.length; left > 0;) {
    await waitFor('a request', () => waiting.length > 0);
    left -= waiting.length;
    for (const { task, reply } of waiting.splice(0).reverse()) reply({ type: 'failed', reason: task });
  }
  assert.deepEqual(
    await answered,
    tasks.map((task) => ({ type: 'failed', reason: task })),
  );
});

test('border / ask / an org that the policy does not name, and one that does not answer, have their errors', async () => {
  const lonely = await newBorder(acme);
  const port = await pickPort();
  lonely.know([globex, { name: 'initech', keys: [initech.root.key], addresses: [{ host: '127.0.0.1', port }] }]);
  await lonely.border.start();
  await assert.rejects(lonely.border.ask('umbrella', GENERALS, never), (error) => hasCode(error, 'org-unknown'));
  await assert.rejects(lonely.border.ask('globex', GENERALS, never), (error) => {
    return hasCode(error, 'org-unreachable') && error.message.includes('no address');
  });
  await assert.rejects(lonely.border.ask('initech', GENERALS, never), (error) => {
    return hasCode(error, 'org-unreachable') && error.message.includes(`127.0.0.1:${port}: connection refused`);
  });
});

test('border / ask / another org at the address is not taken for the one that was called', async () => {
  const [, called] = await pair();
  called.know([acme, initech]);
  const caller = await newBorder(acme);
  const addresses = called.border.addresses().map((address) => {
    const [host = '', port] = address.split(':');
    return { host, port: Number(port) };
  });
  caller.know([globex, { name: 'initech', keys: [], addresses }]);
  await caller.border.start();
  await assert.rejects(caller.border.ask('initech', GENERALS, never), (error) => {
    return hasCode(error, 'org-unreachable') && error.message.includes('belongs to the org globex');
  });
});

test('border / ask / a node whose address may not call learns which setting forbids it', async () => {
  const called = await newBorder(globex, { networks: ['10.0.0.0/8'] });
  called.know([acme]);
  await called.border.start();
  const caller = await newBorder(acme);
  caller.know([called]);
  await caller.border.start();
  await assert.rejects(caller.border.ask('globex', GENERALS, never), (error) => {
    return hasCode(error, 'org-unreachable') && error.message.includes('border.networks');
  });
  assert.equal(called.meter.total('mindmesh_border_refused_total', { reason: 'outside' }), 1);
});

test('border / ask / an org that does not know this one closes, and the error says so', async () => {
  const [, called] = await pair();
  const unknown = await newBorder(initech);
  unknown.know([called]);
  await unknown.border.start();
  await assert.rejects(unknown.border.ask('globex', GENERALS, never), (error) => {
    return hasCode(error, 'org-unreachable') && error.message.includes('rejects the credential of this node');
  });
});

test('border / ask / a server that hangs up at any moment makes the org unreachable, and nothing else', async () => {
  const hangUps: Parameters<typeof newRudeServer>[0][] = [
    (connection) => connection.abort(new Error('no')),
    (_connection, stream) => stream.abort(new Error('no')),
    (_connection, stream) => stream.addEventListener('message', () => stream.abort(new Error('no'))),
    (_connection, stream) => stream.addEventListener('message', () => stream.send(Buffer.alloc(100, 1))),
  ];
  for (const hangUp of hangUps) {
    const caller = await newBorder(acme);
    caller.know([{ name: 'globex', keys: [globex.root.key], addresses: [await newRudeServer(hangUp)] }]);
    await caller.border.start();
    await assert.rejects(caller.border.ask('globex', GENERALS, never), (error) => hasCode(error, 'org-unreachable'));
  }
});

test('border / ask / the signal ends a request, and the connection goes on', async () => {
  const [caller, called] = [await newBorder(acme), await newBorder(globex)];
  const asked: string[] = [];
  called.border.serve(async (_from, { type }) => {
    asked.push(type);
    return type === 'result' ? new Promise(() => undefined) : { type: 'accepted' };
  });
  called.know([acme]);
  await called.border.start();
  caller.know([called]);
  await caller.border.start();
  const stop = new AbortController();
  const stopped = assert.rejects(caller.border.ask('globex', taskOf('a'), stop.signal), { name: 'AbortError' });
  await waitFor('the request is there', () => asked.includes('result'));
  stop.abort();
  await stopped;
  assert.deepEqual(await caller.border.ask('globex', GENERALS, never), { type: 'accepted' });
  assert.equal(called.border.connections().get('acme'), 1);
});

test('border / validity / a revoked credential ends the open connection at once', async () => {
  const [caller, called] = await pair();
  await caller.border.ask('globex', GENERALS, never);
  await called.revoke(acme, caller.peer);
  assert.equal(called.border.connections().get('acme'), 0);
  await waitFor('the other side knows', () => caller.border.connections().get('globex') === 0);
  await assert.rejects(caller.border.ask('globex', GENERALS, never), (error) => hasCode(error, 'org-unreachable'));
});

test('border / validity / one node tells the other org what its own org has revoked', async () => {
  const [caller, called] = await pair();
  const revoked = await newBorder(acme);
  revoked.know([called]);
  await revoked.border.start();
  await Promise.all([caller, revoked].map(({ border }) => border.ask('globex', GENERALS, never)));
  assert.equal(called.border.connections().get('acme'), 2);
  await caller.revoke(acme, revoked.peer);
  await waitFor('the revoked node is out', () => revoked.border.connections().get('globex') === 0);
  assert.deepEqual(await caller.border.ask('globex', GENERALS, never), refusedAs('acme'));
  await assert.rejects(revoked.border.ask('globex', GENERALS, never), (error) => hasCode(error, 'org-unreachable'));
});

test('border / validity / both orgs hear at once what the other has revoked, however much, and stay connected', async () => {
  const [caller, called] = await pair();
  await caller.border.ask('globex', GENERALS, never);
  // Base58 has no zero.
  const digits = (at: number) => String(at).replaceAll('0', 'z').padStart(44, 'z');
  const revoked = Array.from({ length: 1_000 }, (_, at) => parsePeerId(`12D3KooW${digits(at)}`));
  await Promise.all([called.revoke(globex, ...revoked), caller.revoke(acme, ...revoked)]);
  await waitFor('the caller knows', () => caller.record.revoked('globex').peers.size === revoked.length);
  await waitFor('the other knows', () => called.record.revoked('acme').peers.size === revoked.length);
  assert.deepEqual(
    [caller, called].map(({ lines }) => lines.filter(({ phrase }) => phrase === 'stream closed').length),
    [0, 0],
  );
});

test('border / validity / after a renewal the caller shows its new credential, when nobody waits for a reply', async () => {
  const [caller, called] = await pair();
  await caller.border.ask('globex', GENERALS, never);
  caller.own = await acme.issue(caller.peer);
  const calls = () => called.lines.filter(({ phrase }) => phrase === 'stream closed').length;
  assert.equal(calls(), 0);
  caller.skip(LIMITS.checkMs);
  await waitFor('it has called again', () => calls() === 1 && called.border.connections().get('acme') === 1);
  assert.deepEqual(await called.border.ask('acme', GENERALS, never), refusedAs('globex'));
});

test('border / validity / an org that the policy no longer names is sent nothing but cancellations', async () => {
  const [caller, called] = await pair();
  await caller.border.ask('globex', GENERALS, never);
  called.know([initech]);
  assert.deepEqual(
    await called.border.ask('acme', { type: 'cancel', task: 'a'.repeat(32) }, never),
    refusedAs('globex'),
  );
  await assert.rejects(called.border.ask('acme', GENERALS, never), (error) => hasCode(error, 'org-unknown'));
});

test('border / validity / a removed partner learns of the end and is disconnected, until it is named again', async () => {
  const [caller, called] = await pair();
  await caller.border.ask('globex', GENERALS, never);
  called.know([initech]);
  called.border.releaseRemoved();
  await waitFor('the disconnection', () => caller.border.connections().get('globex') === 0, LIMITS.farewellMs / 2);
  assert.deepEqual(caller.border.partners()[0]?.obstacles, [{ cause: 'ended', detail: '' }]);
  assert.deepEqual(await caller.border.ask('globex', GENERALS, never), ENDED_REPLY);
  called.know([acme]);
  await waitFor('the next call', async () => {
    assert.deepEqual(await caller.border.ask('globex', GENERALS, never), refusedAs('acme'));
    return true;
  });
  assert.deepEqual(caller.border.partners()[0]?.obstacles, []);
});

test('border / port / it is open only with a policy that names an org and a credential', async () => {
  const one = await newBorder(acme);
  await one.border.start();
  assert.deepEqual(one.border.addresses(), []);
  one.know([globex]);
  await waitFor('it opens', () => one.border.addresses().length === 1);
  one.own = undefined;
  one.credentials.notifyChange();
  await waitFor('it closes', () => one.border.addresses().length === 0);
  one.own = await acme.issue(one.peer);
  one.credentials.notifyChange();
  await waitFor('it opens again', () => one.border.addresses().length === 1);
  one.know([]);
  await waitFor('it closes again', () => one.border.addresses().length === 0);
});

test('border / limits / no org takes the connections of others', async () => {
  const called = await newBorder(globex);
  const many = Array.from({ length: LIMITS.connections - 1 }, (_, at) => ({ name: `o${at}`, keys: [], addresses: [] }));
  called.know([acme, ...many]);
  await called.border.start();
  const callers = [await newBorder(acme), await newBorder(acme)];
  for (const caller of callers) {
    caller.know([called]);
    await caller.border.start();
  }
  const asked = callers.map(({ border }) => border.ask('globex', GENERALS, never));
  const outcomes = (await Promise.allSettled(asked)).map(({ status }) => status);
  assert.deepEqual(outcomes.sort(), ['fulfilled', 'rejected']);
});

test('border / limits / an org that has used up its requests slows no other', async () => {
  const called = await newBorder(globex);
  let open = 0;
  called.border.serve(async ({ org }) => {
    if (org === 'initech') return { type: 'accepted' };
    open++;
    return new Promise(() => undefined);
  });
  called.know([acme, initech]);
  await called.border.start();
  const greedy = await Promise.all([newBorder(acme), newBorder(acme), newBorder(acme)]);
  const modest = await newBorder(initech);
  for (const one of [...greedy, modest]) {
    one.know([called]);
    await one.border.start();
  }
  const replies: BorderReply[] = [];
  const stop = new AbortController();
  const asked = greedy.flatMap(({ border }) =>
    Array.from({ length: BORDER_LIMITS.requests }, async () => {
      replies.push(await border.ask('globex', taskOf('b'), stop.signal));
    }),
  );
  const ended = Promise.allSettled(asked);
  await waitFor('a third is turned away', () => replies.length === BORDER_LIMITS.requests);
  assert.ok(replies.every(({ type }) => type === 'busy'));
  assert.equal(open, LIMITS.requestsOfOrg);
  assert.deepEqual(await modest.border.ask('globex', GENERALS, never), { type: 'accepted' });
  stop.abort();
  await ended;
});

function refusedAs(org: string): BorderReply {
  return { type: 'refused', reason: `you are ${org}`, final: true };
}
