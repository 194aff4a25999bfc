import { hasTrait } from '#protocols/generals.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { SESSION_ORDERS } from '#protocols/records/agent-records.ts';
import type { OrderRefusal, SessionAction } from '#protocols/work/session-action.ts';
import type { OrderedTask } from '../../policy/session-order.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { type EventHistory, findActiveNode, isEnded, type Task } from '../tables/event-history.ts';
import { getRow } from '../tables/rows.ts';
import { findLender } from './borrowed-tasks.ts';
import { selectTasksForOrder } from './session-orders.ts';

type Order = SessionAction['order'];
type Rows = Pick<Tables, 'get'>;

/** Steps of the workflows after which no model is asked again. */
const CLOSING_STEPS: ReadonlySet<string> = new Set(['publish', 'say', 'record', 'reply', 'report']);
/** Steps that request a coding agent. */
const DELEGATING_STEPS: ReadonlySet<string> = new Set(['request', 'delegate']);

const START_AGAIN = 'Cancel the task, or wait for its result and then ask again with your instructions.';

/** Returns each order with the reason why it would have no effect, if there is one. An ended task has none. */
export function listSessionActions(history: EventHistory, task: Task, tables: Rows): SessionAction[] {
  if (isEnded(task)) return [];
  return SESSION_ORDERS.map((order) => {
    const refusal = findRefusal(order, history, task, tables);
    return { order, ...(refusal && { refusal }) };
  });
}

/** Returns the open tasks of an event, each with the reason why a person's order would have no effect on it. */
export function judgeOrder(
  history: EventHistory,
  order: Order,
  tables: Rows,
): (OrderedTask & Pick<SessionAction, 'refusal'>)[] {
  return selectTasksForOrder(history, order).map((ordered) => {
    const task = history.tasks.find(({ slot }) => slot === ordered.slot);
    return { ...ordered, refusal: task && findRefusal(order, history, task, tables) };
  });
}

function findRefusal(order: Order, history: EventHistory, task: Task, tables: Rows): OrderRefusal | undefined {
  switch (order) {
    case 'cancel':
      return undefined;
    case 'pause':
      return task.isPaused && { problem: 'the task is already paused', fix: 'Resume it to continue, or cancel it.' };
    case 'resume':
      if (task.isPaused) return undefined;
      return {
        problem: 'the task is not paused',
        fix: `Run \`mindmesh explain ${history.eventId}\` to see what it is doing or waiting for.`,
      };
    case 'steer':
      return findMessageRefusal(history, task, tables);
  }
}

/** Only the turns of a general's own model read messages. */
function findMessageRefusal({ eventId, event }: EventHistory, task: Task, tables: Rows): OrderRefusal | undefined {
  const key = tableKey(eventId, task.slot);
  const lender = findLender(task);
  if (lender !== undefined)
    return { problem: `the partner ${lender} does this task, and gets no messages`, fix: START_AGAIN };
  if (event?.data.run !== undefined || getRow(tables, 'runs', key) !== undefined) {
    return {
      problem: 'a coding agent does this task, and reads no messages while it runs',
      fix: 'Wait for its pull request and comment `/mindmesh fix TEXT` there, or cancel the run and start another.',
    };
  }
  const step = getRow(tables, 'sessions', key)?.step;
  if (step !== undefined && CLOSING_STEPS.has(step))
    return { problem: 'the model has already given its final answer', fix: START_AGAIN };
  const cards = listPossibleCards(task, tables);
  const areAll = (is: (card: NodeCard) => boolean) => cards.length > 0 && cards.every(is);
  if (areAll(({ generals }) => generals.some(({ name, endpoint }) => name === task.general && endpoint !== undefined)))
    return { problem: 'a service does this task, and gets no messages', fix: START_AGAIN };
  const mayDelegate =
    hasTrait(task.general, 'develops') || (hasTrait(task.general, 'updates-docs') && event?.kind === 'pr_merged');
  if (mayDelegate && (step === undefined || DELEGATING_STEPS.has(step)) && cards.some((card) => card.requestsRuns)) {
    return {
      problem: 'the task may still go to a coding agent, which reads no messages',
      fix: 'Try again when the general has started the work itself, or comment `/mindmesh fix TEXT` on its pull request.',
    };
  }
  if (!areAll(({ models }) => models?.length === 0)) return undefined;
  return {
    problem: 'fixed rules do this task, because its node has no model',
    fix: 'Configure a model for that node. See docs/models.md.',
  };
}

/** Returns the card of the node that has the task, or else those of the nodes that may get it. */
function listPossibleCards(task: Task, tables: Rows): NodeCard[] {
  const active = findActiveNode(task);
  const peers = active === undefined ? task.plan.candidates.map(({ peer }) => peer) : [active];
  return peers.flatMap((peer) => getRow(tables, 'cards', peer)?.card ?? []);
}
