import type { MeshEvent } from '#protocols/events/event.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import type { Adviser, RecordBuilder } from '#roles/orchestrator/adviser.ts';
import type { ApproverOptions } from '#roles/policy/approvers.ts';
import { type CommandOf, type CommentCommand, isRouted, listEventCommands } from '#roles/policy/commands.ts';
import { buildOrderRecords } from '#roles/policy/session-order.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { canActorUse } from '#roles/replica/queries/permissions.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { Approvals } from '../develop/routing/approvals.ts';
import { buildForgetRecord, getLessonRow } from '../repository/lessons/queries.ts';
import { listOverrideCommands } from '../review/overrides/override.ts';
import { judgeCommentOrder } from './comment-orders.ts';
import { buildOverrideRecords } from './overrides.ts';
import { restateCommands } from './restated-commands.ts';

/**
 * Executes the commands that members write in comments. The owner of the subject does this before it decides about the
 * comment's event, so commands run in the order of the subject, and a repeat after a crash is idempotent.
 */
export class PeopleCommands implements Adviser {
  readonly #options: ApproverOptions;
  readonly #parts: EventHistoryParts;

  constructor(options: ApproverOptions, parts: EventHistoryParts) {
    this.#options = options;
    this.#parts = parts;
  }

  planRecords(event: MeshEvent): RecordBuilder | undefined {
    const { tables } = this.#parts;
    const restated = restateCommands(event, this.#options, tables);
    if (restated !== undefined)
      return async (at) => (getRow(tables, 'ids', restated.id) ? [] : [{ type: 'event', at, event: restated }]);
    const commands = listEventCommands(event).filter(({ name }) => canActorUse(name, event, tables, this.#options));
    if (commands.length === 0 && listOverrideCommands(event).length === 0) return undefined;
    return async (at) => {
      const records: NewRecord[] = [];
      for (const command of commands) records.push(...(await this.#execute(event, command, at)));
      return [...records, ...(await buildOverrideRecords(event, { at, approvers: this.#options }, this.#parts))];
    };
  }

  async #execute(event: MeshEvent, command: CommentCommand, at: number): Promise<readonly NewRecord[]> {
    // Overrides have their own, stricter check of the permission.
    if (isRouted(command) || command.name === 'override' || command.name === 'accept') return [];
    switch (command.name) {
      case 'forget':
        return this.#buildForgetRecords(event, command.id, at);
      case 'ok':
      case 'deny':
        return new Approvals(this.#options, this.#parts).buildRecords(event, command, at);
      case 'pause':
      case 'resume':
      case 'cancel':
      case 'steer':
        return this.#buildSessionOrders(event, command, at);
    }
  }

  #buildForgetRecords(event: MeshEvent, id: string, at: number): NewRecord[] {
    const row = getLessonRow(event, id, this.#parts.tables);
    return row === undefined || row.forgotten ? [] : [buildForgetRecord(row.lesson, { by: event.actor, at })];
  }

  async #buildSessionOrders(
    event: MeshEvent,
    command: CommandOf<'pause' | 'resume' | 'cancel' | 'steer'>,
    at: number,
  ): Promise<NewRecord[]> {
    const order = { order: command.name, by: event.actor, at, ...(command.name === 'steer' && { text: command.text }) };
    const judged = await judgeCommentOrder(event, command.name, this.#parts);
    return judged.flatMap((task) => (task.refusal === undefined ? buildOrderRecords(task, order) : []));
  }
}
