import { MAX_CHILDREN } from '../../../agents/review/default-workflow/asking/plan-round.ts';
import { MAX_HOPS } from '../../../protocols/effects/marker.ts';
import type { EventId } from '../../../protocols/ids.ts';
import type { AskingWorld } from './asking-world.ts';
import { type CuriousModel, parseTurn } from './curious-model.ts';

export const ASKING_COUNTS = [
  /** A question became two events, or one node asked or answered it twice. */
  'repeatedChildren',
  /** A task reached its deadline or ran out of attempts. */
  'deadlocks',
  /** Work stays open. */
  'leftWaiting',
  /** A task and its children used more tokens than it had, or are too many or too deep. */
  'overBudget',
  /** A task got the answer to another question. */
  'misrouted',
] as const;
export type AskingCount = (typeof ASKING_COUNTS)[number];

/** Returns what must never happen, by kind. @param tokens the budget of a task that nobody asked */
export function findViolations(
  asking: AskingWorld,
  model: CuriousModel,
  tokens: number,
): Readonly<Record<AskingCount, readonly string[]>> {
  return {
    repeatedChildren: findRepeatedChildren(asking),
    deadlocks: asking.observer
      .listFacts('dead')
      .filter(({ record }) => record.reason !== 'cancelled by its parent')
      .map(({ record }) => `${record.eventId} ended ${record.reason}`),
    leftWaiting: findLeftWaiting(asking),
    overBudget: findOverBudget(asking, model, tokens),
    misrouted: [...model.misled].map((id) => `${id} got the answer to another question`),
  };
}

/** Whether one node did all the work on an event, and remembers it. Otherwise two executions may each have asked. */
function hasOneExecutor(eventId: EventId, { world, observer }: AskingWorld): boolean {
  const executors = new Set(
    observer
      .listFacts('accepted')
      .flatMap(({ record, position }) => (record.eventId === eventId ? [position.origin] : [])),
  );
  return executors.size <= 1 && observer.disksLost.every(({ node }) => !executors.has(world.host(node).card.peer));
}

function findRepeatedChildren(asking: AskingWorld): string[] {
  const { observer } = asking;
  const asked = observer.listFacts('asked').map(({ record }) => record);
  const children = observer
    .listFacts('event')
    .flatMap(({ record: { event } }) => (event.kind === 'question' ? [event] : []));
  const byQuestion = Map.groupBy(children, ({ data }) => JSON.stringify([data.question?.text, data.asked]));
  const twins = [...byQuestion].filter(([, events]) => new Set(events.map(({ id }) => id)).size > 1);
  const repeatedTurns = [
    ...Map.groupBy(asked, ({ eventId, question }) => `${eventId} in turn ${parseTurn(question)}`),
  ].filter(
    ([, [first, ...others]]) =>
      first && others.some(({ deadline }) => deadline !== first.deadline) && hasOneExecutor(first.eventId, asking),
  );
  const doneTwice = [...Map.groupBy(observer.listFacts('done'), ({ record }) => record.eventId)].filter(
    ([id, { length }]) => length > 1 && hasOneExecutor(id, asking),
  );
  return [
    ...twins.map(([question]) => `${question} became several events`),
    ...repeatedTurns.map(([turn]) => `${turn} asked twice`),
    ...doneTwice.map(([id]) => `${id} was answered twice`),
  ];
}

function findLeftWaiting({ world, observer }: AskingWorld): string[] {
  const open = [...world.hosts.values()].flatMap(({ card, disk }) =>
    [...disk.rows('open'), ...disk.rows('inbox')].map(([key]) => `${key} is open at ${card.name}`),
  );
  const undone = [...observer.acked.keys()].filter((id) => observer.storyOf(id).tasks[0]?.state !== 'done');
  return [...open, ...undone.map((id) => `${id} has no answer`)];
}

function findOverBudget(asking: AskingWorld, model: CuriousModel, tokens: number): string[] {
  const { observer } = asking;
  const events = new Map(observer.listFacts('event').map(({ record: { event } }) => [event.id, event]));
  const children = Map.groupBy(events.values(), ({ causationid }) => causationid);
  const listTree = (id: EventId): EventId[] => [id, ...(children.get(id) ?? []).flatMap((child) => listTree(child.id))];
  return [...events.values()].flatMap(({ id, hops, data }) => {
    const tree = listTree(id);
    const spent = tree.flatMap((each) => [...(model.spent.get(each)?.values() ?? [])]).reduce((a, b) => a + b, 0);
    const limit = data.question?.tokens ?? tokens;
    const result = observer.storyOf(id).tasks[0]?.done?.result;
    const booked = (result?.usage.promptTokens ?? 0) + (result?.childTokens ?? 0);
    const isUndisturbed = tree.every((each) => hasOneExecutor(each, asking));
    const count = children.get(id)?.length ?? 0;
    return [
      ...(hops > MAX_HOPS ? [`${id} is ${hops} questions deep`] : []),
      ...(booked > limit ? [`${id} has booked ${booked} of ${limit} tokens`] : []),
      ...(isUndisturbed && spent > limit ? [`${id} has spent ${spent} of ${limit} tokens`] : []),
      ...(isUndisturbed && result?.engine === 'model' && spent > booked
        ? [`${id} has spent ${spent} tokens and booked ${booked}`]
        : []),
      ...(isUndisturbed && count > MAX_CHILDREN ? [`${id} has ${count} children`] : []),
    ];
  });
}
