import type { Page, PageQuery } from '../../../protocols/api/page.ts';
import type { ApprovalLine, ApprovalRequest } from '../../../protocols/api/people.ts';
import { MeshError } from '../../../protocols/errors.ts';
import { WIRE_VERSION } from '../../../protocols/names.ts';
import { timestamp } from '../../../protocols/time.ts';
import { CODE_DIGITS } from '../../policy/approval-code.ts';
import { isHashPrefix, issueTextHash, SHORT_HASH } from '../../policy/text-hash.ts';
import type { Journal } from '../../ports/journal.ts';
import type { ForgeAddresses } from '../../ports/platform.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { KEY_SEPARATOR, sortable, type Tables, tableKey } from '../../ports/tables.ts';
import { conversationOf, type TalkedAbout } from '../../replica/queries/conversation.ts';
import { loadStory } from '../../replica/queries/event-histories.ts';
import { knownSubject } from '../../replica/tables/repository-names.ts';
import { getRow, type Row, rangeRows } from '../../replica/tables/rows.ts';
import { pageOf, sortedAfter } from '../paging.ts';
import { approvalEvent } from './approval-event.ts';

export interface ApprovalsParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall' | 'ulid'>;
  readonly org: string;
  readonly addresses: ForgeAddresses;
  /** Returns true if development in the repository requires approval. */
  readonly isWanted: (repository: string) => boolean;
}

const OPERATOR = 'operator';

/** Requests for approval, and the answers. An answer is a record and holds for exactly one text. */
export class Approvals {
  readonly #parts: ApprovalsParts;

  constructor(parts: ApprovalsParts) {
    this.#parts = parts;
  }

  /** Returns the oldest first. */
  async list({ all, ...query }: PageQuery & { readonly all?: boolean | undefined }): Promise<Page<ApprovalLine>> {
    const lines = [...(await this.#asked()), ...(all === true ? await this.#unasked() : [])];
    const keyed = lines
      .filter(({ state }) => all === true || state === 'open')
      .map((line) => [tableKey(sortable(line.at), line.subject, line.textHash), line] as const);
    const page = await pageOf('approvals', query, async (after) => sortedAfter(keyed, after));
    return { ...page, items: await Promise.all(page.items.map((line) => this.#withText(line))) };
  }

  /** Resolves once the answer is on disk. @throws MeshError `not-found`, `usage` if several texts match */
  async say({ subject, hash, verdict, reason, by = OPERATOR }: ApprovalRequest): Promise<ApprovalLine> {
    const line = chosen(await this.#asked(), knownSubject(subject, this.#parts.tables), hash);
    const at = timestamp(this.#parts.runtime);
    const word = { by, via: 'cli', ...(reason !== undefined && { reason }) } as const;
    const text = { subject: line.subject, textHash: line.textHash };
    // The state of this moment: a comment that arrives now starts another analysis, but the approval stays valid.
    const ready = readyOf(line.subject, this.#parts.tables);
    await this.#parts.journal.append({ v: WIRE_VERSION, type: 'approval', at, ...text, verdict, ...word });
    if (verdict === 'approved' && ready?.textHash === line.textHash) await this.#tell(ready, by, at);
    return { ...line, state: verdict, saidAt: at, ...word };
  }

  /** Adds what an approval covers: the text, and how the product owner understood it. */
  async #withText(line: ApprovalLine): Promise<ApprovalLine> {
    const text = (await this.#textOfEvent(line)) ?? (await this.#textOfConversation(line));
    if (text === undefined) return line;
    const { refined_description: understood } = Object(readyOf(line.subject, this.#parts.tables)?.analysis);
    return { ...line, text: [text, understood && `It was understood as: ${understood}`].filter(Boolean).join('\n\n') };
  }

  async #textOfEvent({ eventId, textHash }: ApprovalLine): Promise<string | undefined> {
    const issue = eventId && (await loadStory(eventId, this.#parts)).event?.data.issue;
    if (issue === undefined || issueTextHash(issue) !== textHash) return undefined;
    return [issue.title, issue.body].filter(Boolean).join('\n\n');
  }

  /** The record of an open conversation outlives the retention, unlike its event (L10). */
  async #textOfConversation({ subject, textHash }: ApprovalLine): Promise<string | undefined> {
    const row = getRow(this.#parts.tables, 'agent_rows', tableKey('conversations', subject));
    const decoded = row?.textHash === textHash ? await this.#parts.journal.read(row) : undefined;
    return decoded?.ok && decoded.record.type === 'conversation' ? decoded.record.text : undefined;
  }

  /** Informs the owner of the issue by an event, like about everything else. The event may start development. */
  async #tell(conversation: TalkedAbout, by: string, at: number): Promise<void> {
    const { journal, runtime, org, addresses } = this.#parts;
    const { textHash } = conversation;
    const { event: last } = await loadStory(conversation.eventId, this.#parts);
    const source = addresses.repositoryUrl(conversation.repo_full_name);
    const event = approvalEvent({ conversation, source, textHash, by, at, org, unique: runtime.ulid(), last });
    await journal.append({ v: WIRE_VERSION, type: 'event', at, event });
  }

  /** Returns each text once: requests of agents, and issues that are ready and wait for a member. */
  async #asked(): Promise<ApprovalLine[]> {
    const { tables } = this.#parts;
    const lines = new Map<string, ApprovalLine>();
    for (const [, row] of await rangeRows(tables, 'approvals_asked')) {
      if (getRow(tables, 'open', row.eventId) === undefined) continue;
      const { subject, textHash, what, general, eventId, slot, at } = row;
      lines.set(tableKey(subject, textHash), this.#line({ subject, textHash, what, general, eventId, slot, at }));
    }
    for (const line of await this.#ready()) lines.set(tableKey(line.subject, line.textHash), line);
    return [...lines.values()];
  }

  async #ready(): Promise<ApprovalLine[]> {
    const { tables, isWanted } = this.#parts;
    const rows = await rangeRows(tables, 'conversations_status', { prefix: tableKey('ready_for_dev', '') });
    return rows.flatMap(([key]) => {
      const subject = key.slice(key.indexOf(KEY_SEPARATOR) + 1);
      const conversation = readyOf(subject, tables);
      if (!conversation?.textHash || !isWanted(conversation.repo_full_name)) return [];
      const { textHash, code, eventId, slot, updated_at: at } = conversation;
      const what = `development of issue #${conversation.issue_number}`;
      const shown = code === undefined ? {} : { code: code.slice(0, CODE_DIGITS) };
      return [this.#line({ subject, textHash, ...shown, what, eventId, slot, at })];
    });
  }

  /** Answers without an open request: given in advance, or about work that has ended. */
  async #unasked(): Promise<ApprovalLine[]> {
    const asked = new Set((await this.#asked()).map(({ subject, textHash }) => tableKey(subject, textHash)));
    const rows = await rangeRows(this.#parts.tables, 'approvals');
    return rows.flatMap(([key, row]) => {
      const [subject = '', textHash = ''] = key.split(KEY_SEPARATOR);
      return asked.has(key) ? [] : [{ subject, textHash, what: 'nothing that waits now', at: row.at, ...wordOf(row) }];
    });
  }

  #line(asked: Omit<ApprovalLine, 'state'>): ApprovalLine {
    const row = getRow(this.#parts.tables, 'approvals', tableKey(asked.subject, asked.textHash));
    return row === undefined || row.lapsed === true ? { ...asked, state: 'open' } : { ...asked, ...wordOf(row) };
  }
}

/** Reads the conversation again, because the index may be outdated: another text may be analysed by now. */
function readyOf(subject: string, tables: Pick<Tables, 'get'>): TalkedAbout | undefined {
  const conversation = conversationOf(subject, tables);
  return conversation?.status === 'ready_for_dev' ? conversation : undefined;
}

function wordOf({ verdict, by, via, at, reason }: Row<'approvals'>) {
  return { state: verdict, by, via, saidAt: at, ...(reason !== undefined && { reason }) };
}

function isNamedBy(hash: string, { textHash, code }: ApprovalLine): boolean {
  return textHash.startsWith(hash) || code?.startsWith(hash) === true;
}

/** Finds the named request. Answered ones can be named too, so that an approval can be withdrawn. */
function chosen(lines: readonly ApprovalLine[], subject: string, hash: string | undefined): ApprovalLine {
  if (hash !== undefined && !isHashPrefix(hash)) {
    throw new MeshError('usage', { problem: `a hash needs ${SHORT_HASH} hex digits or more, not ${hash}` });
  }
  const named = lines.filter((line) => line.subject.toLowerCase() === subject.toLowerCase());
  const fits = named.filter((line) => (hash === undefined ? line.state === 'open' : isNamedBy(hash, line)));
  const [line, ...more] = fits;
  if (line === undefined) {
    throw new MeshError('not-found', {
      what: 'request for approval of',
      id: hash === undefined ? subject : `${subject} ${hash}`,
    });
  }
  if (more.length > 0) {
    const hashes = fits
      .map(({ textHash, code = textHash, what }) => `${code.slice(0, CODE_DIGITS)} (${what})`)
      .join(', ');
    throw new MeshError('usage', { problem: `several texts of ${subject} wait for approval; name one: ${hashes}` });
  }
  return line;
}
