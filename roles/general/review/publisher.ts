import { asMeshError } from '../../../protocols/errors.ts';
import type { EventId, PeerId } from '../../../protocols/ids.ts';
import type { MeshRecord } from '../../../protocols/records/record.ts';
import { HOUR_MS } from '../../../protocols/time.ts';
import { type Turn, TurnTaking } from '../../policy/turn-taking.ts';
import type { Committed } from '../../ports/journal.ts';
import type { Roster } from '../../ports/roster.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { lineOf } from '../../replica/queries/subject-events.ts';
import { awaitedUntil } from './awaited.ts';
import { isUpToDate } from './covered.ts';
import { concernedBy, outdatedSubjects } from './outdated.ts';
import { type WriteOptions, type WriteParts, writeAt } from './publish-review.ts';
import { recordedOf } from './recorded.ts';
import { writersOf } from './writers.ts';

export interface VoiceOptions extends WriteOptions {
  readonly self: PeerId;
}

export interface VoiceParts extends WriteParts {
  readonly roster: Pick<Roster, 'members'>;
  readonly runtime: Pick<Runtime, 'after' | 'random' | 'wall' | 'log'>;
}

/** A problem as people read it. */
interface Problem {
  readonly text: string;
  readonly fix: string;
  /** Wall clock after which it is not shown any more. Default: it is shown until the subject is written. */
  readonly until?: number;
}

/**
 * Several generals finish within moments of each other, and table rows of received records appear a little later than
 * their commit.
 */
const GATHER_MS = 400;
/** By then the node before has recorded what it wrote. */
const TURN_MS = 45_000;
/** More nodes need not stand by. */
const MOST_WRITERS = 3;
/**
 * After a refusal another node may have written. If none has, the next event of the pull request shows the problem
 * again.
 */
const REFUSED_MS = HOUR_MS;
/** A forge that lags behind its webhook is asked again with doubling pauses. After ten minutes it is taken to be right. */
const LAG_PAUSE_MS = 1_000;
const MAX_LAG_MS = 600_000;

/**
 * Writes at pull requests for all generals. They record what they found; one node turns all of it into what people see
 * (`write.ts`), and again whenever more is known. It needs no memory: the records say what there is to do, so another
 * node can take over.
 */
export class Voice {
  readonly #parts: VoiceParts;
  readonly #options: VoiceOptions;
  readonly #turns: TurnTaking;
  /** Cancel the timers of commits that gather. */
  readonly #gathering = new Set<() => void>();
  #catchingUp: Promise<void> | undefined;
  /** Why a subject cannot be written. */
  readonly #problems = new Map<string, Problem>();

  constructor(options: VoiceOptions, parts: VoiceParts) {
    this.#options = options;
    this.#parts = parts;
    this.#turns = new TurnTaking(
      { self: options.self, turnMs: TURN_MS, failure: 'cannot write at a pull request' },
      parts,
    );
    parts.journal.onCommit((entries) => this.#onCommit(entries));
  }

  /** Why findings do not reach people at GitHub; undefined if they do. */
  get problem(): Pick<Problem, 'text' | 'fix'> | undefined {
    const now = this.#parts.runtime.wall();
    for (const [subject, { until = now }] of this.#problems) if (until < now) this.#problems.delete(subject);
    const [first] = this.#problems.values();
    const count = this.#problems.size;
    const waiting = count === 1 ? '1 pull request waits' : `${count} pull requests wait`;
    return first && { text: `${waiting} for what was found there: ${first.text}`, fix: first.fix };
  }

  /** Catches up in the background with what an earlier boot left undone. */
  start(): void {
    this.#catchingUp = this.#catchUp().catch((error: unknown) => {
      if (!this.#turns.isStopped) throw error;
    });
  }

  async #catchUp(): Promise<void> {
    for await (const subject of outdatedSubjects(this.#parts, this.#turns.signal)) this.#update(subject);
  }

  async stop(): Promise<void> {
    for (const cancel of this.#gathering) cancel();
    const stopped = this.#turns.stop();
    await this.#catchingUp;
    await stopped;
  }

  #onCommit(entries: readonly Committed[]): void {
    const records = entries.flatMap(({ decoded }) => (decoded.ok ? [decoded.record] : []));
    const events = new Set(records.flatMap(eventsIn));
    if (events.size === 0 || this.#turns.isStopped) return;
    const named = records.flatMap((record) => (record.type === 'done' ? (record.result.review?.subject ?? []) : []));
    const cancel = this.#parts.runtime.after(GATHER_MS, () => {
      this.#gathering.delete(cancel);
      const { tables } = this.#parts;
      const concerned = [...events].flatMap((id) => concernedBy(lineOf(id, tables), tables) ?? []);
      for (const subject of new Set([...concerned, ...named])) this.#update(subject);
    });
    this.#gathering.add(cancel);
  }

  #update(subject: string): void {
    this.#turns.add({
      key: subject,
      order: writersOf(subject, this.#parts.roster.members()).slice(0, MOST_WRITERS),
      facts: { subject },
      run: (turn) => this.#write(subject, turn),
    });
  }

  async #write(subject: string, { isFirst, signal }: Turn): Promise<number | undefined> {
    const { runtime } = this.#parts;
    try {
      const recorded = await recordedOf(subject, this.#parts);
      const { event } = recorded;
      if (event === undefined || (!isFirst && isUpToDate(subject, recorded))) return undefined;
      const until = awaitedUntil(recorded.open, {
        now: runtime.wall(),
        isOffered: (general) => this.#isOffered(general),
      });
      if (until > 0) return until - runtime.wall();
      const age = runtime.wall() - recorded.at;
      const options = { ...this.#options, isPatient: age < MAX_LAG_MS };
      const outcome = await writeAt(subject, { ...recorded, event }, options, this.#parts, signal);
      this.#problems.delete(subject);
      return outcome === 'lagging' ? Math.max(LAG_PAUSE_MS, age) : undefined;
    } catch (error) {
      if (!signal.aborted) this.#problems.set(subject, this.#problemOf(error));
      throw error;
    }
  }

  #problemOf(error: unknown): Problem {
    const { message: text, fix, retryable } = asMeshError(error);
    return { text, fix, ...(!retryable && { until: this.#parts.runtime.wall() + REFUSED_MS }) };
  }

  #isOffered(general: string): boolean {
    return this.#parts.roster
      .members()
      .some(({ live, presence }) => live && presence.load.some(({ name, rest }) => name === general && !rest));
  }
}

/** Events with a finished review, and events that have ended. */
function eventsIn(record: MeshRecord): readonly EventId[] {
  if (record.type === 'done') return record.result.review === undefined ? [] : [record.eventId];
  return record.type === 'settled' || record.type === 'dead' ? [record.eventId] : [];
}
