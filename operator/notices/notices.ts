import { isRowSubject, loadRowCampaigns } from '#agents/automate/campaigns/lookup.ts';
import { loadNotification } from '#agents/investigate/incidents/notifications.ts';
import { loadDecisions } from '#agents/investigate/incidents/queries.ts';
import { CAMPAIGN_TYPE } from '#protocols/display/campaign-rules.ts';
import { asMeshError } from '#protocols/errors.ts';
import type { EventId, PeerId } from '#protocols/ids.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import { isFromSlack } from '#protocols/work/question.ts';
import { rankSeverity, UNKNOWN_SEVERITY } from '#roles/policy/alerts.ts';
import { backoffMs } from '#roles/policy/backoff.ts';
import { rendezvousOwner } from '#roles/policy/rendezvous.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { NoticeProblem } from '#roles/ports/notice-channel.ts';
import type { CommittedRecord, Journal } from '#roles/ports/store/journal.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { SHORT_WAIT_MS } from './alerts/incident-wait.ts';
import { loadThreadMessages } from './alerts/thread-messages.ts';
import { ChannelWriter, type ChannelWriterOptions, type ChannelWriterParts } from './channel-writer.ts';
import { findChangedSubject, listCampaignMessages } from './due/campaigns.ts';
import { listDueMessages } from './due/due-messages.ts';
import { findAffectedEventId, loadRecentEventIds } from './due/recent-events.ts';
import { getMessageRow, MAX_NOTICE_AGE_MS, type Message, type MessageScope } from './message.ts';
import { MAX_NAMED_ALERTS } from './messages/alert-notice.ts';
import { type Job, PostQueue, type Wait } from './post-queue.ts';
import { Sharing, type SharingParts } from './sharing.ts';
import { type ChannelStaff, findStaff } from './staff.ts';

export interface NoticesOptions extends ChannelWriterOptions {
  readonly self: PeerId;
  /** Whether development in a repository requires approval. */
  readonly needsApproval: (repository: string) => boolean;
  readonly dashboardUrl?: string;
  readonly clusterLabel?: string;
}

export interface NoticesParts extends ChannelWriterParts, Pick<SharingParts, 'isShared'> {
  readonly journal: Journal;
  readonly roster: Roster;
}

/**
 * Two aggregators may receive one act from two hooks, and the decision determines whose event counts. Without an
 * orchestrator there is no decision, so the notice waits only this long.
 */
const DECISION_TIMEOUT_MS = 3_000;
const DECISION_POLL_MS = 100;

/** Changes of a large incident are collected for this long before its messages are built. */
const STORM_DELAY_MS = 1_000;
/** The same for the table of a campaign. */
const CAMPAIGN_DELAY_MS = 3_000;
/** A rejected message is tried again while it is due, because somebody may invite the bot or grant a permission. */
const REJECTED_RETRY_MS = { min: 30_000, max: 300_000 } as const;
/** New alerts go before the results of their severity. */
const ANNOUNCEMENT_RANK = 0.5;
/** Whatever is no alert takes its turn with warnings. */
const DEFAULT_RANK = rankSeverity('medium');
/** One more than an alert or a campaign has (T6). */
const ALERT_HOPS = 1;

/**
 * Posts to one channel, one message after the other, the most severe alert first. What is due follows from the records
 * alone, so any node can continue for another; the records of effects ensure that each message is posted once (E2).
 */
export class Notices {
  readonly #options: NoticesOptions;
  readonly #parts: NoticesParts;
  readonly #shutdown = new AbortController();
  readonly #writer: ChannelWriter;
  readonly #sharing: Sharing;
  readonly #startedAt: number;
  /** Events that may have due messages and are not ranked yet, oldest first → whether a scan found them. */
  readonly #affected = new Map<EventId, boolean>();
  /** The same for the subjects of repository events and briefs, whose campaigns are not looked up yet. */
  readonly #affectedRows = new Map<string, boolean>();
  readonly #queue = new PostQueue();
  /** Events that this process stored, for a channel without an id. Another node's copy may be the one that counts. */
  readonly #received = new Set<EventId>();
  #staff: ChannelStaff = { posters: [], expectsDecisions: false };
  #cancelTimer: (() => void) | undefined;
  #isStarted = false;
  #isScanDue = false;
  #working: Promise<void> | undefined;

  constructor(options: NoticesOptions, parts: NoticesParts) {
    this.#options = options;
    this.#parts = parts;
    this.#writer = new ChannelWriter(options, parts, this.#shutdown.signal);
    this.#sharing = new Sharing(options.channel, parts, this.#shutdown.signal, () => this.#scan());
    this.#startedAt = parts.runtime.wall();
    parts.journal.onCommit((entries) => {
      for (const entry of entries) this.#onCommit(entry);
    });
    parts.roster.onChange(() => this.#refreshStaff());
  }

  /** Why the last notice could not be sent, or why the channel gets no results. */
  get problem(): NoticeProblem | undefined {
    return this.#writer.problem ?? this.#sharing.problem;
  }

  /** Resumes notices that an earlier boot left unfinished. */
  start(): void {
    this.#isStarted = true;
    this.#isScanDue = true;
    this.#refreshStaff();
    this.#wake();
  }

  async stop(): Promise<void> {
    this.#shutdown.abort();
    this.#cancelTimer?.();
    await this.#working;
  }

  get #since(): number {
    return this.#parts.runtime.wall() - MAX_NOTICE_AGE_MS;
  }

  get #scope(): MessageScope {
    const { journal, tables, roster, runtime } = this.#parts;
    const times = { since: this.#since, now: runtime.wall(), startedAt: this.#startedAt };
    const { channel } = this.#sharing;
    return { ...this.#options, ...this.#staff, ...times, channel, journal, tables, roster };
  }

  #onCommit({ own, decoded }: CommittedRecord): void {
    const { channel } = this.#options;
    if (!decoded.ok || decoded.record.at < this.#since) return;
    if (channel.id === undefined && !(own && decoded.record.type === 'event')) return;
    if (this.#markRow(findChangedSubject(decoded.record, this.#parts.tables), false)) this.#wake();
    const eventId = findAffectedEventId(decoded.record, channel, this.#parts.tables);
    if (eventId === undefined || this.#affected.has(eventId)) return;
    if (channel.id === undefined) this.#received.add(eventId);
    this.#affected.set(eventId, false);
    this.#wake();
  }

  /** @returns false if the subject is in no campaign's table */
  #markRow(subject: string | undefined, isRepeat: boolean): boolean {
    if (this.#options.channel.id === undefined || !isRowSubject(subject, this.#parts.tables)) return false;
    this.#affectedRows.set(subject, this.#affectedRows.get(subject) || isRepeat);
    return true;
  }

  /** When the posters change, subjects are reassigned, so a scan is due. It also ends waits for a lost orchestrator. */
  #refreshStaff(): void {
    const { id } = this.#options.channel;
    const staff = id === undefined ? this.#staff : findStaff(id, this.#parts.roster.members());
    if (JSON.stringify(staff) === JSON.stringify(this.#staff)) return;
    this.#staff = staff;
    this.#writer.forgetTexts();
    this.#scan();
  }

  #scan(): void {
    this.#isScanDue = true;
    this.#wake();
  }

  #isPoster(job: Job): boolean {
    const { eventId } = job;
    const { self, channel } = this.#options;
    const line = getEventRow(eventId, this.#parts.tables);
    if (channel.id === undefined) return this.#received.has(eventId) || line?.by === self;
    const { posters, answerPosters = [] } = this.#staff;
    if (job.type === 'campaign') return rendezvousOwner(eventId, posters) === self;
    if (isFromSlack(eventId)) return rendezvousOwner(eventId, answerPosters) === self;
    // One node posts all alerts, because their threads and their order span subjects.
    const postsAlerts = rendezvousOwner(channel.id, posters) === self;
    if (isOfThread(job)) return postsAlerts;
    if (line === undefined) return false;
    return isMonitoringAlert(line) ? postsAlerts : rendezvousOwner(line.subject, posters) === self;
  }

  #wake(): void {
    if (!this.#isStarted || this.#working !== undefined || this.#shutdown.signal.aborted) return;
    const { runtime } = this.#parts;
    this.#cancelTimer?.();
    const waitMs =
      this.#isScanDue || this.#affected.size + this.#affectedRows.size > 0
        ? 0
        : this.#queue.getWaitMs(runtime.monotonic());
    if (waitMs === undefined) return;
    if (waitMs > 0) {
      this.#cancelTimer = runtime.after(waitMs, () => this.#wake());
      return;
    }
    this.#working = this.#work()
      .catch((error: unknown) => this.#writer.report(error))
      .finally(() => {
        this.#working = undefined;
        this.#wake();
      });
  }

  /** Runs one job. A record that arrives meanwhile queues the job again. */
  async #work(): Promise<void> {
    const { runtime, tables } = this.#parts;
    if (this.#isScanDue) {
      this.#isScanDue = false;
      const recent = await loadRecentEventIds(this.#options.channel, this.#since, tables);
      for (const id of recent) {
        this.#affected.set(id, true);
        this.#markRow(getEventRow(id, tables)?.subject, true);
      }
    }
    await this.#queueCampaigns();
    await this.#queueAffected();
    const job = this.#queue.take(runtime.monotonic());
    if (job === undefined) return;
    if (this.#isPoster(job)) await this.#sharing.refresh();
    if (job.type === 'campaign') return this.#postCampaign(job);
    const isDone = !this.#isPoster(job) || (isOfThread(job) ? await this.#postThread(job) : await this.#postEvent(job));
    if (isDone) this.#received.delete(job.eventId);
  }

  async #queueAffected(): Promise<void> {
    for (const [eventId, isRepeat] of this.#affected) {
      this.#affected.delete(eventId);
      // A campaign may have no rows.
      if (getEventRow(eventId, this.#parts.tables)?.type === CAMPAIGN_TYPE) this.#queueCampaign(eventId, isRepeat);
      const alert = await loadNotification(eventId, this.#parts);
      this.#queue.add({
        type: 'event',
        eventId,
        rank: alert ? rankSeverity(alert.event.severity ?? UNKNOWN_SEVERITY) + ANNOUNCEMENT_RANK : DEFAULT_RANK,
        isRepeat,
      });
    }
  }

  /** @returns false if the job is queued again */
  async #postEvent(job: Job): Promise<boolean> {
    const { runtime } = this.#parts;
    const { eventId, rank, attempts = 0 } = job;
    const history = await loadEventHistory(eventId, this.#parts);
    const { event, receivedAt = 0, act, distribution } = history;
    const { messages, threads = [], waitMs, nextDueMs } = await listDueMessages(history, this.#scope);
    if (waitMs !== undefined) {
      this.#queue.add({ ...job, wait: this.#waitFor(waitMs > SHORT_WAIT_MS ? 'records' : 'moment', waitMs) });
      return false;
    }
    if (job.type === 'event') {
      if (nextDueMs !== undefined) this.#queue.add({ ...job, attempts: 0, wait: this.#waitFor('records', nextDueMs) });
      for (const id of threads) await this.#queueThread(id, job);
    }
    if (event === undefined || messages.length === 0) return true;
    if (job.type === 'event' && threads.length > 0) {
      this.#queue.add({ ...job, type: 'results', rank: rank - ANNOUNCEMENT_RANK });
      return true;
    }
    // The clock of the node that received the event may be ahead.
    const mayWait =
      runtime.wall() < receivedAt + DECISION_TIMEOUT_MS && attempts * DECISION_POLL_MS < DECISION_TIMEOUT_MS;
    if (act === undefined || distribution !== undefined || !mayWait)
      return this.#postAll(job, messages, event.hops + 1);
    this.#queue.putBack({ ...job, attempts: attempts + 1, wait: this.#waitFor('channel', DECISION_POLL_MS) });
    return false;
  }

  async #queueCampaigns(): Promise<void> {
    for (const [subject, isRepeat] of this.#affectedRows) {
      this.#affectedRows.delete(subject);
      for (const { id } of await loadRowCampaigns(subject, this.#parts, this.#since)) this.#queueCampaign(id, isRepeat);
    }
  }

  #queueCampaign(eventId: EventId, isRepeat: boolean): void {
    const wait = this.#waitFor('records', CAMPAIGN_DELAY_MS);
    this.#queue.add({ type: 'campaign', eventId, rank: rankSeverity('info'), isRepeat, wait });
  }

  async #postCampaign(job: Job): Promise<void> {
    const messages = this.#isPoster(job) ? await listCampaignMessages(job.eventId, this.#scope) : [];
    if (await this.#postAll(job, messages, ALERT_HOPS)) await this.#edit(job, messages);
  }

  async #queueThread(id: EventId, { rank, isRepeat }: Job): Promise<void> {
    const isStorm = (await loadDecisions(id, this.#parts.tables)).length > MAX_NAMED_ALERTS;
    this.#queue.add({
      type: 'thread',
      eventId: id,
      rank,
      isRepeat,
      wait: this.#waitFor('records', isStorm ? STORM_DELAY_MS : 0),
    });
  }

  /** Posts what is missing from a thread of alerts, and edits what is outdated. */
  async #postThread(job: Job): Promise<boolean> {
    const { announcements, end, lists, waitMs } = await loadThreadMessages(job.eventId, this.#scope);
    if (job.type === 'lists') return (await this.#postAll(job, lists, ALERT_HOPS)) && this.#edit(job, lists);
    const again = { ...job, attempts: 0, wait: undefined };
    const isPosted = (message: Message) => getMessageRow(message, this.#parts.tables)?.done !== undefined;
    if (!announcements.every(isPosted)) {
      // What comes next depends on the record of this message. One that the service rejects is not tried again at once.
      if ((await this.#postAll(job, announcements, ALERT_HOPS)) && announcements.every(isPosted))
        this.#queue.add(again);
      return false;
    }
    if (waitMs !== undefined) this.#queue.add({ ...again, wait: this.#waitFor('records', waitMs) });
    // Long lists must not delay other severe alerts.
    if (lists.length > 0) this.#queue.add({ ...again, type: 'lists', rank: Math.min(job.rank, DEFAULT_RANK) });
    await this.#edit(job, [...announcements, ...end]);
    return this.#postAll(job, end, ALERT_HOPS);
  }

  /** @returns false if the job is queued again */
  async #edit(job: Job, messages: readonly Message[]): Promise<boolean> {
    const until = await this.#writer.refresh(messages, ALERT_HOPS);
    if (until !== undefined) this.#queue.add({ ...job, attempts: 0, wait: { cause: 'records', until } });
    return until === undefined;
  }

  /** @returns false if the job is queued again, after an error or to let a more severe alert go first */
  async #postAll(job: Job, messages: readonly Message[], hops: number): Promise<boolean> {
    const { tables, runtime } = this.#parts;
    for (const message of messages) {
      const known = getMessageRow(message, tables);
      if (known?.done !== undefined) continue;
      await this.#writer.awaitTurn();
      if (this.#shutdown.signal.aborted) return false;
      await this.#queueAffected();
      if (this.#queue.hasReadyAbove(job.rank, runtime.monotonic())) {
        this.#queue.putBack({ ...job, wait: undefined });
        return false;
      }
      try {
        await this.#writer.post(message, { hops, isRepeat: job.isRepeat });
      } catch (error) {
        if (this.#shutdown.signal.aborted) return false;
        this.#writer.report(error, job.eventId);
        const { retryable, retryAt } = asMeshError(error);
        if (!retryable) {
          this.#retryRejected(job);
          continue;
        }
        this.#retry(job, retryAt, message.key !== undefined || known !== undefined);
        return false;
      }
    }
    return true;
  }

  /** @param needsLookup whether a rate limit may be on reading the channel, which other messages do not need */
  #retry(job: Job, retryAt: number | undefined, needsLookup: boolean): void {
    const { runtime } = this.#parts;
    const attempts = retryAt === undefined ? (job.attempts ?? 0) + 1 : 0;
    const wait =
      retryAt === undefined
        ? this.#waitFor('channel', backoffMs(attempts, runtime.random()))
        : this.#waitFor(needsLookup ? 'lookup' : 'channel', retryAt - runtime.wall());
    this.#queue.putBack({ ...job, attempts, wait });
  }

  /** Each attempt writes a record, so they become rarer as the event ages. */
  #retryRejected(job: Job): void {
    const { runtime, tables } = this.#parts;
    const ageMs = runtime.wall() - (getEventRow(job.eventId, tables)?.at ?? 0);
    const waitMs = Math.min(REJECTED_RETRY_MS.max, Math.max(REJECTED_RETRY_MS.min, ageMs / 10));
    this.#queue.addRejected(job, runtime.monotonic() + waitMs);
  }

  #waitFor(cause: Wait['cause'], ms: number): Wait {
    return { cause, until: this.#parts.runtime.monotonic() + ms };
  }
}

function isOfThread({ type }: Job): boolean {
  return type === 'thread' || type === 'lists';
}
