import type { LiveList, LiveMessage } from '#protocols/api/live.ts';
import type { EventLine } from '#protocols/api/operator.ts';
import type { ConversationLine } from '#protocols/api/people.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { CommittedRecord, Journal } from '#roles/ports/store/journal.ts';

/** Messages that are buffered for readers that reconnect, some 600 kB. */
export const BUFFER_SIZE = 2_000;
/** How long changes are batched before they are emitted. */
export const BATCH_MS = 200;
/** How long the feed stays active after its last reader has left, so that the reader can reconnect. */
export const LINGER_MS = 120_000;

export interface LiveFeedParts {
  readonly journal: Pick<Journal, 'epoch' | 'onCommit'>;
  readonly roster: Roster;
  readonly runtime: Pick<Runtime, 'after'>;
  /** Both call back until the returned function is called. */
  readonly onEvent: (listener: (line: EventLine) => void) => () => void;
  readonly onConversation: (listener: (line: ConversationLine) => void) => () => void;
}

type Listener = (message: LiveMessage) => void;
type WithoutId<M> = M extends unknown ? Omit<M, 'id'> : never;

/** The live stream of this node. Costs nothing while nobody reads it. */
export class LiveFeed {
  readonly #parts: LiveFeedParts;
  readonly #listeners = new Set<Listener>();
  /** The latest messages, oldest first. */
  #buffer: LiveMessage[] = [];
  #count = 0;
  #offlineNodes = '';
  readonly #changed = new Set<LiveList>();
  #unsubscribe: (() => void) | undefined;
  #cancelLinger: (() => void) | undefined;

  constructor(parts: LiveFeedParts) {
    this.#parts = parts;
    parts.journal.onCommit((entries) => this.#onCommit(entries));
    parts.roster.onChange(() => this.#onRosterChange());
  }

  /**
   * Calls back with the messages after `after`, or from now on. The returned function unsubscribes.
   * @param after if it is not known any more, the first message is a `gap`
   */
  follow(after: string | undefined, listener: Listener): () => void {
    this.#activate();
    if (after !== undefined) this.#resume(after, listener);
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size === 0 && this.#cancelLinger === undefined) {
        this.#cancelLinger = this.#parts.runtime.after(LINGER_MS, () => this.#deactivate());
      }
    };
  }

  #resume(after: string, listener: Listener): void {
    const [epoch, number] = after.split('.');
    const missed = epoch === this.#parts.journal.epoch ? this.#count - Number(number) : -1;
    if (missed >= 0 && missed <= this.#buffer.length) {
      for (const message of this.#buffer.slice(this.#buffer.length - missed)) listener(message);
    } else {
      listener({ id: this.#lastId(), type: 'gap' });
    }
  }

  #activate(): void {
    this.#cancelLinger?.();
    this.#cancelLinger = undefined;
    if (this.#unsubscribe !== undefined) return;
    this.#offlineNodes = this.#listOfflineNodes();
    const { onEvent, onConversation } = this.#parts;
    const subscriptions = [
      onEvent((event) => this.#emit({ type: 'event', event })),
      onConversation((conversation) => this.#emit({ type: 'conversation', conversation })),
    ];
    this.#unsubscribe = () => {
      for (const unsubscribe of subscriptions) unsubscribe();
    };
  }

  #deactivate(): void {
    this.#cancelLinger = undefined;
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    this.#buffer = [];
    // A reader that reconnects from now on gets a gap.
    this.#count += 1;
  }

  #onCommit(entries: readonly CommittedRecord[]): void {
    if (this.#unsubscribe === undefined) return;
    for (const { decoded } of entries) if (decoded.ok) this.#markChanged(LISTS_BY_RECORD_TYPE[decoded.record.type]);
  }

  /** Tasks and sessions show whether their node is offline. Most changes of the roster are only changes of load. */
  #onRosterChange(): void {
    if (this.#unsubscribe === undefined) return;
    const before = this.#offlineNodes;
    this.#offlineNodes = this.#listOfflineNodes();
    this.#markChanged(
      before === this.#offlineNodes ? ['peers', 'generals'] : ['peers', 'generals', 'tasks', 'sessions'],
    );
  }

  #listOfflineNodes(): string {
    return this.#parts.roster
      .members()
      .flatMap(({ peer, live, dialProblem }) => (live && dialProblem === undefined ? [] : [peer]))
      .join();
  }

  #markChanged(lists: readonly LiveList[]): void {
    if (this.#unsubscribe === undefined || lists.length === 0) return;
    if (this.#changed.size === 0) {
      this.#parts.runtime.after(BATCH_MS, () => {
        const changed = [...this.#changed];
        this.#changed.clear();
        if (this.#unsubscribe !== undefined) this.#emit({ type: 'changed', lists: changed });
      });
    }
    for (const list of lists) this.#changed.add(list);
  }

  #emit(payload: WithoutId<LiveMessage>): void {
    this.#count += 1;
    const message: LiveMessage = { id: this.#lastId(), ...payload };
    this.#buffer.push(message);
    // Trimmed in batches, because each removal shifts the whole array.
    if (this.#buffer.length >= 2 * BUFFER_SIZE) this.#buffer = this.#buffer.slice(-BUFFER_SIZE);
    for (const listener of this.#listeners) listener(message);
  }

  #lastId(): string {
    return `${this.#parts.journal.epoch}.${this.#count}`;
  }
}

/** The lists that a record changes, besides its event, which is emitted separately. */
const LISTS_BY_RECORD_TYPE: Readonly<Record<MeshRecord['type'], readonly LiveList[]>> = {
  card: ['peers', 'generals'],
  'general-status': ['generals'],
  'node-forgotten': ['peers', 'generals'],
  event: [],
  distribution: ['tasks'],
  accepted: ['tasks', 'sessions'],
  started: ['tasks', 'sessions'],
  done: ['tasks', 'sessions'],
  failed: ['tasks', 'sessions'],
  'handed-back': ['tasks', 'sessions'],
  superseded: ['tasks', 'sessions'],
  dead: ['tasks', 'sessions', 'deadLetters'],
  retried: ['tasks', 'deadLetters'],
  dropped: ['deadLetters'],
  intended: [],
  effect: ['effects'],
  session: ['sessions'],
  settled: ['tasks', 'approvals'],
  'run-requested': ['runs', 'tasks', 'sessions'],
  'run-admitted': ['runs'],
  'run-begun': ['runs'],
  'run-ended': ['runs'],
  usage: ['usage'],
  'usage-totals': ['usage'],
  outcomes: [],
  lesson: [],
  override: [],
  action: ['audit'],
  conversation: ['conversations', 'approvals'],
  'code-generation': [],
  'approval-asked': ['approvals'],
  asked: ['tasks'],
  approval: ['approvals', 'tasks'],
  'session-order': ['tasks', 'sessions', 'runs'],
  kept: [],
};
