import { BoundedMap } from '#lib/bounded-map.ts';
import { errorMessage, hasCode, restoreError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { computeDigest, type EventId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { DAY_MS, HOUR_MS, timestamp } from '#protocols/time.ts';
import { buildQuestionId, MAX_QUESTION_CHARS, SLACK_CONVERSATION } from '#protocols/work/question.ts';
import { describeAbsence } from '#roles/policy/asking/addressing.ts';
import { listAddressees } from '#roles/policy/asking/directory.ts';
import type { ChatMentions, Mention } from '#roles/ports/chat-mentions.ts';
import type { Ingest } from '#roles/ports/ingest.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { loadDirectoryFacts } from '#roles/replica/queries/questions.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { recordOperatorAction } from '../../people/operator-actions.ts';
import { type AskParts, createQuestionEvent } from '../ask.ts';
import { digestHalf } from '../conversation.ts';
import { parseAddress, resolveWaiting } from './address.ts';
import { findStoredCommand, formatHelp, parseCommand, prepareCommand } from './commands.ts';
import type { AskingGate, Refusal } from './gate.ts';
import { loadThread } from './thread.ts';

export interface IntakeOptions {
  readonly self: NodeCard;
  readonly clusterLabel?: string;
}

export interface IntakeParts extends AskParts {
  readonly chat: ChatMentions;
  readonly gate: Pick<AskingGate, 'authorise'>;
  readonly ingest: Pick<Ingest, 'admit'>;
  readonly redact: Redact;
  readonly runtime: Runtime;
}

export const MAX_QUESTIONS_PER_HOUR = 100;
/** Slack retries for a day at most. Editing an older message must not ask again after its event has expired. */
export const MAX_MENTION_AGE_MS = DAY_MS;
/** Slack repeats a mention that is not acknowledged within three seconds. */
export const THREAD_READ_MS = 2_000;
const MAX_REMEMBERED_HINTS = 1_000;

/** Turns the mentions of listed people into operators' questions and commands (T15). */
export class MentionIntake {
  readonly #options: IntakeOptions;
  readonly #parts: IntakeParts;
  /** Channel → the times of its recent questions, on any aggregator. */
  readonly #recent = new Map<string, Map<EventId, number>>();
  /** Monotonic times. */
  readonly #hinted = new BoundedMap<string, number>(MAX_REMEMBERED_HINTS);

  constructor(options: IntakeOptions, parts: IntakeParts) {
    this.#options = options;
    this.#parts = parts;
    parts.journal.onCommit((entries) => {
      for (const { decoded } of entries) {
        if (!decoded.ok || decoded.record.type !== 'event') continue;
        const { event, at } = decoded.record;
        if (event.data.question?.thread) this.#listRecent(event.data.question.thread.channel).set(event.id, at);
      }
    });
  }

  /** Resolves when the mention may be acknowledged: it is stored (I1), or it is no question. */
  async take(mention: Mention, signal: AbortSignal): Promise<void> {
    const { chat, ingest, runtime } = this.#parts;
    if (runtime.wall() - mention.at > MAX_MENTION_AGE_MS) return;
    const conversation = SLACK_CONVERSATION + digestHalf(mention.channel, mention.root);
    const unique = conversation + digestHalf(mention.channel, mention.id);
    const { event: known } = await loadEventHistory(buildQuestionId(unique), this.#parts);
    const event =
      known ??
      (await findStoredCommand(mention, this.#parts)) ??
      (await this.#prepare(mention, { conversation, unique }, signal));
    if ('hint' in event) return this.#hint(mention, event, signal);

    const command = event.id === buildQuestionId(unique) ? undefined : parseCommand(mention);
    const asked =
      command === undefined ? { question: event.data.question?.text, ...event.data.asked } : event.data.facts;
    // A replay keeps the actor of its alert.
    const by = command === 'investigate' ? await this.#describeAuthor(mention) : event.actor;
    const action = {
      name: command ?? 'ask',
      by,
      request: { ...asked, channel: mention.channel },
      answer: { eventId: event.id, subject: event.subject },
    };
    const [outcome] = await Promise.all([
      ingest.admit({ status: 'event', event, mac: computeDigest([event.id]) }, 'slack'),
      recordOperatorAction(action, this.#parts, unique),
    ]);
    if (outcome.status === 'refused') throw restoreError(outcome.code, outcome.facts);
    this.#inBackground('cannot react to a question in Slack', chat.react(mention, signal));
  }

  async #prepare(
    mention: Mention,
    { conversation, unique }: { readonly conversation: string; readonly unique: string },
    signal: AbortSignal,
  ): Promise<MeshEvent | Refusal> {
    const { self, clusterLabel } = this.#options;
    const { chat, runtime } = this.#parts;
    const allowed = await this.#parts.gate.authorise(mention, signal);
    if ('hint' in allowed) return allowed;
    if (parseCommand(mention) === 'help') return { hint: formatHelp(allowed) };
    const named = parseAddress(mention.text);
    if (named.question === '' || named.question.length > MAX_QUESTION_CHARS)
      return {
        hint: `Write a question of at most ${MAX_QUESTION_CHARS} characters. To choose who answers, begin it with cluster:NAME or general:NAME.`,
      };
    const [id, at, recent] = [buildQuestionId(unique), timestamp(runtime), this.#listRecent(mention.channel)];
    if (!recent.has(id) && recent.size >= MAX_QUESTIONS_PER_HOUR)
      return {
        hint: `This channel has reached its limit of ${MAX_QUESTIONS_PER_HOUR} questions an hour. Ask again later.`,
        isLasting: true,
      };
    const describeAuthor = () => this.#describeAuthor(mention);
    // Reserved before the first await, so that a burst cannot pass the limit.
    recent.set(id, at);
    const command = await prepareCommand(mention, allowed, self, { ...this.#parts, describeAuthor });
    if (command !== undefined) {
      recent.delete(id);
      return command;
    }

    const deadline = new AbortController();
    const cancel = runtime.after(THREAD_READ_MS, () => deadline.abort());
    const [thread, by, facts] = await Promise.all([
      loadThread(
        mention,
        conversation,
        { ...this.#parts, clusterLabel, channelName: allowed.name, labels: allowed.labels },
        deadline.signal,
      ),
      chat.describeUser(mention.user, deadline.signal),
      loadDirectoryFacts(self.org, this.#parts),
    ]).finally(cancel);
    const served = listAddressees(facts).flatMap(({ cluster }) => cluster ?? []);
    const { earlier, unread, general, about } = thread;
    const request = { general, clusters: thread.chooseClusters(served), ...named, by };
    try {
      const { asked, absent } = resolveWaiting(request, self, facts);
      const { channel, root, id: message } = mention;
      const notAsked = absent.length > 0 ? { notAsked: absent.map(describeAbsence) } : {};
      const place = { entry: allowed.entry, channel, root, message, ...notAsked, ...(unread && { unread }) };
      return createQuestionEvent(request, asked, { org: self.org, at, unique, earlier, thread: place, about });
    } catch (error) {
      if (!hasCode(error, 'nobody-to-ask')) throw error;
      recent.delete(id);
      return { hint: `${errorMessage(error)}. Edit your message to ask again.` };
    }
  }

  #describeAuthor({ user }: Mention): Promise<string> {
    const deadline = new AbortController();
    const cancel = this.#parts.runtime.after(THREAD_READ_MS, () => deadline.abort());
    return this.#parts.chat.describeUser(user, deadline.signal).finally(cancel);
  }

  #listRecent(channel: string): Map<EventId, number> {
    const recent = this.#recent.getOrInsertComputed(channel, () => new Map<EventId, number>());
    for (const [id, at] of recent) if (at < this.#parts.runtime.wall() - HOUR_MS) recent.delete(id);
    return recent;
  }

  #hint(mention: Mention, { hint, isLasting }: Refusal, signal: AbortSignal): void {
    const { chat, runtime } = this.#parts;
    const key = [mention.channel, mention.user, isLasting ? '' : mention.id, hint].join(' ');
    if (runtime.monotonic() < (this.#hinted.get(key) ?? Number.NEGATIVE_INFINITY) + HOUR_MS) return;
    this.#hinted.set(key, runtime.monotonic());
    this.#inBackground('cannot send a hint in Slack', chat.hint(mention, hint, signal));
  }

  #inBackground(failure: string, work: Promise<void>): void {
    work.catch((error: unknown) => this.#parts.runtime.log.warn({ problem: errorMessage(error) }, failure));
  }
}
