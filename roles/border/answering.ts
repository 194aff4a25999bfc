import { blobNameOf } from '../../protocols/blob-name.ts';
import {
  BORDER_LIMITS,
  type BorderOffer,
  type BorderReply,
  type BorderRequest,
  type BorderResult,
  digestOfShared,
  OFFER_TYPE,
  OfferClaimsSchema,
  RESULT_TYPE,
} from '../../protocols/border.ts';
import { hasCode } from '../../protocols/errors.ts';
import type { MeshEvent } from '../../protocols/event.ts';
import type { PeerId, SlotId } from '../../protocols/ids.ts';
import { approvedIdOf, lentEventId } from '../../protocols/lent-work.ts';
import { APPROVAL_GENERAL } from '../../protocols/reserved-names.ts';
import { DAY_MS, timestamp } from '../../protocols/time.ts';
import { orderRecords } from '../policy/session-order.ts';
import type { Credentials, Holder } from '../ports/credentials.ts';
import type { Journal } from '../ports/journal.ts';
import type { OrgPolicy } from '../ports/org-policy.ts';
import { pause } from '../ports/pause.ts';
import type { Runtime } from '../ports/runtime.ts';
import type { Tables } from '../ports/tables.ts';
import { loadStory } from '../replica/queries/event-histories.ts';
import type { LentTexts } from '../replica/queries/lent-texts.ts';
import { orderedTasks } from '../replica/queries/session-orders.ts';
import { isEnded, type Story, type Task } from '../replica/tables/event-history.ts';
import { placesOf } from '../replica/tables/places.ts';
import { getRow } from '../replica/tables/rows.ts';
import { lentEventOf } from './lent-event.ts';
import type { OfferCounter } from './offer-counter.ts';
import { type Quotas, sizeOf } from './quotas.ts';

type Generals = Extract<BorderReply, { type: 'generals' }>['generals'];

export interface AnsweringOptions {
  /** This org. */
  readonly org: string;
  readonly peer: PeerId;
}

export interface AnsweringParts {
  readonly policy: Pick<OrgPolicy, 'accept' | 'isAccepted' | 'orgs'>;
  readonly quotas: Pick<Quotas, 'problemOf' | 'workingFor' | 'count' | 'forget'>;
  readonly credentials: Pick<Credentials, 'own' | 'sign' | 'check' | 'open'>;
  /** Returns what the generals of this org can do now, for each cluster. */
  readonly generals: () => Generals;
  /** False while this node has too little room for new work (I4). Default: always true. */
  readonly mayAccept?: () => boolean;
  /** Has the node that counts for the other org decide; undefined if that is this one. Default: it is. */
  readonly pass?: OfferCounter['pass'];
  /** Encrypts what other orgs send. Absent: records hold it like all other texts. */
  readonly texts?: Pick<LentTexts, 'seal' | 'answerOf'>;
  /** Returns the patch of the coding agent that did a task; each character is one byte. Default: there is none. */
  readonly patchOf?: (event: MeshEvent, slot: SlotId) => Promise<string | undefined>;
  /** Answers an org that needs the code of a task which it does for this one. Default: it gets none. */
  readonly codeFor?: (org: string, task: string) => Promise<BorderReply>;
  /** Returns 32 random bytes. */
  readonly newKey: () => Uint8Array;
  /** Takes in an event, unless it is known. Resolves once it is on disk. */
  readonly store: (event: MeshEvent) => Promise<void>;
  readonly journal: Journal;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall' | 'monotonic' | 'after'>;
}

type Caller = Pick<Holder, 'org' | 'peer'>;

const KEEP_DAYS = 7;
/** Pause before a task is looked at again while another org waits for its end. */
const LOOK_AGAIN_MS = 500;
/** How long a record needs at most from one node to another. */
const ARRIVES_MS = 5_000;
const LOOK_FOR_MS = 50;
/** Pause before the next offer while no general has room. */
const SOON_MS = 30_000;

/**
 * Answers what another org asks (W7). The policy decides first, then the quota, and only then is anything stored. An
 * accepted task is an event of this org, so it survives the node and its own generals work on it.
 */
export class Answering {
  readonly #options: AnsweringOptions;
  readonly #parts: AnsweringParts;

  constructor(options: AnsweringOptions, parts: AnsweringParts) {
    this.#options = options;
    this.#parts = parts;
  }

  async answer({ org, peer }: Holder, request: BorderRequest, signal: AbortSignal): Promise<BorderReply> {
    switch (request.type) {
      case 'generals':
        return { type: 'generals', generals: this.#generalsFor(org) };
      case 'offer':
        return this.#offered({ org, peer }, request, signal);
      case 'result':
        return this.#resultOf(org, request.task, signal);
      case 'cancel':
        return this.#cancelled(org, request.task);
      case 'code':
        return this.#parts.codeFor?.(org, request.task) ?? refused('no code is shared here');
    }
  }

  #generalsFor(org: string): Generals {
    return this.#parts.generals().filter(({ name }) => this.#parts.policy.isAccepted(org, name));
  }

  async #offered(from: Caller, offer: BorderOffer, signal: AbortSignal): Promise<BorderReply> {
    const decision = this.#parts.policy.accept(from.org, offer);
    if (!decision.allowed) return refused(decision.reason);
    if (this.#has(from.org, offer)) return { type: 'accepted' };
    const reply = await this.#parts.pass?.(from, offer);
    if (reply === undefined) return this.decide(from, offer);
    if (reply.type === 'accepted') await this.#arrived(from.org, offer, signal);
    return reply;
  }

  /** Waits until the accepted task is known here too: the other org asks this node for the result. */
  async #arrived(from: string, offer: BorderOffer, signal: AbortSignal): Promise<void> {
    const { runtime } = this.#parts;
    const until = runtime.monotonic() + ARRIVES_MS;
    while (!this.#has(from, offer) && runtime.monotonic() < until && !signal.aborted) {
      await pause(runtime, LOOK_FOR_MS, signal);
    }
  }

  #has(from: string, { task }: BorderOffer): boolean {
    return getRow(this.#parts.tables, 'ids', lentEventId(from, task)) !== undefined;
  }

  /** Decides about an offer as the node that counts what the other org uses. */
  async decide({ org: from, peer }: Caller, offer: BorderOffer): Promise<BorderReply> {
    const { policy, runtime } = this.#parts;
    const decision = policy.accept(from, offer);
    if (!decision.allowed) return refused(decision.reason);
    if (this.#has(from, offer)) return { type: 'accepted' };
    if (offer.deadline <= runtime.wall()) return refused('its deadline has passed');
    if (this.#parts.mayAccept?.() === false) return { type: 'busy', retryAfterMs: SOON_MS };
    return (
      (await this.#misSigned(from, peer, offer)) ??
      this.#fullFor(from, offer) ??
      this.#shortOf(from, offer) ??
      this.#take(from, lentEventOf(offer, { ...decision, from, peer, org: this.#options.org }))
    );
  }

  /** Declines a request unless its signature proves that this node of the org asks for exactly this. */
  async #misSigned(
    from: string,
    peer: PeerId,
    { proof, task, general, event }: BorderOffer,
  ): Promise<BorderReply | undefined> {
    if (proof === undefined) return undefined;
    const { credentials } = this.#parts;
    const misSigned = refused('the request is signed for something else, or by another node');
    try {
      const { org } = await credentials.check(proof.credential, peer);
      const { data = {} } = OfferClaimsSchema.safeParse(await credentials.open(proof.signed, OFFER_TYPE, peer));
      const expected = { iss: from, aud: this.#options.org, task, general, event: digestOfShared(event) };
      const isSame = Object.entries(expected).every(([name, value]) => Object(data)[name] === value);
      return org === from && isSame ? undefined : misSigned;
    } catch (error) {
      if (hasCode(error, 'signature-refused')) return misSigned;
      // Another credential, or a clock that is corrected, can change this.
      if (hasCode(error, 'credential-refused')) {
        return { type: 'busy', retryAfterMs: SOON_MS, reason: error.message.slice(0, 1_000) };
      }
      throw error;
    }
  }

  /** Each org, and this one, has an equal share of a general, so that none keeps the others waiting. */
  #fullFor(from: string, { general }: BorderOffer): BorderReply | undefined {
    const { policy, quotas } = this.#parts;
    const places = this.#parts.generals().filter(({ name }) => name === general);
    const busy = { type: 'busy', retryAfterMs: SOON_MS } as const;
    if (places.length === 0) return { ...busy, reason: `no node offers ${general}` };
    const capacity = places.reduce((sum, each) => sum + each.capacity, 0);
    const share = Math.max(1, Math.floor(capacity / (policy.orgs().length + 1)));
    return quotas.workingFor(from) < share ? undefined : { ...busy, reason: `${share} tasks are under way` };
  }

  #shortOf(from: string, { event }: BorderOffer): BorderReply | undefined {
    const { quotas, runtime } = this.#parts;
    const problem = quotas.problemOf(from, sizeOf(event));
    if (problem?.until === undefined) return problem && refused(problem.reason);
    return { type: 'busy', retryAfterMs: Math.ceil(problem.until - runtime.wall()), reason: problem.reason };
  }

  async #take(from: string, offered: MeshEvent): Promise<BorderReply> {
    const { quotas, store, texts, newKey } = this.#parts;
    quotas.count(offered);
    const event = (await texts?.seal(offered, newKey(), this.#keepDaysOf(from))) ?? offered;
    try {
      await store(event);
      return { type: 'accepted' };
    } catch (error) {
      quotas.forget(event);
      if (hasCode(error, 'record-too-large')) return refused(error.message);
      throw error;
    }
  }

  /** Waits for the end of the task, but not longer than the other org does. */
  async #resultOf(from: string, task: string, signal: AbortSignal): Promise<BorderReply> {
    const { runtime } = this.#parts;
    const until = runtime.monotonic() + BORDER_LIMITS.waitMs;
    let known = this.#recordsOf(from, task);
    let reply = await this.#stateOf(from, task);
    while (reply.type === 'open' && runtime.monotonic() < until && !signal.aborted) {
      await pause(runtime, LOOK_AGAIN_MS, signal);
      const now = this.#recordsOf(from, task);
      if (now !== known) reply = await this.#stateOf(from, task);
      known = now;
    }
    return reply;
  }

  /** Number of records about the task. Nothing has changed while it stays the same. */
  #recordsOf(from: string, task: string): number {
    const id = lentEventId(from, task);
    const { tables } = this.#parts;
    return placesOf(id, tables).length + placesOf(approvedIdOf(id), tables).length;
  }

  async #stateOf(from: string, name: string): Promise<BorderReply> {
    const { event, tasks } = await this.#storyOf(from, name);
    if (event === undefined) return { type: 'refused', reason: 'there is no such task', final: false };
    const [task] = tasks;
    const isQuestion = event.data.asked?.generals?.includes(APPROVAL_GENERAL) === true;
    if (task === undefined || !isEnded(task)) return { type: 'open', state: isQuestion ? 'waiting' : 'running' };
    // The reasons may name services of this org.
    if (task.done === undefined) return { type: 'failed', reason: `${task.general} could not do it` };
    if (isQuestion) return refused(`a person of ${this.#options.org} denied it`);
    return this.#done(from, event, { slot: task.slot, ...task.done });
  }

  /** Returns the story of the task, or that of the question to a person before it. */
  async #storyOf(from: string, task: string): Promise<Story> {
    const id = lentEventId(from, task);
    const approved = await loadStory(approvedIdOf(id), this.#parts);
    return approved.event === undefined ? loadStory(id, this.#parts) : approved;
  }

  async #done(
    from: string,
    event: MeshEvent,
    { slot, at, result }: NonNullable<Task['done']> & Pick<Task, 'slot'>,
  ): Promise<BorderReply> {
    const { credentials, runtime, texts, patchOf } = this.#parts;
    const { org: iss, peer } = this.#options;
    const keepDays = this.#keepDaysOf(from);
    if (at + keepDays * DAY_MS < runtime.wall()) return refused(`results are kept for ${keepDays} days`);
    const credential = credentials.own();
    const { lentTo } = event.data;
    if (credential === undefined || lentTo === undefined) {
      return { type: 'busy', retryAfterMs: SOON_MS, reason: 'this node cannot sign results now' };
    }
    const { cluster, engine, model, agent, usage, durationMs } = result;
    const answer = (await texts?.answerOf(event, result)) ?? result.answer;
    const { task, general, event: digest } = lentTo;
    const about = { iss, aud: from, task, event: digest, general, cluster };
    const iat = Math.floor(runtime.wall() / 1_000);
    const made = Buffer.from((await patchOf?.(event, slot)) ?? '', 'latin1');
    const isSent = made.length > 0 && made.length <= BORDER_LIMITS.patchBytes;
    const claims: BorderResult = {
      ...about,
      answer,
      engine,
      usage,
      durationMs,
      iat,
      ...(model && { model }),
      ...(agent && { agent }),
      ...(isSent && { patch: blobNameOf(made) }),
    };
    const signed = await credentials.sign(RESULT_TYPE, claims);
    return { type: 'done', signed, peer, credential, ...(isSent && { patch: made.toString('base64') }) };
  }

  #keepDaysOf(org: string): number {
    return this.#parts.policy.orgs().find(({ name }) => name === org)?.keepDays ?? KEEP_DAYS;
  }

  async #cancelled(from: string, name: string): Promise<BorderReply> {
    const { journal, runtime } = this.#parts;
    const story = await this.#storyOf(from, name);
    if (story.event === undefined) return { type: 'accepted' };
    const at = timestamp(runtime);
    for (const task of orderedTasks(story, 'cancel')) {
      const records = orderRecords(task, { order: 'cancel', by: `org/${from}`, at });
      await Promise.all(records.map((record) => journal.append(record)));
    }
    return { type: 'accepted' };
  }
}

function refused(reason: string): BorderReply {
  return { type: 'refused', reason: reason.slice(0, 1_000), final: true };
}
