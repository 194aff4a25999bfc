import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { MeshError } from '../../../../protocols/errors.ts';
import type { PeerId } from '../../../../protocols/ids.ts';
import { BorderResultSchema, digestSharedEvent, OFFER_TYPE } from '../../../../protocols/orgs/border.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { fakeCredentials } from '../../../fakes/fake-border.ts';
import { OWNER, recordsOn, SECURITY, until } from '../../../fakes/general-node.ts';
import { ANSWER } from '../../../fakes/scripted-model.ts';
import { borrower, borrowingOffer, eventToShare, recordsOf, sharedOf, twoOrgs } from './two-orgs.ts';

type World = Awaited<ReturnType<typeof twoOrgs>>;

async function ended({ acme }: Pick<World, 'acme'>, type: 'done' | 'failed') {
  await until(`acme records ${type}`, async () => (await recordsOf(acme, type)).length > 0);
  const [record] = (await recordsOn(acme.disk)).filter((each) => each.type === type);
  return record;
}

async function lend(world: World, event = eventToShare()) {
  await world.acme.general.start();
  await world.acme.general.offer(OWNER, borrowingOffer(event));
}

/** Both nodes have clocks of their own. */
async function pass({ acme, globex }: Pick<World, 'acme' | 'globex'>, ms: number): Promise<void> {
  for (let at = 0; at < ms; at += 500) await Promise.all([acme.runtime.advance(500), globex.runtime.advance(500)]);
}

suite('border / borrowed general', () => {
  test('the other org answers, and the record tells who, at what cost, and holds the signed answer', async () => {
    const world = await twoOrgs();
    await lend(world);
    await pass(world, 2_000);
    const done = await ended(world, 'done');
    assert.ok(done?.type === 'done');
    const { answer, lentBy, usage, engine, model } = done.result;
    assert.deepEqual([answer.summary, engine, model], [ANSWER.summary, 'model', 'scripted']);
    assert.deepEqual([usage.promptTokens, lentBy?.usage.promptTokens], [0, 10]);
    assert.deepEqual([lentBy?.org, lentBy?.rule, lentBy?.peer], ['globex', 'pulls', world.globex.card.peer]);
    const claims = BorderResultSchema.parse(JSON.parse(lentBy?.proof?.signed ?? '').claims);
    assert.deepEqual([claims.iss, claims.aud, claims.task], ['globex', 'acme', lentBy?.task]);
  });

  test('findings are shown at the pull request only if the rule wants that, and never on lines', async () => {
    const share = { allowed: true, rule: 'pulls', event: sharedOf(eventToShare()) } as const;
    const reviewOf = async (publish: boolean) => {
      const world = await twoOrgs({ share: () => ({ ...share, publish }) });
      await lend(world);
      await pass(world, 2_000);
      const done = await ended(world, 'done');
      return done?.type === 'done' ? done.result.review : assert.fail();
    };
    const head = eventToShare().data.pullRequest?.head.sha;
    assert.equal(await reviewOf(false), undefined);
    assert.deepEqual(await reviewOf(true), { title: 'Security at globex', head, least: 'low', onLines: false });
  });

  test('at the other org the event is a stranger’s, has no repository, and names only the general', async () => {
    const world = await twoOrgs();
    await lend(world);
    await pass(world, 2_000);
    await ended(world, 'done');
    const [record] = (await recordsOn(world.globex.disk)).filter((each) => each.type === 'event');
    assert.ok(record?.type === 'event');
    const { event } = record;
    assert.match(event.id, /^org-acme:[0-9a-f]{32}$/);
    assert.deepEqual(
      [event.repository, event.authorassociation, event.subject, event.hops, event.org],
      ['', 'NONE', 'org/acme/acme/app#7', 3, 'globex'],
    );
    assert.deepEqual(event.data.asked?.generals, [SECURITY]);
    assert.deepEqual(event.data.lentTo?.event, digestSharedEvent(sharedOf(eventToShare())));
  });

  test('what the policy does not share is never offered, and the task ends with the reason (T4)', async () => {
    const world = await twoOrgs({ share: () => ({ allowed: false, reason: 'no rule shares acme/app' }) });
    await lend(world);
    const failed = await ended(world, 'failed');
    assert.ok(failed?.type === 'failed');
    assert.deepEqual([failed.code, failed.final], ['org-unshared', true]);
    assert.match(failed.message, /no rule shares acme\/app/);
    assert.deepEqual(world.borders.asked, []);
  });

  test('an org that cannot be reached costs no attempt', async () => {
    const world = await twoOrgs();
    world.borders.away.add('globex');
    await lend(world);
    const failed = await ended(world, 'failed');
    assert.ok(failed?.type === 'failed');
    assert.deepEqual([failed.code, failed.away, failed.final], ['org-unreachable', 'org', undefined]);
  });

  test('a restart fetches the result of the same task, which ran once', async () => {
    const world = await twoOrgs();
    let answer = () => {};
    world.globex.model.after(new Promise((resolve) => (answer = resolve)));
    await lend(world);
    await until('the task runs at globex', () => world.globex.model.requests.length === 1);
    await until('acme waits for the result', () => world.borders.asked.includes('acme→globex result'));
    const disk = world.acme.kill();
    const acme = await borrower(world.borders, world.rules, { disk });
    await acme.general.start();
    answer();
    await pass({ ...world, acme }, 2_000);
    const done = await ended({ acme }, 'done');
    assert.ok(done?.type === 'done' && done.attempt === 1);
    assert.equal(world.globex.model.requests.length, 1);
    assert.equal((await recordsOf(world.globex, 'event')).length, 1);
  });

  test('a node that leaves hands the task back, and the next one fetches the same answer as the first attempt', async () => {
    const world = await twoOrgs();
    let answer = () => {};
    world.globex.model.after(new Promise((resolve) => (answer = resolve)));
    await lend(world);
    await until('acme waits for the result', () => world.borders.asked.includes('acme→globex result'));
    await Promise.all([world.acme.general.stop(), pass(world, 15_000)]);
    assert.equal((await recordsOn(world.acme.disk)).findLast(({ type }) => type !== 'session')?.type, 'handed-back');
    const acme = await borrower(world.borders, world.rules, { disk: world.acme.kill() });
    await acme.general.start();
    await acme.general.offer(OWNER, borrowingOffer());
    answer();
    await pass({ ...world, acme }, 2_000);
    const done = await ended({ acme }, 'done');
    assert.ok(done?.type === 'done');
    assert.equal(world.globex.model.requests.length, 1);
    assert.deepEqual(await recordsOf(acme, 'failed'), []);
  });

  test('an answer that another org signed is refused (W7)', async () => {
    const { borders, rules, globex } = await twoOrgs();
    const real = fakeCredentials('acme', peerNamed('acme-1'));
    const credentials = { ...real, check: async () => ({ ...(await real.check(...OTHER)), org: 'initech' }) };
    const acme = await borrower(borders, rules, {}, credentials);
    const world = { borders, rules, acme };
    await acme.general.start();
    await acme.general.offer(OWNER, borrowingOffer());
    await until('the offer is accepted', () => borders.asked.length > 1);
    await pass({ acme, globex }, 2_000);
    const failed = await ended(world, 'failed');
    assert.ok(failed?.type === 'failed');
    assert.deepEqual([failed.code, failed.final], ['org-result-invalid', true]);
  });

  test('an answer whose signer has no valid credential now is fetched again later', async () => {
    const { borders, rules, globex } = await twoOrgs();
    const refuse = async (_credential: unknown, peer: PeerId) => {
      throw new MeshError('credential-refused', { peer, problem: 'it is not valid before noon' });
    };
    const credentials = { ...fakeCredentials('acme', peerNamed('acme-1')), check: refuse };
    const acme = await borrower(borders, rules, {}, credentials);
    await acme.general.start();
    await acme.general.offer(OWNER, borrowingOffer());
    await until('the offer is accepted', () => borders.asked.length > 1);
    await pass({ acme, globex }, 2_000);
    const failed = await ended({ acme }, 'failed');
    assert.ok(failed?.type === 'failed');
    assert.deepEqual([failed.code, failed.away, failed.final], ['org-busy', 'org', undefined]);
  });
});

const OTHER = [{ node: `initech ${peerNamed('other')}`, issuer: '' }, peerNamed('other')] as const;

suite('border / answering', () => {
  test('what the policy refuses is not stored, and the other org learns the reason (T4)', async () => {
    const world = await twoOrgs({ accept: { allowed: false, reason: 'no rule accepts security-general from acme' } });
    await lend(world);
    const failed = await ended(world, 'failed');
    assert.ok(failed?.type === 'failed');
    assert.deepEqual([failed.code, failed.final], ['org-refused', true]);
    assert.match(failed.message, /no rule accepts/);
    assert.deepEqual(await recordsOn(world.globex.disk), []);
  });

  test('an offer above the quota is not stored, and is tried again later (T9)', async () => {
    const world = await twoOrgs({ quota: { offers: 1 } });
    await lend(world);
    await pass(world, 2_000);
    await ended(world, 'done');
    const next = { ...eventToShare(2), subject: 'acme/app#8' };
    await world.acme.general.offer(OWNER, borrowingOffer(next));
    const failed = await ended(world, 'failed');
    assert.ok(failed?.type === 'failed');
    assert.deepEqual([failed.code, failed.away], ['org-busy', 'org']);
    assert.match(failed.message, /quota.* 1 offer/);
    assert.equal((await recordsOf(world.globex, 'event')).length, 1);
  });

  test('where the rule requires it, a person approves before the general gets the event', async () => {
    const world = await twoOrgs({ accept: { allowed: true, rule: 'asks', needsApproval: true } });
    await lend(world);
    await until('globex asks a person', async () => (await recordsOf(world.globex, 'approval-asked')).length === 1);
    // The answer to `result` comes after 30 s, and acme parks the task.
    await pass(world, 31_000);
    assert.equal(world.globex.model.requests.length, 0);
    assert.deepEqual(await recordsOf(world.acme, 'failed'), []);
    const [asked] = (await recordsOn(world.globex.disk)).filter((each) => each.type === 'approval-asked');
    assert.ok(asked?.type === 'approval-asked');
    const { subject, textHash } = asked;
    const verdict = { verdict: 'approved', by: 'alice', via: 'cli' } as const;
    await world.globex.replica.append({ type: 'approval', at: 2, subject, textHash, ...verdict });
    await pass(world, 65_000);
    const done = await ended(world, 'done');
    assert.ok(done?.type === 'done' && done.result.lentBy?.org === 'globex');
    assert.equal(world.globex.model.requests.length, 1);
  });

  test('an offer carries no run, no choice of generals and no standing, whatever the other org sends', async () => {
    const world = await twoOrgs();
    const shared = sharedOf(eventToShare());
    const run = { kind: 'docs', repository: 'globex/secret' };
    const data = { ...shared.data, run, asked: { generals: ['developer-general'] }, lentTo: { org: 'initech' } };
    const offer = {
      type: 'offer',
      task: 'a'.repeat(32),
      general: SECURITY,
      priority: 'normal',
      deadline: 2e12,
    } as const;
    const event = { ...shared, data, repository: 'globex/app', authorassociation: 'OWNER', hops: 0 };
    const border = world.borders.of('acme', world.acme.card.peer);
    const reply = await border.ask('globex', { ...offer, event }, new AbortController().signal);
    assert.deepEqual(reply, { type: 'accepted' });
    const [record] = (await recordsOn(world.globex.disk)).filter((each) => each.type === 'event');
    assert.ok(record?.type === 'event');
    const { repository, authorassociation, data: kept } = record.event;
    assert.deepEqual([repository, authorassociation, kept.run], ['', 'NONE', undefined]);
    assert.deepEqual([kept.asked?.generals, kept.lentTo?.org], [[SECURITY], 'acme']);
  });

  test('a request is refused if another node signed it, and waits while its signer has no valid credential', async () => {
    const world = await twoOrgs();
    const { peer } = world.acme.card;
    const border = world.borders.of('acme', peer);
    const ask = (credential: string, signed: string) => {
      const offer = { type: 'offer', task: 'b'.repeat(32), general: SECURITY, priority: 'normal' } as const;
      const proof = { signed, credential: { node: credential, issuer: 'acme' } };
      const request = { ...offer, deadline: 2e12, event: sharedOf(eventToShare()), proof };
      return border.ask('globex', request, new AbortController().signal);
    };
    const signed = await fakeCredentials('acme', peerNamed('other')).sign(OFFER_TYPE, {});
    assert.partialDeepStrictEqual(await ask(`acme ${peer}`, signed), { type: 'refused', final: true });
    assert.equal((await ask(`acme ${peerNamed('other')}`, signed)).type, 'busy');
    assert.deepEqual(await recordsOf(world.globex, 'event'), []);
  });

  test('a request that is signed for another task is refused', async () => {
    const world = await twoOrgs();
    const border = world.borders.of('acme', world.acme.card.peer);
    const credentials = fakeCredentials('acme', world.acme.card.peer);
    const ask = async (task: string, signedTask: string) => {
      const event = sharedOf(eventToShare());
      const about = {
        iss: 'acme',
        aud: 'globex',
        task: signedTask,
        general: SECURITY,
        event: digestSharedEvent(event),
      };
      const signed = await credentials.sign(OFFER_TYPE, { ...about, iat: 1 });
      const proof = { signed, credential: credentials.own() ?? assert.fail() };
      const offer = { type: 'offer', task, general: SECURITY, priority: 'normal', deadline: 2e12 } as const;
      return (await border.ask('globex', { ...offer, event, proof }, new AbortController().signal)).type;
    };
    const [one, two] = ['1', '2'].map((digit) => digit.repeat(32)) as [string, string];
    assert.deepEqual([await ask(one, two), await ask(one, one)], ['refused', 'accepted']);
  });

  test('another org never has more than its share of a general, and its urgency does not come before own work', async () => {
    const world = await twoOrgs();
    world.globex.model.after(new Promise(() => {}));
    const border = world.borders.of('acme', world.acme.card.peer);
    const ask = (task: string) => {
      const offer = { type: 'offer', general: SECURITY, priority: 'blocker', deadline: 2e12 } as const;
      const event = { ...sharedOf(eventToShare()), subject: task };
      return border.ask('globex', { ...offer, task, event }, new AbortController().signal);
    };
    const names = Array.from({ length: 12 }, (_, i) => `${i}`.padStart(32, '0'));
    const replies = await Promise.all(names.map(ask));
    // Ten places, of which one other org has half.
    assert.equal(replies.filter(({ type }) => type === 'accepted').length, 5);
    assert.equal(replies.filter(({ type }) => type === 'busy').length, 7);
    const events = (await recordsOn(world.globex.disk)).flatMap((each) => (each.type === 'event' ? [each.event] : []));
    assert.ok(events.every(({ data }) => data.asked?.priority === 'normal'));
  });

  test('a person here cancels a task, and the other org ends it too', async () => {
    const world = await twoOrgs();
    world.globex.model.after(new Promise(() => {}));
    await lend(world);
    await until('acme waits for the result', () => world.borders.asked.includes('acme→globex result'));
    const { eventId, slot } = borrowingOffer();
    const order = { v: 1, type: 'session-order', at: 5, eventId, slot, order: 'cancel', by: 'alice' } as const;
    await world.acme.replica.append(order);
    await until('globex hears of it', async () => (await recordsOf(world.globex, 'session-order')).length === 1);
    const [ended] = (await recordsOn(world.globex.disk)).filter((each) => each.type === 'dead');
    assert.ok(ended?.type === 'dead' && ended.reason === 'cancelled by org/acme');
  });
});
