import assert from 'node:assert/strict';
import { test } from 'node:test';
import { abortable } from '../../../../../lib/timeout.ts';
import type { EventId } from '../../../../../protocols/ids.ts';
import type { Analysis } from '../../../../../roles/general/workflow/analysis.ts';
import { requireApproval } from '../../../../../roles/general/workflow/ask-approval.ts';
import { toAgentHandler } from '../../../../../roles/general/workflow/runner.ts';
import type { TaskContext, Workflow } from '../../../../../roles/general/workflow/workflow.ts';
import { tableKey } from '../../../../../roles/ports/store/tables.ts';
import { approvalRecord, sessionOrderRecord } from '../../../../fakes/agent-records.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import {
  type BootOptions,
  bootGeneral,
  type GeneralNode,
  OWNER,
  offerOf,
  recordsOn,
  storyOn,
  until,
} from '../../../../fakes/general-node.ts';
import { distributionRecord, SLOT } from '../../../../fakes/records.ts';

const EVENT = pullRequestEvent();
const OFFER = offerOf({ event: EVENT, eventId: EVENT.id, subject: EVENT.subject });
const ANALYSIS: Analysis = {
  answer: { summary: 'Read.', findings: [], recommendations: [], confidence: 1 },
  engine: 'offline-rules',
  usage: { promptTokens: 0, completionTokens: 0, costUsd: 0 },
};

/** Three turns, each of which waits until it is let through; what people said is heard at each. */
class SteppedWorkflow {
  readonly heard: string[][] = [];
  readonly #doors: PromiseWithResolvers<void>[] = [];
  #open = 0;

  get turns(): number {
    return this.heard.length;
  }

  /** Lets the next turn end. */
  step(): void {
    this.#door(this.#open++).resolve();
  }

  readonly handler = toAgentHandler<number>(this.#definition());

  #definition(): Workflow<number> {
    return {
      begin: () => ({ step: 'turn', state: 0 }),
      decode: (state) => (typeof state === 'number' ? state : undefined),
      steps: {
        turn: async (turn, context) => {
          const place = this.heard.push(wordsOf(context)) - 1;
          await this.#door(place).promise;
          return turn === 2 ? { end: ANALYSIS } : { to: 'turn', state: turn + 1 };
        },
      },
    };
  }

  #door(place: number): PromiseWithResolvers<void> {
    const door = this.#doors[place] ?? Promise.withResolvers<void>();
    this.#doors[place] = door;
    return door;
  }
}

function wordsOf({ orders }: TaskContext): string[] {
  return (orders?.().said ?? []).map(({ text }) => text);
}

async function told(node: GeneralNode, order: 'pause' | 'resume' | 'cancel' | 'steer', text?: string): Promise<void> {
  const at = node.runtime.wall() + ++moment;
  const about = { eventId: EVENT.id, slot: SLOT, at, order, ...(text !== undefined && { text }) };
  await node.replica.append(sessionOrderRecord(0, about));
}
let moment = 0;

async function started(options: BootOptions = {}) {
  const workflow = new SteppedWorkflow();
  const node = await bootGeneral({ ...options, handler: workflow.handler });
  await node.general.start();
  return { workflow, node };
}

test('general / orders / a paused session stops between steps, and continues there as the same execution', async () => {
  const { workflow, node } = await started();
  assert.equal((await node.general.offer(OWNER, OFFER)).type, 'accept');
  await until('it is at work', () => workflow.turns === 1);
  await told(node, 'pause');
  workflow.step();
  await until('it has left its place', () => node.general.load()[0]?.running === 0);
  assert.equal(workflow.turns, 1, 'the second step is not begun');
  const next = offerOf({ subject: EVENT.subject, number: 1, event: { ...EVENT, id: 'github:next' as EventId } });
  assert.equal((await node.general.offer(OWNER, { ...next, eventId: 'github:next' as EventId })).type, 'accept');
  await until('the next of its subject is at work', () => workflow.turns === 2);
  workflow.step();
  workflow.step();
  workflow.step();
  await until('that is done', async () => (await storyOn(node.disk)).includes('done1'));
  await told(node, 'resume');
  await until('it goes on', () => workflow.turns === 5);
  workflow.step();
  workflow.step();
  const own = async () => (await recordsOn(node.disk)).filter((each) => 'eventId' in each && each.eventId === EVENT.id);
  await until('it is done', async () => (await own()).some(({ type }) => type === 'done'));
  assert.deepEqual(
    (await own()).filter(({ type }) => type === 'started' || type === 'failed'),
    [],
    'it was one execution',
  );
});

test('general / orders / a paused session waits across a restart without another execution', async () => {
  const { workflow, node } = await started();
  await node.general.offer(OWNER, OFFER);
  await until('it is at work', () => workflow.turns === 1);
  await told(node, 'pause');
  workflow.step();
  await until('it is parked', () => node.general.load()[0]?.running === 0);
  const again = await started({ disk: node.kill() });
  await until('it is looked at', () => again.node.general.load()[0]?.queued === 0);
  assert.equal(again.workflow.turns, 0);
  await again.node.runtime.advance(60_000);
  assert.ok(
    again.node.notes.some(({ note }) => note.type === 'running'),
    'its lease is renewed',
  );
  await told(again.node, 'resume');
  await until('it goes on', () => again.workflow.turns === 1);
  again.workflow.step();
  again.workflow.step();
  await until('it is done', async () => (await storyOn(again.node.disk)).includes('done1'));
});

for (const when of ['at work', 'paused', 'before it began'] as const) {
  test(`general / orders / a task that is cancelled ${when} ends for good, with its session`, async () => {
    const { workflow, node } = await started();
    if (when === 'before it began') await told(node, 'cancel');
    await node.general.offer(OWNER, OFFER);
    if (when !== 'before it began') await until('it is at work', () => workflow.turns === 1);
    if (when === 'paused') await told(node, 'pause');
    if (when === 'at work') await told(node, 'cancel');
    workflow.step();
    if (when === 'paused') {
      await until('it is parked', () => node.general.load()[0]?.running === 0);
      await told(node, 'cancel');
    }
    await until('it is over', async () => (await storyOn(node.disk)).includes('failed'));
    const failed = (await recordsOn(node.disk)).find((each) => each.type === 'failed');
    assert.deepEqual([failed?.code, failed?.message], ['session-cancelled', 'ada has cancelled this session']);
    assert.deepEqual([node.disk.rows('inbox'), node.disk.rows('sessions')], [[], []]);
    assert.ok(workflow.turns < 2);
  });
}

for (const ending of ['fails', 'returns a result'] as const) {
  test(`general / orders / cancelling aborts a step that then ${ending}, and only that task`, async () => {
    const signals: AbortSignal[] = [];
    const work: Workflow<null>['steps'][string] = async (_state, { signal }) => {
      signals.push(signal);
      const aborted = abortable(new Promise(() => {}), signal);
      await aborted.catch(() => (ending === 'fails' ? Promise.reject(new Error('killed')) : undefined));
      return { end: ANALYSIS };
    };
    const workflow = { begin: () => ({ step: 'work', state: null }), decode: () => null, steps: { work } };
    const node = await bootGeneral({ handler: toAgentHandler(workflow) });
    await node.general.start();
    await node.general.offer(OWNER, OFFER);
    const eventId = 'github:next' as EventId;
    const next = offerOf({ eventId, subject: EVENT.subject, number: 1, event: { ...EVENT, id: eventId } });
    await node.general.offer(OWNER, next);
    await until('it is at work', () => signals.length === 1);
    await told(node, 'pause');
    assert.equal(signals[0]?.aborted, false, 'a pause lets the step finish');
    await told(node, 'cancel');
    await until('the next task is at work', () => signals.length === 2);
    await told(node, 'cancel');
    assert.equal(signals[1]?.aborted, false);
    const ends = (await recordsOn(node.disk)).filter((each) => each.type === 'failed' || each.type === 'done');
    assert.deepEqual(
      ends.map((each) => each.type === 'failed' && each.code),
      ['session-cancelled'],
    );
  });
}

test('general / orders / a message to a session arrives at its next turn', async () => {
  const { workflow, node } = await started();
  await node.general.offer(OWNER, OFFER);
  await until('it is at work', () => workflow.turns === 1);
  await told(node, 'steer', 'mind the cache');
  workflow.step();
  await until('the second turn', () => workflow.turns === 2);
  await told(node, 'steer', 'and the docs');
  workflow.step();
  await until('the third turn', () => workflow.turns === 3);
  assert.deepEqual(workflow.heard, [[], ['mind the cache'], ['mind the cache', 'and the docs']]);
  workflow.step();
  await until('it is done', async () => (await storyOn(node.disk)).includes('done1'));
});

for (const verdict of ['approved', 'denied'] as const) {
  test(`general / orders / a task that waits for an approval holds no place, and continues once it is ${verdict}, even in another process`, async () => {
    const hash = 'c'.repeat(64);
    const wish = { name: 'merge', what: 'merge it', textHash: hash };
    const asking = () => {
      let asked = 0;
      let node: GeneralNode | undefined;
      const workflow: Workflow<null> = {
        begin: () => ({ step: 'ask', state: null }),
        decode: () => null,
        steps: {
          ask: async (_state, context) => {
            asked += 1;
            const { replica: journal, disk: tables, runtime } = node as GeneralNode;
            const word = await requireApproval(wish, context, { journal, tables, runtime });
            if ('wait' in word) return word;
            return { end: { ...ANALYSIS, answer: { ...ANALYSIS.answer, summary: word.verdict } } };
          },
        },
      };
      const boot = async (options: BootOptions = {}) => {
        node = await bootGeneral({ ...options, handler: toAgentHandler(workflow) });
        await node.general.start();
        return node;
      };
      return { boot, asked: () => asked };
    };
    const before = asking();
    const first = await before.boot();
    await first.general.offer(OWNER, OFFER);
    const waits = (node: GeneralNode, of: typeof before, times: number) =>
      until('it waits', () => of.asked() === times && node.general.load()[0]?.running === 0);
    await waits(first, before, 1);
    await first.replica.append(approvalRecord(0, { subject: 'acme/app#1', textHash: hash }));
    await first.replica.append(approvalRecord(0, { subject: EVENT.subject, textHash: 'd'.repeat(64) }));
    await waits(first, before, 2);
    const after = asking();
    const second = await after.boot({ disk: first.kill() });
    await waits(second, after, 1);
    await second.replica.append(approvalRecord(0, { subject: EVENT.subject, textHash: hash, verdict }));
    await until('it is done', async () => (await storyOn(second.disk)).includes('done1'));
    const records = await recordsOn(second.disk);
    const done = records.find((record) => record.type === 'done');
    assert.equal(done?.result.answer.summary, verdict);
    assert.equal(records.filter(({ type }) => type === 'approval-asked').length, 1, 'it was asked once');
    assert.doesNotMatch(await storyOn(second.disk), /failed|started/);
  });
}

for (const order of ['once it waits', 'while it ends'] as const) {
  test(`general / orders / a task that waits for the owner’s decision continues once that arrives, ${order}`, async () => {
    const textHash = 'c'.repeat(64);
    const decision = distributionRecord(1, [], { subject: EVENT.subject, development: { textHash } });
    let node: GeneralNode | undefined;
    let asked = 0;
    const workflow: Workflow<null> = {
      begin: () => ({ step: 'begin', state: null }),
      decode: () => null,
      steps: {
        begin: async () => {
          asked += 1;
          const { disk, replica } = node as GeneralNode;
          if (disk.get('developments', tableKey(EVENT.subject, textHash)) !== undefined) return { end: ANALYSIS };
          if (order === 'while it ends') await replica.append(decision);
          return { wait: 'approval' };
        },
      },
    };
    node = await bootGeneral({ handler: toAgentHandler(workflow) });
    const { general, disk, replica } = node;
    await general.start();
    await general.offer(OWNER, OFFER);
    await until('it was asked', () => asked > 0);
    if (order === 'once it waits') {
      await until('it holds no place', () => general.load()[0]?.running === 0);
      await replica.append(decision);
    }
    await until('it is done', async () => (await storyOn(disk)).includes('done1'));
    assert.equal(asked, 2);
  });
}

test('general / orders / a task that is cancelled during the step that begins to wait is not left parked', async () => {
  let node: GeneralNode | undefined;
  const workflow: Workflow<null> = {
    begin: () => ({ step: 'ask', state: null }),
    decode: () => null,
    steps: {
      ask: async () => {
        await told(node as GeneralNode, 'cancel');
        return { wait: 'approval' };
      },
    },
  };
  node = await bootGeneral({ handler: toAgentHandler(workflow) });
  const { general, disk } = node;
  await general.start();
  await general.offer(OWNER, OFFER);
  await until('it has ended', async () => (await storyOn(disk)).includes('failed'));
  const failed = (await recordsOn(disk)).find((record) => record.type === 'failed');
  assert.equal(failed?.code, 'session-cancelled');
});
