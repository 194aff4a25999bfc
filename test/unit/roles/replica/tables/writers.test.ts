import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { LogLengths, RevokedLogs } from '../../../../../protocols/records/record.ts';
import { Writers } from '../../../../../roles/replica/tables/writers.ts';
import { approvalRecord } from '../../../../fakes/agent-records.ts';
import { epochNumber, peerNamed } from '../../../../fakes/cards.ts';
import { seeded, shuffled } from '../../../../fakes/manual-runtime.ts';
import { cardRecord } from '../../../../fakes/records.ts';
import { FakeWriterCredentials, fakeCredential } from '../../../../fakes/writer-credentials.ts';

const NAMES = ['a', 'b', 'c', 'd'];
const EPOCHS = [1, 2].map(epochNumber);
const ROLES = [['orchestrator', 'issuer'], ['orchestrator'], ['general'], ['issuer']];
const LENGTH = 6;

type Card = { readonly name: string; readonly epoch: (typeof EPOCHS)[number]; readonly seq: number };

describe('replica / writers', () => {
  test('the same cards lead to the same decisions, in whatever order the logs arrive', () => {
    let counted = 0;
    for (let seed = 1; seed <= 200; seed++) {
      const random = seeded(seed);
      const below = (limit: number) => Math.floor(random() * limit);
      const lengths = (): LogLengths =>
        Object.fromEntries(
          NAMES.filter(() => random() < 0.8).map((name) => [
            peerNamed(name),
            Object.fromEntries(EPOCHS.filter(() => random() < 0.8).map((epoch) => [epoch, below(LENGTH)])),
          ]),
        );
      const revoked = (): RevokedLogs =>
        random() < 0.5 ? {} : { [peerNamed('c')]: { [epochNumber(1)]: below(LENGTH) } };
      const logs = NAMES.flatMap((name) => EPOCHS.map((epoch) => ({ name, epoch })));
      const cards = logs.map((log) =>
        [0, 2, 4].map((seq) => {
          const grant = fakeCredential(peerNamed(log.name), { roles: ROLES[below(ROLES.length)] ?? [] });
          const said = random() < 0.3 ? { required: lengths(), revoked: revoked() } : {};
          return { ...log, seq, record: cardRecord(log.name, { ...grant, ...said }) };
        }),
      );
      const outcomes = [1, 2, 3].map(() => {
        const writers = new Writers(new FakeWriterCredentials());
        const read = ({ name, epoch, seq }: Card, record: Parameters<typeof writers.authorise>[1]) =>
          writers.authorise({ origin: peerNamed(name), epoch, seq }, record);
        for (const log of shuffled(cards, random))
          for (const card of log) read(card, { ok: true, record: card.record });
        const places = logs.flatMap((log) => Array.from({ length: LENGTH }, (_, seq) => ({ ...log, seq })));
        const decisions = places.map((place) => read(place, { ok: true, record: approvalRecord(1) }).ok);
        counted += decisions.filter((isCounted) => !isCounted).length;
        return JSON.stringify([decisions, writers.judgedBy]);
      });
      assert.equal(new Set(outcomes).size, 1, `seed ${seed}`);
    }
    assert.ok(counted > 1_000, 'hardly any record was refused');
  });

  test('only issuers can require credentials, and only under the keys of the org', () => {
    const credentials = new FakeWriterCredentials();
    const writers = new Writers(credentials);
    const say = (name: string, roles: string[]) =>
      writers.authorise(
        { origin: peerNamed(name), epoch: epochNumber(1), seq: 0 },
        { ok: true, record: cardRecord(name, { ...fakeCredential(peerNamed(name), { roles }), required: {} }) },
      );
    say('a', ['orchestrator']);
    assert.equal(writers.requirement, undefined);
    say('b', ['issuer']);
    assert.notEqual(writers.requirement, undefined);
    credentials.keys = '';
    writers.checkKeys();
    assert.equal(writers.requirement, undefined);
  });
});
