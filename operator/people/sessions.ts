import type { Page, PageQuery } from '#protocols/api/page.ts';
import type {
  SessionLine,
  SessionOrderRequest,
  SessionOrderResult,
  SessionQuery,
  SessionsQuery,
  SessionView,
} from '#protocols/api/people.ts';
import { MeshError } from '#protocols/errors.ts';
import { type EventId, EventIdSchema, type TaskId } from '#protocols/ids.ts';
import { timestamp } from '#protocols/time.ts';
import { deriveRunId } from '#protocols/work/run.ts';
import { buildOrderRecords } from '#roles/policy/session-order.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { judgeOrder, listSessionActions } from '#roles/replica/queries/session-actions.ts';
import { getSessionOrders } from '#roles/replica/queries/session-orders.ts';
import type { EventHistory, Task } from '#roles/replica/tables/event-history.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { paginate } from '../paging.ts';
import { buildTaskLines } from '../work/task-lines.ts';
import { iterateOpenEventLines } from '../work/task-list.ts';

export interface SessionsParts extends EventHistoryParts {
  readonly runtime: Pick<Runtime, 'wall'>;
  readonly findOfflineHolder?: Parameters<typeof buildTaskLines>[2];
  /** Finds an event by its id or a suffix of it. */
  readonly findEvent: (id: string) => Promise<EventId | undefined>;
}

/** Recorded if the request names no operator. */
const DEFAULT_OPERATOR = 'operator';

/**
 * Work in progress on every node of the org, and people's orders to it. Orders are records, which the node that works
 * on the task obeys.
 */
export class SessionService {
  readonly #parts: SessionsParts;

  constructor(parts: SessionsParts) {
    this.#parts = parts;
  }

  /** Returns sessions of the oldest event first. */
  list({ general, ...query }: SessionsQuery & PageQuery): Promise<Page<SessionLine>> {
    const toLines = (history: EventHistory) =>
      this.#toLines(history).filter((line) => general === undefined || line.general === general);
    return paginate('sessions', query, (after) => iterateOpenEventLines(toLines, after, this.#parts));
  }

  /** @throws MeshError `not-found`, `usage` if several sessions match */
  async show({ id, slot }: SessionQuery): Promise<SessionView> {
    const history = await this.#find(id);
    const lines = this.#toLines(history).filter((line) => slot === undefined || line.slot === slot);
    const [line, ...more] = lines;
    if (line === undefined) throw notFoundError(id, slot);
    if (more.length > 0) {
      throw new MeshError('usage', {
        problem: `the event has several sessions; specify one of them after the event: ${lines.map((each) => each.slot).join(', ')}`,
      });
    }
    const { tables } = this.#parts;
    const conversation = getConversation(line.subject, tables);
    const task = history.tasks.find((each) => each.slot === line.slot);
    return {
      ...line,
      actions: task && listSessionActions(history, task, tables),
      ...(this.#hasOpenRun(line) && { run: deriveRunId(line.eventId, line.slot) }),
      words: getSessionOrders(line, tables).said.map(({ at, by, text }) => ({ at, by, text })),
      ...(conversation && {
        conversation: {
          status: conversation.status,
          updatedAt: conversation.updated_at,
          textHash: conversation.textHash,
        },
      }),
    };
  }

  /** Resolves once the order is on disk. @throws MeshError `not-found`, `command-refused` if it has no effect */
  async order({ id, slot, order, text, by = DEFAULT_OPERATOR }: SessionOrderRequest): Promise<SessionOrderResult> {
    const { journal, runtime, tables } = this.#parts;
    const history = await this.#find(id);
    const judged = judgeOrder(history, order, tables).filter((task) => slot === undefined || task.slot === slot);
    const tasks = judged.filter(({ refusal }) => refusal === undefined);
    const refused = judged.flatMap(({ slot, refusal }) => (refusal ? { slot, ...refusal } : []));
    if (tasks.length === 0) throw refused[0] ? new MeshError('command-refused', refused[0]) : notFoundError(id, slot);
    const withRuns = tasks.filter((task) => this.#hasOpenRun(task)).map((task) => task.slot);
    const command = { order, by, at: timestamp(runtime), text };
    const { eventId } = history;
    const records = tasks.flatMap((task) => buildOrderRecords(task, command));
    await Promise.all(records.map((record) => journal.append(record)));
    const slots = tasks.map((task) => task.slot);
    return { order, eventId, slots, ...(withRuns.length > 0 && { withRuns }), ...(refused.length > 0 && { refused }) };
  }

  #hasOpenRun({ eventId, slot }: TaskId): boolean {
    return getRow(this.#parts.tables, 'openRuns', tableKey(eventId, slot)) !== undefined;
  }

  #toLines(history: EventHistory): SessionLine[] {
    const lines = buildTaskLines(history, undefined, this.#parts.findOfflineHolder);
    return history.tasks.flatMap((task) => {
      const line = lines.find((each) => each.slot === task.slot);
      return line === undefined || !isInProgress(task) ? [] : [this.#toLine(task, line)];
    });
  }

  #toLine({ slot }: Task, line: ReturnType<typeof buildTaskLines>[number]): SessionLine {
    const { eventId, general, kind, subject, attempts, since, node } = line;
    const { tables } = this.#parts;
    const row = getRow(tables, 'sessions', tableKey(eventId, slot));
    const { state, by, said } = getSessionOrders({ eventId, slot }, tables);
    return {
      eventId,
      slot,
      general,
      kind,
      subject,
      attempts,
      since: (state !== 'go' && getRow(tables, 'session_orders', tableKey(eventId, slot))?.newest?.at) || since,
      said: said.length,
      state: state === 'go' ? (line.hold ?? line.state) : state,
      ...(state !== 'go' && { by }),
      ...(row && { step: row.step, turn: row.turn, sessionId: row.sessionId }),
      node,
    };
  }

  async #find(id: string): Promise<EventHistory> {
    const known = (await this.#parts.findEvent(id)) ?? (await this.#findBySessionId(id));
    if (known === undefined) throw notFoundError(id);
    return loadEventHistory(known, this.#parts);
  }

  async #findBySessionId(id: string): Promise<EventId | undefined> {
    const rows = await rangeRows(this.#parts.tables, 'sessions');
    const row = rows.find(([, { sessionId }]) => sessionId === id)?.[1];
    return row && EventIdSchema.parse(row.eventId);
  }
}

/** True if a general has accepted the task and not finished it. */
function isInProgress({ state }: Task): boolean {
  return state === 'accepted' || state === 'running' || state === 'failed';
}

function notFoundError(id: string, slot?: string): MeshError {
  return new MeshError(
    'not-found',
    { what: 'session of', id: slot === undefined ? id : `${id} ${slot}` },
    { fix: 'The task may have ended. Run `mindmesh sessions ls` to list the sessions.' },
  );
}
