import type { Page } from '#protocols/api/page.ts';
import type { ConversationLine, ConversationsQuery } from '#protocols/api/people.ts';
import type { CommittedRecord, Journal } from '#roles/ports/store/journal.ts';
import { KEY_SEPARATOR, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { isInRepository } from '#roles/replica/tables/repository-names.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import { paginate, sortAfter } from '../paging.ts';

export interface ConversationsParts {
  readonly journal: Pick<Journal, 'onCommit'>;
  readonly tables: Tables;
}

export type ConversationsFilter = ConversationsQuery & { readonly limit: number };
type Listener = (line: ConversationLine) => void;

/** Conversations between agents and people of the whole org, and their changes. */
export class Conversations {
  readonly #parts: ConversationsParts;
  readonly #listeners = new Set<Listener>();

  constructor(parts: ConversationsParts) {
    this.#parts = parts;
    parts.journal.onCommit((entries) => this.#onCommit(entries));
  }

  /** Returns conversations by issue, optionally of one state or repository. */
  async list({ status, repository, ...query }: ConversationsFilter): Promise<Page<ConversationLine>> {
    const lines = (await this.#listIds(status)).flatMap((id) => this.#readLine(id) ?? []);
    const isWanted = ({ id: subject, ...line }: ConversationLine) =>
      repository === undefined || isInRepository({ ...line, subject }, repository, this.#parts.tables);
    const keyed = lines.filter(isWanted).map((line) => [line.id, line] as const);
    return paginate('conversations', query, async (after) => sortAfter(keyed, after));
  }

  /** Calls back with each conversation that starts or changes its state; the returned function unsubscribes. */
  onChange(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async #listIds(status: string | undefined): Promise<string[]> {
    const { tables } = this.#parts;
    if (status === undefined) return (await rangeRows(tables, 'conversations')).map(([id]) => id);
    const rows = await rangeRows(tables, 'conversations_status', { prefix: tableKey(status, '') });
    return rows.map(([key]) => key.slice(key.indexOf(KEY_SEPARATOR) + 1));
  }

  /** Ignores records that arrive late, after a newer one. */
  #onCommit(entries: readonly CommittedRecord[]): void {
    if (this.#listeners.size === 0) return;
    for (const { decoded } of entries) {
      if (!decoded.ok || decoded.record.type !== 'conversation') continue;
      const { conversationId, at } = decoded.record;
      const line = this.#readLine(conversationId);
      if (line?.updatedAt === at) for (const listener of this.#listeners) listener(line);
    }
  }

  #readLine(id: string): ConversationLine | undefined {
    const conversation = getConversation(id, this.#parts.tables);
    if (conversation === undefined) return undefined;
    const { issue_number: issueNumber, repo_full_name: repository, status, analysis, textHash, eventId } = conversation;
    const times = { createdAt: conversation.created_at, updatedAt: conversation.updated_at };
    return { id, issueNumber, repository, status, analysis, ...times, textHash, eventId };
  }
}
