import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { hasCode, MeshError } from '../../../../protocols/errors.ts';
import { buildSlotId } from '../../../../protocols/ids.ts';
import { type BorderReply, digestSharedEvent } from '../../../../protocols/orgs/border.ts';
import { deriveLentTaskId } from '../../../../protocols/orgs/lent-work.ts';
import { APPROVAL_GENERAL } from '../../../../protocols/reserved-names.ts';
import { deriveRunId } from '../../../../protocols/work/run.ts';
import { LentCodes } from '../../../../roles/border/lent-codes.ts';
import { grantSharedCode } from '../../../../roles/border/shared-code.ts';
import { cardOf, peerNamed } from '../../../fakes/cards.ts';
import { FakeNetwork } from '../../../fakes/fake-mesh.ts';
import { OWNER, recordsOn, until } from '../../../fakes/general-node.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';
import { memberOf } from '../../../fakes/members.ts';
import { acceptedRecord, distributionRecord, settledRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';
import { BORROWED, borrowingOffer, eventToShare, sharedOf, twoOrgs } from './two-orgs.ts';

const PATCH = 'diff --git a/caf\xe9 b/caf\xe9\n';

suite('border / patches', () => {
  async function answered(change?: (reply: BorderReply) => BorderReply) {
    const world = await twoOrgs({ patch: PATCH });
    if (change) world.borders.change = change;
    await world.acme.general.start();
    await world.acme.general.offer(OWNER, borrowingOffer());
    const last = async () => (await recordsOn(world.acme.disk)).findLast(({ type }) => /^(done|failed)$/.test(type));
    await until('acme has an end', async () => {
      await Promise.all([world.acme.runtime.advance(500), world.globex.runtime.advance(500)]);
      return (await last()) !== undefined;
    });
    return { ...world, last: await last() };
  }

  test('the patch of a coding agent is kept like that of a run, byte for byte', async () => {
    const { acme, last } = await answered();
    const { id } = eventToShare();
    assert.ok(last?.type === 'done');
    assert.equal(last.result.lentBy?.run, deriveRunId(id, buildSlotId(BORROWED)));
    const [ended] = (await recordsOn(acme.disk)).filter((record) => record.type === 'run-ended');
    assert.ok(ended?.type === 'run-ended' && ended.patch);
    assert.equal(Buffer.from(await acme.blobs.get(ended.patch, id)).toString('latin1'), PATCH);
  });

  test('another patch than the signed one is refused', async () => {
    const { last } = await answered((reply) => (reply.type === 'done' ? { ...reply, patch: 'AAAA' } : reply));
    assert.ok(last?.type === 'failed');
    assert.deepEqual([last.code, last.final], ['org-result-invalid', true]);
    assert.match(last.message, /patch.*signature/);
  });
});

suite('border / code of a task', () => {
  const event = { ...eventToShare(), repository: 'acme/app' };
  const slot = buildSlotId(BORROWED);
  const task = deriveLentTaskId({ eventId: event.id, slot }, digestSharedEvent(sharedOf(event)));
  const TOKEN = { url: 'https://git.example/acme/app.git', token: 'one-hour' };

  async function asked(
    by: string,
    name = task,
    { code = true, isPrivate = false, token = true, isOver = false, isShared = true, hasHidden = false } = {},
  ) {
    const { replica, disk } = await startedNode('acme-1');
    const given = { ...event, data: { ...event.data, private: isPrivate } };
    await replica.append({ type: 'event', at: 1, event: given });
    const slots = [{ slot, general: BORROWED, candidates: [] }];
    await replica.append(distributionRecord(1, [], { eventId: event.id, subject: event.subject, slots }));
    await replica.append(acceptedRecord(1, { eventId: event.id, slot }));
    if (isOver) await replica.append(settledRecord(1, { eventId: event.id }));
    const share = () =>
      isShared
        ? ({ allowed: true, rule: 'issues', event: sharedOf(event), code } as const)
        : ({ allowed: false, reason: 'no rule' } as const);
    const access = async (repository: string) => {
      assert.equal(repository, 'acme/app');
      if (hasHidden) throw new MeshError('run-refused', { repository, problem: 'private/rows.csv' });
      return token ? TOKEN : { url: TOKEN.url };
    };
    return grantSharedCode(by, name, { journal: replica, tables: disk, policy: { share }, access });
  }

  const CASES = [
    { id: 'of the org that works on the task', got: { type: 'code', ...TOKEN } },
    { id: 'of a public repository without an App', options: { token: false }, got: { type: 'code', url: TOKEN.url } },
    { id: 'of a private one without an App', options: { token: false, isPrivate: true }, why: /only a GitHub App/ },
    { id: 'with an excluded file', options: { hasHidden: true }, why: /^[^/]*`reviews.allowInTests`[^/]*$/ },
    { id: 'that no rule shares', options: { code: false }, why: /no rule.*code/ },
    { id: 'of an event that is no longer shared', options: { isShared: false }, why: /task is unknown/ },
    { id: 'of a task that has ended', options: { isOver: true }, why: /task is unknown/ },
    { id: 'of another task', name: '0'.repeat(32), why: /task is unknown/ },
    { id: 'of a task that another org works on', by: 'initech', why: /task is unknown/ },
  ] as const;
  for (const { id, ...how } of CASES) {
    test(`${id}: ${'got' in how ? 'given' : 'refused'}`, async () => {
      const {
        by = 'globex',
        name,
        options,
      } = { name: undefined, options: {}, ...how } as {
        by?: string;
        name?: string;
        options?: object;
      };
      const reply = await asked(by, name, options);
      if ('got' in how) assert.deepEqual(reply, how.got);
      else assert.match(reply.type === 'refused' ? reply.reason : reply.type, how.why);
    });
  }

  /** Node `a` starts the run, and only `b` is connected with the other org. */
  function codesOf(replies: Readonly<Record<string, BorderReply>>, mayRun = () => true) {
    const names = ['a', 'b'];
    const network = new FakeNetwork();
    const members = names.map((name) => memberOf(name, { offers: [APPROVAL_GENERAL] }));
    const codes = names.map((name) => {
      const self = peerNamed(name);
      const parts = { self, org: cardOf('a').org, mesh: network.mesh(self), runtime: manualRuntime() };
      const each = new LentCodes({ ...parts, members: () => members, mayRun });
      each.serve(async ({ org }) => {
        const reply = replies[name];
        if (reply === undefined) throw new MeshError('org-unreachable', { org, problem: 'it has not called' });
        return reply;
      });
      return each;
    });
    network.connectAll(names.map(peerNamed));
    return (codes[0] ?? assert.fail()).fetchCode({ org: 'globex', task });
  }

  test('a node without a connection to the org gets it through another one', async () => {
    assert.deepEqual(await codesOf({ b: { type: 'code', ...TOKEN } }), TOKEN);
  });

  test('a node that may not begin runs gets none', async () => {
    const asked = codesOf({ b: { type: 'code', ...TOKEN } }, () => false);
    await assert.rejects(asked, (error) => hasCode(error, 'org-refused') && /role orchestrator/.test(String(error)));
  });

  test('a refusal is final, and an org that no node reaches is asked again later', async () => {
    const refused: BorderReply = { type: 'refused', reason: 'no rule shares it', final: true };
    await assert.rejects(codesOf({ a: refused }), (error) => hasCode(error, 'org-refused') && !error.retryable);
    await assert.rejects(codesOf({}), (error) => hasCode(error, 'org-unreachable') && error.retryable);
  });
});
