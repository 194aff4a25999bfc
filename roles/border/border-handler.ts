import { asObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { sleep } from '#lib/sleep.ts';
import { sumBy } from '#lib/sum.ts';
import { computeBlobName } from '#protocols/blob-name.ts';
import { hasCode } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { PeerId, SlotId } from '#protocols/ids.ts';
import {
  BORDER_LIMITS,
  type BorderOffer,
  type BorderReply,
  type BorderRequest,
  type BorderResult,
  digestSharedEvent,
  ENDED_REPLY,
  OFFER_TYPE,
  OfferClaimsSchema,
  RESULT_TYPE,
} from '#protocols/orgs/border.ts';
import { lentEventId, toApprovedEventId } from '#protocols/orgs/lent-work.ts';
import { APPROVAL_GENERAL } from '#protocols/reserved-names.ts';
import { DAY_MS, timestamp } from '#protocols/time.ts';
import { buildOrderRecords } from '../policy/session-order.ts';
import type { CredentialHolder, Credentials } from '../ports/orgs/credentials.ts';
import type { OrgPolicy } from '../ports/orgs/org-policy.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Journal } from '../ports/store/journal.ts';
import type { Tables } from '../ports/store/tables.ts';
import { loadEventHistory } from '../replica/queries/event-histories.ts';
import type { LentTexts } from '../replica/queries/lent-texts.ts';
import { selectTasksForOrder } from '../replica/queries/session-orders.ts';
import { type EventHistory, isEnded, type Task } from '../replica/tables/event-history.ts';
import { listRecordPositions } from '../replica/tables/record-positions.ts';
import { getRow } from '../replica/tables/rows.ts';
import { toSignedIncomplete } from './ending/incomplete.ts';
import { toLentEvent } from './lent-event.ts';
import type { OfferCounter } from './offer-counter.ts';
import { MAX_QUOTA_PAUSE_MS } from './quota-pauses.ts';
import { measureSentBytes, type Quotas } from './quotas.ts';
import type { RejectedOffers } from './rejected-offers.ts';

type GeneralSummaries = Extract<BorderReply, { type: 'generals' }>['generals'];

export interface BorderHandlerOptions {
  /** This org. */
  readonly org: string;
  readonly peer: PeerId;
}

export interface BorderHandlerParts {
  readonly policy: Pick<OrgPolicy, 'accept' | 'isAccepted' | 'orgs'>;
  readonly quotas: Pick<Quotas, 'findProblem' | 'countOpenTasks' | 'count' | 'forget' | 'stateOf'>;
  readonly credentials: Pick<Credentials, 'own' | 'sign' | 'check' | 'open'>;
  /** Returns what the generals of this org can do now, for each cluster. */
  readonly generals: () => GeneralSummaries;
  /** Backpressure: false while this node cannot take new work (I4). Default: always true. */
  readonly mayAccept?: () => boolean;
  /**
   * Forwards the offer to the node that tracks the other org's quota; returns undefined if that is this node, which is
   * the default.
   */
  readonly pass?: OfferCounter['pass'];
  /** Encrypts what other orgs send. If absent, it is recorded like any other text. */
  readonly texts?: Pick<LentTexts, 'seal' | 'open' | 'openAnswer'>;
  /** Returns the patch of the coding agent that did a task; each character is one byte. Default: there is none. */
  readonly loadPatch?: (event: MeshEvent, slot: SlotId) => Promise<string | undefined>;
  /** Handles an org's request for the code of a task that it runs for this one. Default: refused. */
  readonly shareCode?: (org: string, task: string) => Promise<BorderReply>;
  readonly rejected?: Pick<RejectedOffers, 'add'>;
  /** Returns 32 random bytes. */
  readonly newKey: () => Uint8Array;
  /** Stores an event, idempotently. Resolves once it is on disk. */
  readonly store: (event: MeshEvent) => Promise<void>;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall' | 'monotonic' | 'after'>;
}

type Caller = Pick<CredentialHolder, 'org' | 'peer'>;

const DEFAULT_KEEP_DAYS = 7;
/** Poll interval while another org waits for a task's result. */
const RESULT_POLL_MS = 500;
/** Maximum time for a record to replicate from one node to another. */
const REPLICATION_TIMEOUT_MS = 5_000;
const REPLICATION_POLL_MS = 50;
/** Retry delay for an offer while no general has capacity. */
const BUSY_RETRY_MS = 30_000;

/**
 * Handles the requests of another org (W7). The policy decides first, then the quota, and only then is anything stored.
 * An accepted task is an event of this org, so it survives the node and its own generals work on it.
 */
export class BorderHandler {
  readonly #options: BorderHandlerOptions;
  readonly #parts: BorderHandlerParts;

  constructor(options: BorderHandlerOptions, parts: BorderHandlerParts) {
    this.#options = options;
    this.#parts = parts;
  }

  /** A removed partner stays connected for a moment, only to send and to receive cancellations. */
  async answer(from: CredentialHolder, request: BorderRequest, signal: AbortSignal): Promise<BorderReply> {
    const isRemoved = () => this.#parts.policy.orgs().every(({ name }) => name !== from.org);
    if (isRemoved() && request.type !== 'result' && request.type !== 'cancel')
      return { type: 'busy', retryAfterMs: BUSY_RETRY_MS };
    const reply = await this.#handle(from, request, signal);
    // A task stays open until all orchestrators have removed the partner.
    if (request.type !== 'result' || reply.type === 'open' || !isRemoved()) return reply;
    return ENDED_REPLY;
  }

  async #handle({ org, peer }: CredentialHolder, request: BorderRequest, signal: AbortSignal): Promise<BorderReply> {
    switch (request.type) {
      case 'generals':
        return this.#listGenerals(org);
      case 'offer': {
        const reply = await this.#handleOffer({ org, peer }, request, signal);
        if (reply.type === 'refused') this.#parts.rejected?.add(org, reply.reason);
        return reply;
      }
      case 'result':
        return this.#awaitResult(org, request.task, signal);
      case 'cancel':
        return this.#handleCancel(org, request.task);
      case 'code':
        return this.#parts.shareCode?.(org, request.task) ?? refuse('this org does not share code');
    }
  }

  #listGenerals(org: string): BorderReply {
    const generals = this.#parts.generals().filter(({ name }) => this.#parts.policy.isAccepted(org, name));
    return { type: 'generals', generals, ...(generals.length > 0 && { quota: this.#parts.quotas.stateOf(org) }) };
  }

  async #handleOffer(from: Caller, offer: BorderOffer, signal: AbortSignal): Promise<BorderReply> {
    const decision = this.#parts.policy.accept(from.org, offer);
    if (!decision.allowed) return refuse(decision.reason);
    if (this.#hasTask(from.org, offer)) return { type: 'accepted' };
    const reply = await this.#parts.pass?.(from, offer);
    if (reply === undefined) return this.decide(from, offer);
    if (reply.type === 'accepted') await this.#awaitReplication(from.org, offer, signal);
    return reply;
  }

  /** Waits until the accepted task is replicated here: the other org asks this node for the result. */
  async #awaitReplication(from: string, offer: BorderOffer, signal: AbortSignal): Promise<void> {
    const { runtime } = this.#parts;
    const deadline = runtime.monotonic() + REPLICATION_TIMEOUT_MS;
    while (!this.#hasTask(from, offer) && runtime.monotonic() < deadline && !signal.aborted) {
      await sleep(runtime, REPLICATION_POLL_MS, signal);
    }
  }

  #hasTask(from: string, { task }: BorderOffer): boolean {
    return getRow(this.#parts.tables, 'ids', lentEventId(from, task)) !== undefined;
  }

  /** Decides on an offer as the node that tracks the other org's quota. */
  async decide({ org: from, peer }: Caller, offer: BorderOffer): Promise<BorderReply> {
    const { policy, runtime } = this.#parts;
    const decision = policy.accept(from, offer);
    if (!decision.allowed) return refuse(decision.reason);
    if (this.#hasTask(from, offer)) return { type: 'accepted' };
    if (offer.deadline <= runtime.wall()) return refuse('the deadline of the task has passed');
    if (this.#parts.mayAccept?.() === false) return { type: 'busy', retryAfterMs: BUSY_RETRY_MS };
    return (
      (await this.#verifyAttestation(from, peer, offer)) ??
      this.#checkCapacity(from, offer) ??
      this.#checkQuota(from, offer) ??
      this.#accept(from, toLentEvent(offer, { ...decision, from, peer, org: this.#options.org }))
    );
  }

  /** Rejects a request unless its signature proves that this node of the org sent exactly this offer. */
  async #verifyAttestation(
    from: string,
    peer: PeerId,
    { proof, task, general, event }: BorderOffer,
  ): Promise<BorderReply | undefined> {
    if (proof === undefined) return undefined;
    const { credentials } = this.#parts;
    const badSignature = refuse('the signature does not match the request or the sending node');
    try {
      const { org } = await credentials.check(proof.credential, peer);
      const { data } = OfferClaimsSchema.safeParse(await credentials.open(proof.signed, OFFER_TYPE, peer));
      const expected = { iss: from, aud: this.#options.org, task, general, event: digestSharedEvent(event) };
      const isSame = Object.entries(expected).every(([name, value]) => asObject(data)[name] === value);
      return org === from && isSame ? undefined : badSignature;
    } catch (error) {
      if (hasCode(error, 'signature-refused')) return badSignature;
      // Retryable: another credential or a corrected clock can fix this.
      if (hasCode(error, 'credential-refused')) {
        return { type: 'busy', retryAfterMs: BUSY_RETRY_MS, reason: error.message.slice(0, 1_000) };
      }
      throw error;
    }
  }

  /** Each org, including this one, has an equal share of a general, so that none starves the others. */
  #checkCapacity(from: string, { general }: BorderOffer): BorderReply | undefined {
    const { policy, quotas } = this.#parts;
    const offerings = this.#parts.generals().filter(({ name }) => name === general);
    const busy = { type: 'busy', retryAfterMs: BUSY_RETRY_MS } as const;
    if (offerings.length === 0) return { ...busy, reason: `no node runs ${general}` };
    const capacity = sumBy(offerings, (each) => each.capacity);
    const share = Math.max(1, Math.floor(capacity / (policy.orgs().length + 1)));
    return quotas.countOpenTasks(from) < share
      ? undefined
      : { ...busy, reason: `the limit of ${plural(share, 'concurrent task')} is reached` };
  }

  #checkQuota(from: string, { event }: BorderOffer): BorderReply | undefined {
    const { quotas, runtime } = this.#parts;
    const problem = quotas.findProblem(from, measureSentBytes(event));
    if (problem?.until === undefined) return problem && refuse(problem.reason);
    const retryAfterMs = Math.max(0, Math.min(MAX_QUOTA_PAUSE_MS, Math.ceil(problem.until - runtime.wall())));
    return { type: 'busy', retryAfterMs, reason: problem.reason, limits: quotas.stateOf(from).limits };
  }

  async #accept(from: string, offered: MeshEvent): Promise<BorderReply> {
    const { quotas, store, texts, newKey } = this.#parts;
    quotas.count(offered);
    const event = (await texts?.seal(offered, newKey(), this.#retentionDays(from))) ?? offered;
    try {
      await store(event);
      return { type: 'accepted' };
    } catch (error) {
      quotas.forget(event);
      if (hasCode(error, 'record-too-large')) return refuse(error.message);
      throw error;
    }
  }

  /** Long poll: waits for the task to end or to be approved, but no longer than the other org does. */
  async #awaitResult(from: string, task: string, signal: AbortSignal): Promise<BorderReply> {
    const { runtime } = this.#parts;
    const deadline = runtime.monotonic() + BORDER_LIMITS.waitMs;
    let lastCount = this.#countRecords(from, task);
    let reply = await this.#loadState(from, task);
    const state = reply.type === 'open' && reply.state;
    while (reply.type === 'open' && reply.state === state && runtime.monotonic() < deadline && !signal.aborted) {
      await sleep(runtime, RESULT_POLL_MS, signal);
      const now = this.#countRecords(from, task);
      if (now !== lastCount) reply = await this.#loadState(from, task);
      lastCount = now;
    }
    return reply;
  }

  /** Number of records about the task. Nothing has changed while it stays the same. */
  #countRecords(from: string, task: string): number {
    const id = lentEventId(from, task);
    const { tables } = this.#parts;
    return listRecordPositions(id, tables).length + listRecordPositions(toApprovedEventId(id), tables).length;
  }

  async #loadState(from: string, name: string): Promise<BorderReply> {
    const { event, tasks } = await this.#loadHistory(from, name);
    if (event === undefined) return { type: 'refused', reason: 'unknown task', final: false };
    const [task] = tasks;
    const isQuestion = event.data.asked?.generals?.includes(APPROVAL_GENERAL) === true;
    if (task === undefined || !isEnded(task)) return { type: 'open', state: isQuestion ? 'waiting' : 'running' };
    const decision = this.#parts.policy.accept(from, { general: event.data.lentTo?.general ?? '', event });
    if (isQuestion && !decision.allowed) return refuse(decision.reason);
    // The reasons may name services of this org.
    if (task.done === undefined) return { type: 'failed', reason: `${task.general} failed to complete the task` };
    if (isQuestion)
      return {
        type: 'refused',
        reason: `an approver in ${this.#options.org} denied the task`,
        final: true,
        denied: true,
      };
    return this.#signResult(from, event, { slot: task.slot, ...task.done });
  }

  /** Returns the history of the task, or of the approval request that precedes it. */
  async #loadHistory(from: string, task: string): Promise<EventHistory> {
    const id = lentEventId(from, task);
    const approved = await loadEventHistory(toApprovedEventId(id), this.#parts);
    return approved.event === undefined ? loadEventHistory(id, this.#parts) : approved;
  }

  async #signResult(
    from: string,
    event: MeshEvent,
    { slot, at, result }: NonNullable<Task['done']> & Pick<Task, 'slot'>,
  ): Promise<BorderReply> {
    const { credentials, runtime, texts, loadPatch } = this.#parts;
    const { org: iss, peer } = this.#options;
    const keepDays = this.#retentionDays(from);
    if (at + keepDays * DAY_MS < runtime.wall())
      return refuse(`the result has expired (results are kept for ${plural(keepDays, 'day')})`);
    const credential = credentials.own();
    const { lentTo } = event.data;
    if (credential === undefined || lentTo === undefined) {
      return { type: 'busy', retryAfterMs: BUSY_RETRY_MS, reason: 'this node cannot sign results now' };
    }
    const { cluster, engine, model, agent, usage, durationMs, incomplete } = result;
    const answer = (await texts?.openAnswer(event, result)) ?? result.answer;
    const { task, general, event: digest } = lentTo;
    const baseClaims = { iss, aud: from, task, event: digest, general, cluster };
    const iat = Math.floor(runtime.wall() / 1_000);
    const patchBytes = Buffer.from((await loadPatch?.(event, slot)) ?? '', 'latin1');
    const isSent = patchBytes.length > 0 && patchBytes.length <= BORDER_LIMITS.patchBytes;
    const claims: BorderResult = {
      ...baseClaims,
      answer,
      engine,
      usage,
      durationMs,
      iat,
      ...(model && { model }),
      ...(agent && { agent }),
      ...(incomplete && { incomplete: toSignedIncomplete(incomplete) }),
      ...(isSent && { patch: computeBlobName(patchBytes) }),
    };
    const signed = await credentials.sign(RESULT_TYPE, claims);
    return { type: 'done', signed, peer, credential, ...(isSent && { patch: patchBytes.toString('base64') }) };
  }

  #retentionDays(org: string): number {
    return this.#parts.policy.orgs().find(({ name }) => name === org)?.keepDays ?? DEFAULT_KEEP_DAYS;
  }

  async #handleCancel(from: string, name: string): Promise<BorderReply> {
    const { journal, runtime } = this.#parts;
    const history = await this.#loadHistory(from, name);
    if (history.event === undefined) return { type: 'accepted' };
    const at = timestamp(runtime);
    for (const task of selectTasksForOrder(history, 'cancel')) {
      const records = buildOrderRecords(task, { order: 'cancel', by: `org/${from}`, at });
      await Promise.all(records.map((record) => journal.append(record)));
    }
    return { type: 'accepted' };
  }
}

function refuse(reason: string): BorderReply {
  return { type: 'refused', reason: reason.slice(0, 1_000), final: true };
}
