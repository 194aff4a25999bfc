import * as z from 'zod';
import { CODE_DIGITS } from '#agents/develop/routing/approval-code.ts';
import { buildStopRecords } from '#agents/develop/routing/stop-work.ts';
import { describeWantedApproval, findDecision, type WantedApproval } from '#agents/develop/tables/approval-decision.ts';
import { loadBriefState } from '#agents/develop/tables/brief-state.ts';
import { computePlanHash, parseSplit } from '#agents/develop/tables/issue-plan.ts';
import { findApprovalRound } from '#agents/develop/tables/rounds.ts';
import { KeyedMutex } from '#lib/keyed-mutex.ts';
import type { Page, PageQuery } from '#protocols/api/page.ts';
import type { ApprovalLine, ApprovalRequest } from '#protocols/api/people.ts';
import { UNDECIDED } from '#protocols/display/seen-state.ts';
import { MeshError } from '#protocols/errors.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import { describeWaiverObstacle, parseBrief } from '#protocols/work/proposal.ts';
import { isHashPrefix, issueTextHash, MIN_HASH_PREFIX } from '#roles/policy/text-hash.ts';
import type { RepositoryAddresses } from '#roles/ports/forge/platform.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { KEY_SEPARATOR, sortable, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { type ConversationRow, getConversation } from '#roles/replica/queries/conversation.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { resolveKnownSubject } from '#roles/replica/tables/repository-names.ts';
import { getRow, type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import { paginate, sortAfter } from '../paging.ts';
import { describeDecision, stateChangedError } from '../state-changed.ts';
import { type ApprovalEventOptions, createApprovalEvent } from './approval-event.ts';

/** The part of the product owner's analysis that an approver sees. */
const AnalysisSchema = z.object({ refined_description: z.string() });

export interface ApprovalsParts {
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall' | 'ulid'>;
  readonly org: string;
  readonly addresses: RepositoryAddresses;
  /** Returns true if development in the repository requires approval. */
  readonly isWanted: (repository: string) => boolean;
}

type ApprovedText = Pick<ApprovalLine, 'subject' | 'textHash'>;

const DEFAULT_OPERATOR = 'operator';

/** Approval requests and their decisions. A decision is a record and applies to exactly one text. */
export class Approvals {
  readonly #parts: ApprovalsParts;
  readonly #deciding = new KeyedMutex();

  constructor(parts: ApprovalsParts) {
    this.#parts = parts;
  }

  /** Returns the oldest first. */
  async list({ all, ...query }: PageQuery & { readonly all?: boolean }): Promise<Page<ApprovalLine>> {
    const lines = [
      ...(await this.#listRequested(all === true)),
      ...(all === true ? await this.#listUnrequested() : []),
    ];
    const keyed = lines
      .filter(({ state }) => all === true || state === 'open')
      .map((line) => [tableKey(sortable(line.at), line.subject, line.textHash), line] as const);
    const page = await paginate('approvals', query, async (after) => sortAfter(keyed, after));
    return {
      ...page,
      items: await Promise.all(
        page.items.map(async (line) =>
          this.#withText(await this.#withUrl({ ...line, revision: this.#computeRevision(line) })),
        ),
      ),
    };
  }

  /** Resolves once the decision is on disk. @throws MeshError `not-found`, `state-changed`, `usage` */
  decide(request: ApprovalRequest): Promise<ApprovalLine> {
    const subject = resolveKnownSubject(request.subject, this.#parts.tables);
    // Of two decisions that arrive at once, the second must see the first.
    return this.#deciding.run(subject.toLowerCase(), async () => {
      const lines = await this.#listRequested(true, subject);
      if (request.verdict === 'denied') lines.push(...(await this.#listInDevelopment(subject)));
      const line = await this.#findSeen({ ...request, subject }, lines);
      return this.#record(line ?? selectRequest(lines, subject, request.hash), request);
    });
  }

  /** A request ends when its build begins, but the approval can be withdrawn as long as that stops something. */
  async #listInDevelopment(subject: string): Promise<ApprovalLine[]> {
    const { tables, runtime } = this.#parts;
    const conversation = getConversation(subject, tables);
    if (conversation?.status !== 'in_development' || !conversation.textHash) return [];
    const { textHash, code, eventId, slot, issue_number: number, updated_at: at } = conversation;
    const what = `development of issue #${number}`;
    const request = { subject, textHash, code: code?.slice(0, CODE_DIGITS), what, eventId, slot, at };
    const decision = this.#getLastDecision(request);
    if (decision?.verdict !== 'approved') return [];
    const stops = await this.#buildStops(request, DEFAULT_OPERATOR, timestamp(runtime));
    return stops.length === 0 ? [] : [{ ...request, ...toDecisionFields(decision) }];
  }

  /** Returns the request whose revision the person saw, if they name one. @throws MeshError `state-changed` */
  async #findSeen(request: ApprovalRequest, lines: readonly ApprovalLine[]): Promise<ApprovalLine | undefined> {
    const { subject, hash, verdict, seen } = request;
    if (seen === undefined) return undefined;
    const named = lines.filter((line) => isAbout(subject, line));
    const matches = named.filter((line) => hash === undefined || matchesHash(hash, line));
    const same = matches.find((line) => seen === this.#computeRevision(line));
    if (same !== undefined || (seen === UNDECIDED && matches.some(({ state }) => state === 'open'))) return same;
    const [line] = matches;
    if (line !== undefined) {
      const isPointless = line.state === 'approved' && verdict === 'approved';
      throw stateChangedError(
        verdict,
        this.#describeChange(line),
        isPointless ? undefined : this.#computeRevision(line),
      );
    }
    if (named.length > 0)
      throw stateChangedError(verdict, `${subject} has no request with this code; its text may have changed`);
    // A request ends with its work, but the decision stays.
    const decided = await rangeRows(this.#parts.tables, 'approvals', { prefix: tableKey(subject, '') });
    const [, last] = decided.toSorted(([, a], [, b]) => b.at - a.at)[0] ?? [];
    if (last !== undefined)
      throw stateChangedError(verdict, `${describeVerdict(subject, last)}, and has no pending request`);
    return undefined;
  }

  #describeChange(line: ApprovalLine): string {
    const last = this.#getLastDecision(line);
    if (last === undefined) return `the request of ${line.subject} has changed`;
    const verdict = describeVerdict(line.subject, last);
    return line.state === 'open' ? `${verdict}, and is pending again: ${line.what}` : verdict;
  }

  /** Also changes if a request is decided and then opens again, such as after a failed build. */
  #computeRevision(line: ApprovalLine): string {
    const { at = 0, verdict = '', by = '', reason = '' } = this.#getLastDecision(line) ?? {};
    return `${line.state}-${computeDigest([line.textHash, line.code ?? '', String(at), verdict, by, reason], 8)}`;
  }

  #getLastDecision({ subject, textHash }: ApprovedText): Row<'approvals'> | undefined {
    return getRow(this.#parts.tables, 'approvals', tableKey(subject, textHash));
  }

  async #record(
    line: ApprovalLine,
    { hash, verdict, reason, by = DEFAULT_OPERATOR }: ApprovalRequest,
  ): Promise<ApprovalLine> {
    const at = timestamp(this.#parts.runtime);
    const decision = { by, via: 'cli', reason } as const;
    const text = { subject: line.subject, textHash: line.textHash };
    // Snapshot: a comment that arrives now starts another analysis, but the approval stays valid.
    const ready = findReadyConversation(line.subject, this.#parts.tables);
    const { plan } = verdict === 'approved' && ready?.textHash === line.textHash ? parseSplit(ready) : {};
    if (plan !== undefined && (hash === undefined || ready?.code?.startsWith(hash) !== true)) {
      const problem = `${line.subject} has a plan, so approving it requires its approval code: run \`mindmesh approvals ls -o yaml\` to see both`;
      throw new MeshError(
        'usage',
        { problem },
        { fix: `Read the plan, then run \`mindmesh approvals approve ${line.subject} CODE\`.` },
      );
    }
    const round = verdict === 'approved' ? await findApprovalRound(text, this.#parts) : 0;
    const approval = {
      ...text,
      verdict,
      ...decision,
      ...(round > 0 && { round }),
      ...(plan && { plan: computePlanHash(plan) }),
    };
    const records: NewRecord[] = [{ type: 'approval', at, ...approval }];
    const isRepeat = line.state === verdict && (reason ?? line.reason) === line.reason;
    const conversation = getConversation(line.subject, this.#parts.tables);
    const isWithdrawal = verdict === 'denied' && line.state === 'approved';
    if (conversation?.textHash === line.textHash && (ready !== undefined || isWithdrawal))
      records.push(await this.#buildEvent(conversation, { decision: approval, isRepeat, at }));
    // In one commit: after a crash in between, the text would be neither pending nor built.
    await Promise.all(records.map((record) => this.#parts.journal.append(record)));
    if (verdict === 'denied')
      for (const record of await this.#buildStops(line, by, at)) await this.#parts.journal.append(record);
    return { ...line, state: verdict, saidAt: at, ...decision };
  }

  #buildStops({ subject, textHash }: ApprovedText, actor: string, at: number): Promise<NewRecord[]> {
    return buildStopRecords({ subject, actor, time: new Date(at).toISOString() }, { at, textHash }, this.#parts);
  }

  /** Prefers the URL that the forge reported, because this node may not be configured for that forge. */
  async #withUrl(line: ApprovalLine): Promise<ApprovalLine> {
    const { event, tasks = [] } = line.eventId ? await loadEventHistory(line.eventId, this.#parts) : {};
    const own = event?.subject === line.subject ? (event.data.issue ?? event.data.pullRequest) : undefined;
    const proposals = tasks.flatMap(({ done }) => done?.result.proposal ?? []);
    const reported = own?.url || proposals.find(({ subject }) => subject === line.subject)?.url;
    const issue = getConversation(line.subject, this.#parts.tables);
    const derived =
      issue && `${this.#parts.addresses.repositoryUrl(issue.repo_full_name)}/issues/${issue.issue_number}`;
    return { ...line, url: reported ?? derived };
  }

  /** Adds what an approval covers: the text, and how the product owner understood it. */
  async #withText(line: ApprovalLine): Promise<ApprovalLine> {
    const text = (await this.#loadEventText(line)) ?? (await this.#loadConversationText(line));
    if (text === undefined) return line;
    const ready = findReadyConversation(line.subject, this.#parts.tables);
    const understood = AnalysisSchema.safeParse(ready?.analysis).data?.refined_description;
    const parts = parseSplit(ready).plan?.parts.map((part, i) => `Part ${i + 1}: ${part.title}\n${part.text}`) ?? [];
    const texts = [text, understood && `The product owner’s interpretation: ${understood}`, ...parts];
    return { ...line, text: texts.filter(Boolean).join('\n\n') };
  }

  async #loadEventText({ eventId, textHash }: ApprovalLine): Promise<string | undefined> {
    const issue = eventId && (await loadEventHistory(eventId, this.#parts)).event?.data.issue;
    if (issue === undefined || issueTextHash(issue) !== textHash) return undefined;
    return [issue.title, issue.body].filter(Boolean).join('\n\n');
  }

  /** The record of an open conversation outlives the retention, unlike its event (L10). */
  async #loadConversationText({ subject, textHash }: ApprovalLine): Promise<string | undefined> {
    const row = getRow(this.#parts.tables, 'agent_rows', tableKey('conversations', subject));
    const decoded = row?.textHash === textHash ? await this.#parts.journal.read(row) : undefined;
    return decoded?.ok && decoded.record.type === 'conversation' ? decoded.record.text : undefined;
  }

  /** The event notifies the owning orchestrator, and may start development. */
  async #buildEvent(
    conversation: ConversationRow,
    made: Pick<ApprovalEventOptions, 'decision' | 'isRepeat' | 'at'>,
  ): Promise<NewRecord> {
    const { runtime, org, addresses } = this.#parts;
    const { event: last } = await loadEventHistory(conversation.eventId, this.#parts);
    const source = addresses.repositoryUrl(conversation.repo_full_name);
    const event = createApprovalEvent({ conversation, source, ...made, org, unique: runtime.ulid(), last });
    return { type: 'event', at: made.at, event };
  }

  /** Returns each text once: requests of agents, and issues that are ready and wait for a member. */
  async #listRequested(withWaived = true, only?: string): Promise<ApprovalLine[]> {
    const { tables } = this.#parts;
    const lines = new Map<string, ApprovalLine>();
    for (const [, row] of await rangeRows(tables, 'approvals_asked')) {
      if (getRow(tables, 'open', row.eventId) === undefined) continue;
      const { subject, textHash, what, general, eventId, slot, at } = row;
      lines.set(tableKey(subject, textHash), this.#withState({ subject, textHash, what, general, eventId, slot, at }));
    }
    for (const line of await this.#listReadyIssues(withWaived, only))
      lines.set(tableKey(line.subject, line.textHash), line);
    return [...lines.values()];
  }

  async #listReadyIssues(withWaived: boolean, only?: string): Promise<ApprovalLine[]> {
    const { tables, isWanted } = this.#parts;
    const rows = await rangeRows(tables, 'conversations_status', { prefix: tableKey('ready_for_dev', '') });
    const lines = rows.map(async ([key]) => {
      const subject = key.slice(key.indexOf(KEY_SEPARATOR) + 1);
      if (only !== undefined && subject.toLowerCase() !== only.toLowerCase()) return [];
      const conversation = findReadyConversation(subject, tables);
      const brief = parseBrief(conversation);
      if (!conversation?.textHash || (brief === undefined && !isWanted(conversation.repo_full_name))) return [];
      const { textHash, code, eventId, slot, updated_at: at } = conversation;
      const what = `development of issue #${conversation.issue_number}`;
      const shortCode = code === undefined ? {} : { code: code.slice(0, CODE_DIGITS) };
      if (brief !== undefined) {
        const obstacle = describeWaiverObstacle(brief);
        const note = obstacle === undefined ? '' : `; ${obstacle}`;
        const change = brief.textHash === textHash ? brief.isObsolete && ', now obsolete' : ', then edited';
        const request = {
          subject,
          textHash,
          ...shortCode,
          what: `${what}, proposed by ${brief.general}${change || ''}${note}`,
          eventId,
          slot,
          at,
        };
        return this.#describeBrief(request, withWaived);
      }
      return [
        this.#withState(
          { subject, textHash, ...shortCode, what, eventId, slot, at },
          describeWantedApproval(conversation),
        ),
      ];
    });
    return (await Promise.all(lines)).flat();
  }

  /** A brief is open again after a build that left no draft. One that a waiver started waits for nobody. */
  async #describeBrief(request: Omit<ApprovalLine, 'state'>, withWaived: boolean): Promise<ApprovalLine[]> {
    const { is, isWaived, reason } = await loadBriefState(request.subject, this.#parts);
    const toOpen = (note: string): ApprovalLine[] => [{ ...request, what: `${request.what} (${note})`, state: 'open' }];
    if (is === 'failed')
      return toOpen('not built: see its comments').map((line) => ({ ...line, buildProblem: reason }));
    if (is === 'closed') return toOpen('draft closed');
    if (isWaived) return withWaived ? toOpen('started under a waiver') : [];
    return [this.#withState(request)];
  }

  /** Decisions without an open request: given in advance, or about work that has ended. */
  async #listUnrequested(): Promise<ApprovalLine[]> {
    const requested = new Set(
      (await this.#listRequested()).map(({ subject, textHash }) => tableKey(subject, textHash)),
    );
    const rows = await rangeRows(this.#parts.tables, 'approvals');
    return rows.flatMap(([key, row]) => {
      const [subject = '', textHash = ''] = key.split(KEY_SEPARATOR);
      return requested.has(key)
        ? []
        : [{ subject, textHash, what: 'no pending request', at: row.at, ...toDecisionFields(row) }];
    });
  }

  #withState(request: Omit<ApprovalLine, 'state'>, wanted: WantedApproval = {}): ApprovalLine {
    const row = findDecision(request, wanted, this.#parts.tables);
    return row === undefined ? { ...request, state: 'open' } : { ...request, ...toDecisionFields(row) };
  }
}

/** Reads the conversation again, because the index may be outdated: another text may be analysed by now. */
function findReadyConversation(subject: string, tables: Pick<Tables, 'get'>): ConversationRow | undefined {
  const conversation = getConversation(subject, tables);
  return conversation?.status === 'ready_for_dev' ? conversation : undefined;
}

function toDecisionFields({ verdict, by, via, at, reason }: Row<'approvals'>) {
  return { state: verdict, by, via, saidAt: at, reason };
}

export function describeVerdict(subject: string, { verdict, by, reason }: Row<'approvals'>): string {
  return describeDecision({ what: subject, done: verdict, by, reason });
}

function isAbout(subject: string, line: ApprovalLine): boolean {
  return line.subject.toLowerCase() === subject.toLowerCase();
}

function matchesHash(hash: string, { textHash, code }: ApprovalLine): boolean {
  return textHash.startsWith(hash) || code?.startsWith(hash) === true;
}

/** Finds the named request. Decided ones can be named too, so that an approval can be withdrawn. */
function selectRequest(lines: readonly ApprovalLine[], subject: string, hash: string | undefined): ApprovalLine {
  if (hash !== undefined && !isHashPrefix(hash)) {
    throw new MeshError(
      'usage',
      { problem: `invalid hash ${hash}: expected at least ${MIN_HASH_PREFIX} hex digits` },
      { fix: 'Copy the code from `mindmesh approvals ls`.' },
    );
  }
  const named = lines.filter((line) => isAbout(subject, line));
  const matches = named.filter((line) => (hash === undefined ? line.state === 'open' : matchesHash(hash, line)));
  const [line, ...more] = matches;
  if (line === undefined) {
    throw new MeshError(
      'not-found',
      {
        what: 'approval request for',
        id: hash === undefined ? subject : `${subject} ${hash}`,
      },
      { fix: 'Run `mindmesh approvals ls` to list the pending requests.' },
    );
  }
  if (more.length > 0) {
    const hashes = matches
      .map(({ textHash, code = textHash, what }) => `${code.slice(0, CODE_DIGITS)} (${what})`)
      .join(', ');
    throw new MeshError(
      'usage',
      {
        problem: `${subject} has several pending approval requests; specify one of: ${hashes}`,
      },
      { fix: `Repeat the command with the code after ${subject}.` },
    );
  }
  return line;
}
