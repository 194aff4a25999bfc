import type { LiveList, LiveMessage } from '../../../protocols/api/live.ts';
import type { EventLine } from '../../../protocols/api/operator.ts';
import type { ConversationLine } from '../../../protocols/api/people.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import type { Committed, Journal } from '../../ports/journal.ts';
import type { Roster } from '../../ports/roster.ts';
import type { Runtime } from '../../ports/runtime.ts';

export interface LiveFeedOptions {
  /** Messages that are kept for readers that come back. Default: 2 000, some 600 kB. */
  readonly kept?: number;
  /** How long changes are gathered before they are told, milliseconds. Default: 200. */
  readonly gatherMs?: number;
  /** How long the feed listens on after its last reader left, so that the reader can come back. Default: 2 minutes. */
  readonly lingerMs?: number;
}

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
  readonly #options: Required<LiveFeedOptions>;
  readonly #parts: LiveFeedParts;
  readonly #listeners = new Set<Listener>();
  /** The latest messages, oldest first. */
  #kept: LiveMessage[] = [];
  #count = 0;
  readonly #changed = new Set<LiveList>();
  #unfollow: (() => void) | undefined;
  #endLinger: (() => void) | undefined;

  constructor({ kept = 2_000, gatherMs = 200, lingerMs = 120_000 }: LiveFeedOptions, parts: LiveFeedParts) {
    this.#options = { kept, gatherMs, lingerMs };
    this.#parts = parts;
    parts.journal.onCommit((entries) => this.#note(entries));
    parts.roster.onChange(() => this.#change(['peers', 'generals']));
  }

  /**
   * Calls back with what follows the message `after`, or from now on. The returned function unsubscribes.
   * @param after if it is not known any more, the first message is a `gap`
   */
  follow(after: string | undefined, listener: Listener): () => void {
    this.#awake();
    if (after !== undefined) this.#resume(after, listener);
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size === 0 && this.#endLinger === undefined) {
        this.#endLinger = this.#parts.runtime.after(this.#options.lingerMs, () => this.#sleep());
      }
    };
  }

  #resume(after: string, listener: Listener): void {
    const [epoch, number] = after.split('.');
    const missed = epoch === this.#parts.journal.epoch ? this.#count - Number(number) : -1;
    if (missed >= 0 && missed <= this.#kept.length) {
      for (const message of this.#kept.slice(this.#kept.length - missed)) listener(message);
    } else {
      listener({ id: this.#lastId(), type: 'gap' });
    }
  }

  #awake(): void {
    this.#endLinger?.();
    this.#endLinger = undefined;
    if (this.#unfollow !== undefined) return;
    const { onEvent, onConversation } = this.#parts;
    const ends = [
      onEvent((event) => this.#tell({ type: 'event', event })),
      onConversation((conversation) => this.#tell({ type: 'conversation', conversation })),
    ];
    this.#unfollow = () => {
      for (const end of ends) end();
    };
  }

  #sleep(): void {
    this.#endLinger = undefined;
    this.#unfollow?.();
    this.#unfollow = undefined;
    this.#kept = [];
    // Whoever comes back from now on has missed something.
    this.#count += 1;
  }

  #note(entries: readonly Committed[]): void {
    if (this.#unfollow === undefined) return;
    for (const { decoded } of entries) if (decoded.ok) this.#change(CHANGED_BY[decoded.record.type]);
  }

  #change(lists: readonly LiveList[]): void {
    if (this.#unfollow === undefined || lists.length === 0) return;
    if (this.#changed.size === 0) {
      this.#parts.runtime.after(this.#options.gatherMs, () => {
        const changed = [...this.#changed];
        this.#changed.clear();
        if (this.#unfollow !== undefined) this.#tell({ type: 'changed', lists: changed });
      });
    }
    for (const list of lists) this.#changed.add(list);
  }

  #tell(told: WithoutId<LiveMessage>): void {
    this.#count += 1;
    const message: LiveMessage = { id: this.#lastId(), ...told };
    this.#kept.push(message);
    // Removed in blocks, because each removal moves all others.
    if (this.#kept.length >= 2 * this.#options.kept) this.#kept = this.#kept.slice(-this.#options.kept);
    for (const listener of this.#listeners) listener(message);
  }

  #lastId(): string {
    return `${this.#parts.journal.epoch}.${this.#count}`;
  }
}

/** What a record changes besides its event, which is told on its own. */
const CHANGED_BY: Readonly<Record<MeshRecord['type'], readonly LiveList[]>> = {
  card: ['peers', 'generals'],
  'general-status': ['generals'],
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
  'run-requested': ['runs'],
  'run-admitted': ['runs'],
  'run-begun': ['runs'],
  'run-ended': ['runs'],
  usage: ['usage'],
  'usage-totals': ['usage'],
  action: ['audit'],
  conversation: ['conversations', 'approvals'],
  'code-generation': [],
  'approval-asked': ['approvals'],
  approval: ['approvals', 'tasks'],
  'session-order': ['sessions', 'runs'],
  kept: [],
};
