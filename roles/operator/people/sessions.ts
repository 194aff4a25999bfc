import type { Page, PageQuery } from '../../../protocols/api/page.ts';
import type {
  SessionLine,
  SessionOrdered,
  SessionOrderRequest,
  SessionQuery,
  SessionsQuery,
  SessionView,
} from '../../../protocols/api/people.ts';
import { MeshError } from '../../../protocols/errors.ts';
import { type EventId, EventIdSchema } from '../../../protocols/ids.ts';
import { timestamp } from '../../../protocols/time.ts';
import { orderRecords } from '../../policy/session-order.ts';
import type { Journal } from '../../ports/journal.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { type Tables, tableKey } from '../../ports/tables.ts';
import { conversationOf } from '../../replica/queries/conversation.ts';
import { loadStory } from '../../replica/queries/event-histories.ts';
import { orderedTasks, ordersFor } from '../../replica/queries/session-orders.ts';
import type { Story, Task } from '../../replica/tables/event-history.ts';
import { getRow, rangeRows } from '../../replica/tables/rows.ts';
import { pageOf } from '../paging.ts';
import { taskLines } from '../work/task-lines.ts';
import { linesOfOpenEvents } from '../work/task-list.ts';

export interface SessionsParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall'>;
  /** Finds an event by its id or the end of its id. */
  readonly findEvent: (id: string) => Promise<EventId | undefined>;
}

/** Name of an operator who gives none. */
const OPERATOR = 'operator';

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
    const linesOf = (story: Story) =>
      this.#linesOf(story).filter((line) => general === undefined || line.general === general);
    return pageOf('sessions', query, (after) => linesOfOpenEvents(linesOf, after, this.#parts));
  }

  /** @throws MeshError `not-found`, `usage` if several sessions match */
  async show({ id, slot }: SessionQuery): Promise<SessionView> {
    const story = await this.#find(id);
    const lines = this.#linesOf(story).filter((line) => slot === undefined || line.slot === slot);
    const [line, ...more] = lines;
    if (line === undefined) throw notFound(id, slot);
    if (more.length > 0) {
      throw new MeshError('usage', { problem: `name one of its slots: ${lines.map((each) => each.slot).join(', ')}` });
    }
    const { tables } = this.#parts;
    const talk = conversationOf(line.subject, tables);
    return {
      ...line,
      words: ordersFor(line, tables).said.map(({ at, by, text }) => ({ at, by, text })),
      ...(talk && { conversation: { status: talk.status, updatedAt: talk.updated_at, textHash: talk.textHash } }),
    };
  }

  /** Resolves once the order is on disk. @throws MeshError `not-found` */
  async order({ id, slot, order, text, by = OPERATOR }: SessionOrderRequest): Promise<SessionOrdered> {
    const { journal, runtime } = this.#parts;
    const story = await this.#find(id);
    const tasks = orderedTasks(story, order).filter((task) => slot === undefined || task.slot === slot);
    if (tasks.length === 0) throw notFound(id, slot);
    const word = { order, by, at: timestamp(runtime), ...(text !== undefined && { text }) };
    const { eventId } = story;
    const records = tasks.flatMap((task) => orderRecords(task, word));
    await Promise.all(records.map((record) => journal.append(record)));
    return { order, eventId, slots: tasks.map((task) => task.slot) };
  }

  #linesOf(story: Story): SessionLine[] {
    const lines = taskLines(story);
    return story.tasks.flatMap((task) => {
      const line = lines.find((each) => each.slot === task.slot);
      return line === undefined || !isInHand(task) ? [] : [this.#lineOf(task, line)];
    });
  }

  #lineOf({ slot }: Task, line: ReturnType<typeof taskLines>[number]): SessionLine {
    const { eventId, general, kind, subject, attempts, since, node } = line;
    const { tables } = this.#parts;
    const row = getRow(tables, 'sessions', tableKey(eventId, slot));
    const { state, by, said } = ordersFor({ eventId, slot }, tables);
    return {
      eventId,
      slot,
      general,
      kind,
      subject,
      attempts,
      since,
      said: said.length,
      state: state === 'go' ? line.state : state,
      ...(state !== 'go' && { by }),
      ...(row && { step: row.step, turn: row.turn, sessionId: row.sessionId }),
      ...(node !== undefined && { node }),
    };
  }

  async #find(id: string): Promise<Story> {
    const known = (await this.#parts.findEvent(id)) ?? (await this.#ofSession(id));
    if (known === undefined) throw notFound(id);
    return loadStory(known, this.#parts);
  }

  async #ofSession(id: string): Promise<EventId | undefined> {
    const rows = await rangeRows(this.#parts.tables, 'sessions');
    const row = rows.find(([, { sessionId }]) => sessionId === id)?.[1];
    return row && EventIdSchema.parse(row.eventId);
  }
}

/** True if a general has accepted the task and not finished it. */
function isInHand({ state }: Task): boolean {
  return state === 'accepted' || state === 'running' || state === 'failed';
}

function notFound(id: string, slot?: string): MeshError {
  return new MeshError('not-found', { what: 'session of', id: slot === undefined ? id : `${id} ${slot}` });
}
