import { hasCode } from '#protocols/errors.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { CircuitStatus, NodeCard, OfferedGeneral } from '#protocols/presence.ts';
import type { Offer, OfferReply } from '#protocols/work/dispatch.ts';
import { parseForgeCommand } from '#protocols/work/thread-command.ts';
import { isFiringAlert } from '../../policy/alerts.ts';
import { isInteractive } from '../../policy/priority.ts';
import type { Runtime } from '../../ports/runtime.ts';
import type { AppliedGenerals } from '../offers/applied-generals.ts';
import { type AdmissionState, admit } from './admission.ts';
import type { CircuitBreaker } from './breaker.ts';
import { type Attempts, type Inbox, type InboxTask, taskKey } from './inbox.ts';
import type { InboxJob } from './inbox-job.ts';
import type { QueueItem, TaskQueue } from './queue.ts';
import { Screening, type ScreeningParts } from './screening.ts';
import type { TaskStats } from './stats.ts';

export interface OfferIntakeOptions {
  readonly self: Pick<NodeCard, 'cluster' | 'tools'>;
  /** The list may change. */
  readonly generals: readonly OfferedGeneral[];
}

export interface QuotaPauses {
  /** Set while the quota at the general's org is used up. Times are wall-clock milliseconds. */
  pauseOf?(general: string): { readonly since: number; readonly retryAt: number } | undefined;
}

export interface OfferIntakeParts extends ScreeningParts {
  readonly runtime: Pick<Runtime, 'log' | 'wall'>;
  readonly inbox: Inbox;
  /** Everything in the inbox, by event and slot. */
  readonly jobs: ReadonlyMap<string, InboxJob>;
  readonly queue: Pick<TaskQueue<QueueItem>, 'held'>;
  readonly breaker: CircuitBreaker;
  readonly stats: TaskStats;
  readonly applied?: Pick<AppliedGenerals, 'decline' | 'chooseSet' | 'isPaused'>;
  readonly borrowed?: QuotaPauses;
  /** The services that failed their last probe, by endpoint. */
  readonly endpointOutages?: ReadonlyMap<string, { readonly since: number }>;
  /** False while this node is too low on resources for new work (I4). */
  readonly mayAccept?: () => boolean;
  /** Continues a task of the inbox, unless it runs already. */
  readonly takeUp: (task: InboxTask) => Promise<void>;
  /** Takes a place for a new task before it returns, and resolves when the task's record is synced. */
  readonly accept: (task: InboxTask) => Promise<void>;
}

const OUT_OF_TURN: OfferReply = { type: 'refuse', reason: 'an earlier task of the subject goes first', final: false };
/** A quota may be raised, or a service started, at any time, so owners retry soon. */
const PAUSE_RETRY_MS = 5_000;

/** Decides which offers this node accepts. A duplicate that arrives meanwhile gets the same reply. */
export class OfferIntake {
  phase: Exclude<AdmissionState['phase'], 'crowded'> = 'starting';
  readonly #options: OfferIntakeOptions;
  readonly #parts: OfferIntakeParts;
  readonly #screening: Screening;
  readonly #deciding = new Map<string, Promise<OfferReply>>();

  constructor(options: OfferIntakeOptions, parts: OfferIntakeParts) {
    this.#options = options;
    this.#parts = parts;
    this.#screening = new Screening(parts);
  }

  async decide(from: PeerId, offer: Offer): Promise<OfferReply> {
    const key = taskKey(offer);
    const reply = this.#deciding.get(key) ?? this.#decide(from, offer);
    this.#deciding.set(key, reply);
    return reply.finally(() => this.#deciding.delete(key));
  }

  /** Whether a task that has waited in the queue may begin, or must go back to its owner. */
  async mayBegin(task: InboxTask): Promise<boolean> {
    // An earlier task of the subject may have left findings, which only the service can settle.
    return (await this.#isInTurn(task)) && (!task.isExempt || this.#isExempt(task));
  }

  /** Returns what is known to prevent the general's tasks, without any of them failing. */
  findPause(general: string): CircuitStatus | undefined {
    const { borrowed, endpointOutages, runtime } = this.#parts;
    const quota = borrowed?.pauseOf?.(general);
    if (quota !== undefined) return { since: quota.since, retryAt: quota.retryAt, service: 'quota' };
    const outage = endpointOutages?.get(this.#findGeneral(general)?.endpoint ?? '');
    return (
      outage && {
        since: Math.round(outage.since),
        retryAt: Math.round(runtime.wall() + PAUSE_RETRY_MS),
        service: 'endpoint',
      }
    );
  }

  async #decide(from: PeerId, offer: Offer): Promise<OfferReply> {
    const { inbox } = this.#parts;
    const existing = await inbox.find(offer);
    if (existing !== undefined) await this.#parts.takeUp(existing);
    // This offer repeats an earlier one and gets the same answer.
    if (existing !== undefined || (await inbox.hasEnded(offer))) return { type: 'accept' };
    const isExempt = await this.#isExempt(offer);
    if (offer.after !== undefined && !(await this.#isInTurn(offer))) return OUT_OF_TURN;
    const { begun, spent } = await inbox.loadAttempts(offer);
    const attempts = { begun: Math.max(begun, offer.attempts), spent };
    // No await between reading the state and reserving capacity.
    const state = this.#admissionState(offer);
    const circuit = attempts.begun === 0 && this.#findsLeads(offer, state) ? undefined : state.circuit;
    const reply = this.#parts.applied?.decline(offer) ?? admit(offer, { ...state, circuit, isExempt });
    return reply.type === 'accept' ? this.#accept(from, offer, attempts, isExempt) : reply;
  }

  async #accept(from: PeerId, offer: Offer, attempts: Attempts, isExempt: boolean): Promise<OfferReply> {
    const { eventId, slot, general, subject, number, priority, model, team, actorPermission, event } = offer;
    const offered = { eventId, slot, general, subject, number, priority, model, team, actorPermission, event };
    const definitions = this.#parts.applied?.chooseSet(offer)?.stamp;
    try {
      await this.#parts.accept({ ...offered, after: offer.after, definitions, owner: from, isExempt, ...attempts });
    } catch (error) {
      if (!hasCode(error, 'record-too-large')) throw error;
      return { type: 'refuse', reason: error.message, final: true };
    }
    return { type: 'accept' };
  }

  /** The owner sends the tasks of a subject ahead, and may not know yet that an earlier one must be repeated (W2). */
  async #isInTurn({ after, slot }: Pick<InboxTask, 'after' | 'slot'>): Promise<boolean> {
    if (after === undefined) return true;
    const { jobs, inbox } = this.#parts;
    const earlier = { eventId: after, slot };
    return jobs.get(taskKey(earlier))?.hasFailed === false || (await inbox.findEnd(earlier)) !== undefined;
  }

  /** Whether the task will not call its general's service. A pause for another cause, such as the forge, holds every task. */
  async #isExempt(task: Offer | InboxTask): Promise<boolean> {
    // A command needs no model either, so it waits neither for investigations nor for the end of an outage.
    if (parseForgeCommand(task.event) !== undefined) return this.phase === 'open';
    const general = this.#findGeneral(task.general);
    const { service = 'endpoint' } = this.#parts.breaker.statusOf(task.general) ?? {};
    return this.phase === 'open' && service === 'endpoint' && this.#screening.isExempt(task, general);
  }

  /** An investigation starts once even while the model is down, because its leads need none (W15). */
  #findsLeads({ general, event }: Offer, { circuit }: AdmissionState): boolean {
    const hasCluster = this.#options.self.tools?.includes('kubernetes') === true;
    return circuit?.away === 'model' && hasCluster && hasTrait(general, 'investigates-alerts') && isFiringAlert(event);
  }

  #admissionState(offer: Offer): AdmissionState {
    const { general, event } = offer;
    const { self, generals } = this.#options;
    const { queue, stats, runtime, mayAccept } = this.#parts;
    return {
      cluster: self.cluster,
      generals,
      held: queue.held(general),
      competing: isInteractive(offer) ? queue.held(general, isInteractive) : undefined,
      phase: this.phase === 'open' && mayAccept?.() === false ? 'crowded' : this.phase,
      now: runtime.wall(),
      latencyMs: stats.of(general).latencyMs,
      circuit: this.#circuitState(general, event.repository),
    };
  }

  #circuitState(general: string, repository: string): AdmissionState['circuit'] {
    const { breaker } = this.#parts;
    const pause = this.findPause(general);
    if (pause !== undefined) return { ms: PAUSE_RETRY_MS, away: pause.service };
    const ms = breaker.msUntilProbe(general, repository);
    return ms === undefined ? undefined : { ms, away: breaker.statusOf(general)?.service };
  }

  #findGeneral(general: string): OfferedGeneral | undefined {
    return this.#options.generals.find(({ name }) => name === general);
  }
}
