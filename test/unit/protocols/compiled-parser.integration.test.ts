import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as z from 'zod';
import { createParser } from '../../../protocols/compiled-parser.ts';
import { BorderReplySchema, BorderRequestSchema } from '../../../protocols/orgs/border.ts';
import { PresenceSchema } from '../../../protocols/presence.ts';
import { type MeshRecord, parseRecord, RecordSchema, type RecordType } from '../../../protocols/records/record.ts';
import { ROWS } from '../../../protocols/tables/tables.ts';
import { HeadsSchema, LogFrameSchema } from '../../../protocols/wire/log-sync.ts';
import { OfferSchema } from '../../../protocols/work/dispatch.ts';
import { describeZodError } from '../../../protocols/zod-error.ts';
import * as agent from '../../fakes/agent-records.ts';
import { cardOf, epochNumber, peerNamed, presenceOf } from '../../fakes/cards.ts';
import * as records from '../../fakes/records.ts';
import { FRAMES } from '../../fuzz/valid.ts';
import { offerOf } from '../../mesh/offers.ts';

const RECORDS: { readonly [T in RecordType]: Extract<MeshRecord, { type: T }> } = {
  card: records.cardRecord('agg-us'),
  event: records.eventRecord(1),
  distribution: records.distributionRecord(1, [peerNamed('gen-us')]),
  accepted: records.acceptedRecord(1, { attempt: 1 }),
  started: records.startedRecord(1),
  done: records.doneRecord(1),
  failed: records.failedRecord(1),
  'handed-back': records.handedBackRecord(1),
  superseded: records.supersededRecord(1),
  dead: records.deadRecord(1, { round: 2 }),
  retried: records.retriedRecord(1),
  dropped: records.droppedRecord(1),
  intended: records.intendedRecord(1),
  effect: records.effectRecord(1),
  session: records.sessionRecord(1),
  'run-requested': records.runRequestedRecord(1),
  'run-admitted': records.runAdmittedRecord(1),
  'run-begun': records.runBegunRecord(1),
  'run-ended': records.runEndedRecord(1),
  settled: records.settledRecord(1),
  'general-status': records.statusRecord('security-general'),
  'node-forgotten': records.forgottenRecord({ origin: peerNamed('a'), epoch: epochNumber(1), seq: 0 }),
  usage: agent.usageRecord(1),
  action: agent.actionRecord(1),
  conversation: agent.conversationRecord(1),
  'code-generation': agent.codeGenerationRecord(1),
  'approval-asked': agent.approvalAskedRecord(1),
  asked: agent.askedRecord(1),
  approval: agent.approvalRecord(1),
  kept: records.keptRecord(records.eventRecord(1)),
  lesson: agent.lessonRecord(),
  override: agent.overrideRecord(),
  outcomes: agent.outcomesRecord(),
  'usage-totals': agent.usageTotalsRecord(1),
  'session-order': agent.sessionOrderRecord(1),
};

const WRONG: readonly unknown[] = [null, -1, 0.5, 'no such thing', '', true, [], {}, undefined];

/** Items of a list or map that is too long to be read. */
const MANY = 10_000;
/** Values that may be read of it: the first ones, once to refuse it and once to say why. */
const FEW = 100;
/** Characters in a problem. */
const LONG = 5_000;

/** Returns the value with each of its lists and maps, one at a time, replaced by a long one in which nothing is right. */
function* overfull(value: unknown, count: () => void): Generator<unknown> {
  if (typeof value !== 'object' || value === null) return;
  const get = (long: object, key: PropertyKey) => {
    count();
    return Reflect.get(long, key);
  };
  const wrong = Array.from({ length: MANY }, () => ({ wrong: {} }));
  yield new Proxy(Array.isArray(value) ? wrong : { ...wrong }, { get });
  for (const [key, each] of Object.entries(value)) {
    for (const other of overfull(each, count)) {
      yield Array.isArray(value) ? value.with(Number(key), other) : { ...value, [key]: other };
    }
  }
}

/** The value with one thing in it changed, left out, or added, at every place there is. */
function* variantsOf(value: unknown): Generator<unknown> {
  yield* WRONG;
  if (Array.isArray(value)) {
    yield [...value, 'one more'];
    for (const [i, each] of value.entries()) for (const other of variantsOf(each)) yield value.with(i, other);
  } else if (typeof value === 'object' && value !== null) {
    yield { ...value, unknown: 1 };
    for (const [key, each] of Object.entries(value)) {
      yield Object.fromEntries(Object.entries(value).filter(([other]) => other !== key));
      for (const other of variantsOf(each)) yield { ...value, [key]: other };
    }
  }
}

for (const [type, record] of Object.entries(RECORDS)) {
  test(`compiled / ${type} / takes, refuses and makes what the schema does`, () => {
    assert.ok(parseRecord(record).success);
    for (const value of variantsOf(record)) {
      const [ours, theirs] = [parseRecord(value), RecordSchema.safeParse(value)];
      assert.equal(ours.success, theirs.success, JSON.stringify(value));
      if (ours.success) assert.equal(JSON.stringify(ours.data), JSON.stringify(theirs.data));
      else assert.equal(ours.problem, describeZodError(theirs.error as z.ZodError));
    }
  });
}

const peer = peerNamed('a');
const epoch = epochNumber(1);
const have = { type: 'have', logs: [[peer, epoch, 1, '00']], parts: ['00'], only: [1], except: [peer] };
const more = { type: 'more', stored: [[peer, epoch, 1]], enough: [peer] };
/** Values that others send, with the schemas that they must fit. */
const FOREIGN: readonly (readonly [name: string, schema: z.ZodType, values: readonly unknown[]])[] = [
  ['records', RecordSchema, Object.values(RECORDS)],
  ['presence', PresenceSchema, [presenceOf(cardOf('a', { offers: ['security-general'] }))]],
  ['heads', HeadsSchema, [{ v: 1, logs: [[peer, epoch, 1]] }]],
  ['frames of logs', LogFrameSchema, [have, more, { type: 'list', parts: [1] }]],
  ['offers', OfferSchema, [offerOf(1)]],
  [
    'requests of other orgs',
    BorderRequestSchema,
    FRAMES.flatMap((frame) => ('request' in frame ? [frame.request] : [])),
  ],
  ['replies of other orgs', BorderReplySchema, FRAMES.flatMap((frame) => ('reply' in frame ? [frame.reply] : []))],
];
for (const [name, schema, values] of FOREIGN) {
  test(`compiled / ${name} / a long list or map of wrong values is refused at its first, and explained by a few`, () => {
    const parse = createParser(schema);
    let reads = 0;
    let refused = 0;
    for (const value of values) {
      assert.ok(parse(value).success, JSON.stringify(value));
      for (const long of overfull(value, () => reads++)) {
        reads = 0;
        const parsed = parse(long);
        if (parsed.success) continue;
        refused++;
        const { problem } = parsed;
        assert.ok(reads < FEW && problem.length < LONG, `${reads} values were read: ${problem}`);
      }
    }
    assert.ok(refused > 0);
  });
}

const COMPILED = [...FOREIGN, ...Object.entries<z.ZodType>(ROWS)];
for (const [name, schema] of COMPILED) {
  test(`compiled / ${name} / can be`, () => {
    assert.notEqual(z.compile(schema, { strict: true }), schema);
  });
}
