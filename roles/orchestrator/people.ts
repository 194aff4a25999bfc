import type { MeshEvent } from '../../protocols/event.ts';
import type { EventId } from '../../protocols/ids.ts';
import { WIRE_VERSION } from '../../protocols/names.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { namesText } from '../policy/approval-code.ts';
import type { ApproverOptions } from '../policy/approvers.ts';
import { type Command, commandsIn } from '../policy/commands.ts';
import { mayDevelop, textHashOf } from '../policy/development.ts';
import { orderRecords } from '../policy/session-order.ts';
import type { Journal } from '../ports/journal.ts';
import { type Tables, tableKey } from '../ports/tables.ts';
import { conversationOf } from '../replica/queries/conversation.ts';
import { loadStory } from '../replica/queries/event-histories.ts';
import { approvedEarly, isAddedByOthers, mayApproveIn, wordIn } from '../replica/queries/permissions.ts';
import { orderedTasks } from '../replica/queries/session-orders.ts';
import { newestHeadOf, openEventsOf } from '../replica/queries/subject-events.ts';
import { developedBy, pullOf, trustIn } from '../replica/tables/developed.ts';
import { isEnded } from '../replica/tables/event-history.ts';
import { getRow, rangeRows } from '../replica/tables/rows.ts';
import type { AwaitedPermissions } from './awaited-permissions.ts';
import type { Standing } from './routing/rule.ts';

/** Who may approve, and where approval is required. */
export interface PeopleOptions extends ApproverOptions {
  /** Whether development in this repository needs an approval. Default: everywhere. */
  readonly isWanted?: (repository: string) => boolean;
  /** Whether a developer's pull request is merged once it is approved. Default: nowhere. */
  readonly isMergeWanted?: (repository: string) => boolean;
}

export interface PeopleParts {
  readonly journal: Journal;
  readonly tables: Tables;
  /** Absent: decisions do not wait for GitHub's answer. */
  readonly awaited?: Pick<AwaitedPermissions, 'until'>;
}

/** The general that announces what an approval of an issue covers. */
const READER = 'product-owner-general';
/** A full git sha, or a full hash of a text: it names exactly one thing anywhere. */
const WHOLE_HASH = /^(?:[0-9a-f]{40}|[0-9a-f]{64})$/;

/**
 * Executes the commands that members write in comments. The owner of the subject does this before it decides about the
 * comment's event, so commands run in the order of the subject, and a repeat after a crash writes the same records.
 */
export class People {
  readonly #options: PeopleOptions & Required<Pick<PeopleOptions, 'isWanted' | 'isMergeWanted'>>;
  readonly #parts: PeopleParts;
  /** The event with which the development of a text began in this process. Its record may not be in the tables yet. */
  readonly #begun = new Map<string, EventId>();

  constructor(options: PeopleOptions, parts: PeopleParts) {
    this.#options = { isWanted: () => true, isMergeWanted: () => false, ...options };
    this.#parts = parts;
  }

  /** Returns the commands in an event; none if its author may not approve. */
  commandsOf(event: MeshEvent): readonly Command[] {
    const word = event.kind === 'review_submitted' ? undefined : wordIn(event);
    if (word === undefined || !mayApproveIn(event, word, this.#parts.tables, this.#options)) return [];
    return commandsIn(word.body);
  }

  /**
   * Monotonic time until which the decision waits for GitHub's answer about the event's author; undefined if it need
   * not wait.
   */
  awaitsUntil(event: MeshEvent): number | undefined {
    return this.#parts.awaited?.until(event);
  }

  /** True if records must be written before the event is decided. */
  needsRecords(event: MeshEvent): boolean {
    return this.commandsOf(event).length > 0 || this.#lapsed(event) !== undefined;
  }

  /** @param at wall-clock time at which the comment was received, so that every execution writes the same records */
  async recordsFor(event: MeshEvent, at: number): Promise<readonly MeshRecord[]> {
    const records: MeshRecord[] = [...this.#lapse(event, at)];
    for (const command of this.commandsOf(event)) {
      // Commands about reviews are left to the planner.
      if (command.name === 'review' || command.name === 'why') continue;
      if (command.name === 'ok' || command.name === 'deny')
        records.push(...(await this.#approvalRecords(event, command, at)));
      else records.push(...(await this.#sessionOrders(event, command, at)));
    }
    return records;
  }

  /** Returns the hash of the text whose development begins with this event; undefined if none does. */
  development(event: MeshEvent): string | undefined {
    const { tables } = this.#parts;
    const answer = mayDevelop({
      event,
      isWanted: this.#options.isWanted(event.repository),
      verdictOn: (hash) => getRow(tables, 'approvals', tableKey(event.subject, hash))?.verdict,
      hasBegun: (hash) => {
        const key = tableKey(event.subject, hash);
        const by = this.#begun.get(key) ?? getRow(tables, 'developments', key)?.eventId;
        // The same event may be decided again if its decision could not be written.
        return by !== undefined && by !== event.id;
      },
    });
    return answer.may ? answer.textHash : undefined;
  }

  /**
   * Returns what this org knows about an event besides its content. Does not say whether a development begins with it.
   */
  standingOf(event: MeshEvent): Standing {
    const { tables } = this.#parts;
    const trust = trustIn(event, tables);
    const pull = pullOf(event);
    const { review } = event.data;
    if (event.kind !== 'review_submitted' || review === undefined || pull === undefined) return { trust };
    if (!mayApproveIn(event, review, tables, this.#options) || developedBy(pull, tables) === undefined)
      return { trust };
    if (review.state !== 'approved') return { trust, development: 'reviewed' };
    return { trust, development: this.#options.isMergeWanted(event.repository) ? 'approved' : undefined };
  }

  /** Remembers a development whose decision is about to be recorded. */
  begins({ id, subject }: Pick<MeshEvent, 'id' | 'subject'>, textHash: string): void {
    this.#begun.set(tableKey(subject, textHash), id);
  }

  /**
   * Returns the hash of a text that was approved before its questions were answered, and to which someone who may not
   * approve has now added.
   */
  #lapsed(event: MeshEvent): string | undefined {
    const { tables } = this.#parts;
    const textHash = isAddedByOthers(event, tables, this.#options) ? approvedEarly(event, tables) : undefined;
    return textHash === undefined || this.#begun.has(tableKey(event.subject, textHash)) ? undefined : textHash;
  }

  #lapse(event: MeshEvent, at: number): MeshRecord[] {
    const textHash = this.#lapsed(event);
    if (textHash === undefined) return [];
    const { subject, id: eventId } = event;
    const reason = 'somebody without a say added to the issue before it was ready';
    const word = { verdict: 'denied', lapsed: true, by: 'mindmesh', via: 'comment', eventId, reason } as const;
    return [{ v: WIRE_VERSION, type: 'approval', at, subject, textHash, ...word }];
  }

  async #approvalRecords(
    event: MeshEvent,
    command: Command & { name: 'ok' | 'deny' },
    at: number,
  ): Promise<MeshRecord[]> {
    const textHash = await this.#textMeant(event, command);
    if (textHash === undefined) return [];
    const { subject, actor, id } = event;
    const verdict = command.name === 'ok' ? 'approved' : 'denied';
    const reason = command.name === 'deny' && command.reason !== undefined && { reason: command.reason };
    const early = verdict === 'approved' && this.#isEarly(event, textHash) && { early: true as const };
    const said = { subject, textHash, verdict, by: actor, via: 'comment', eventId: id, ...reason, ...early } as const;
    return [{ v: WIRE_VERSION, type: 'approval', at, ...said }];
  }

  /**
   * Returns the hash that a command refers to: the issue's text when the comment was written, the head of the pull
   * request, or a text that an agent asked about.
   */
  async #textMeant(event: MeshEvent, { name, hash }: Command & { name: 'ok' | 'deny' }): Promise<string | undefined> {
    const text = textHashOf(event);
    if (text !== undefined && (hash === undefined || namesText(hash, text, this.#conversationOf(event)))) {
      if (name === 'deny' || hash === text) return text;
      const isSeen = hash !== undefined || this.#hasSeen(event, text);
      return isSeen && !(await this.#isAddedTo(event, text)) ? text : undefined;
    }
    const shown = hash === undefined ? undefined : event.data.pullRequest?.head.sha;
    const known = new Set([...(shown === undefined ? [] : [shown]), ...(await this.#textsAskedAbout(event.subject))]);
    const fits = [...known].filter((each) => hash === undefined || each.startsWith(hash));
    if (fits.length === 1) return fits[0];
    if (hash === undefined || event.data.issue?.isPullRequest !== true) return undefined;
    if (WHOLE_HASH.test(hash)) return hash;
    const head = await newestHeadOf(event.subject, this.#parts);
    return head?.startsWith(hash) ? head : undefined;
  }

  /**
   * A command without a hash may mean an older text, because the author could have edited it at the same moment. So it
   * counts only from the author of the issue, or for a text that was announced as ready.
   */
  #hasSeen(event: MeshEvent, textHash: string): boolean {
    return event.data.issue?.author === event.actor || !this.#isEarly(event, textHash);
  }

  /** True for an issue if exactly this text has not been announced as ready yet. */
  #isEarly(event: MeshEvent, textHash: string): boolean {
    if (textHashOf(event) !== textHash) return false;
    const conversation = this.#conversationOf(event);
    return conversation?.status !== 'ready_for_dev' || conversation.textHash !== textHash;
  }

  #conversationOf({ subject }: MeshEvent) {
    return conversationOf(subject, this.#parts.tables);
  }

  /**
   * True while an addition by someone who may not approve is still being read: nobody has been shown yet what an
   * approval would cover.
   */
  async #isAddedTo(event: MeshEvent, textHash: string): Promise<boolean> {
    const { tables } = this.#parts;
    if (this.#conversationOf(event)?.textHash !== textHash) return false;
    for (const eventId of await openEventsOf(event.subject, tables)) {
      if (eventId === event.id) continue;
      const { event: other, distribution, tasks } = await loadStory(eventId, this.#parts);
      const isRead = distribution !== undefined && tasks.every((task) => task.general !== READER || isEnded(task));
      if (!isRead && other !== undefined && isAddedByOthers(other, tables, this.#options)) return true;
    }
    return false;
  }

  async #textsAskedAbout(subject: string): Promise<string[]> {
    const rows = await rangeRows(this.#parts.tables, 'approvals_asked');
    const isOpen = (eventId: string) => getRow(this.#parts.tables, 'open', eventId) !== undefined;
    return rows.flatMap(([, row]) => (row.subject === subject && isOpen(row.eventId) ? [row.textHash] : []));
  }

  /** Applies a command to all open events of the subject except the comment's own. */
  async #sessionOrders(
    { id, subject, actor: by }: MeshEvent,
    command: Exclude<Command, { name: 'ok' | 'deny' | 'review' | 'why' }>,
    at: number,
  ): Promise<MeshRecord[]> {
    const word = { order: command.name, by, at, ...(command.name === 'steer' && { text: command.text }) };
    const records: MeshRecord[] = [];
    for (const eventId of await openEventsOf(subject, this.#parts.tables)) {
      if (eventId === id) continue;
      const story = await loadStory(eventId, this.#parts);
      for (const task of orderedTasks(story, word.order)) records.push(...orderRecords(task, word));
    }
    return records;
  }
}
