import { BoundedMap } from '#lib/bounded-map.ts';
import { SingleFlight } from '#lib/single-flight.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { MeshRecord } from '#protocols/records/record.ts';
import type { ForgeRead, ShareRead } from '#roles/ports/forge/share-read.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';

type ReadCause = Pick<MeshEvent, 'id' | 'repository' | 'subject'>;

interface Entry {
  readonly cause: ReadCause;
  readonly of: ForgeRead<unknown>['of'];
  readonly startedAt: number;
  readonly flight: SingleFlight<unknown>;
  result?: { readonly value: unknown };
}

/** Limits how long a change goes unnoticed if no event reports it, as with a lost webhook. */
const MAX_AGE_MS = 30_000;
/** Four for each review in progress. */
const MAX_ENTRIES = 256;

/**
 * Lets everything on a node that works on the same event share a read of the forge, until the log reports a change.
 * Such a read started after the event, so each caller sees what it would have seen as the first one. A check that
 * guards a write must ask the forge itself. An instance serves one set of credentials.
 */
export class SharedReads {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  readonly #entries = new BoundedMap<string, Entry>(MAX_ENTRIES);

  constructor(parts: { readonly journal: Pick<Journal, 'onCommit'>; readonly runtime: Pick<Runtime, 'monotonic'> }) {
    this.#runtime = parts.runtime;
    parts.journal.onCommit((committed) => {
      this.#drop((entry) => committed.some(({ decoded }) => decoded.ok && isOutdatedBy(decoded.record, entry)));
    });
  }

  forEvent({ id, repository, subject }: ReadCause): ShareRead {
    return (read, signal) => this.#share({ id, repository, subject }, read, signal);
  }

  async #share<T>(cause: ReadCause, { key, of, run }: ForgeRead<T>, signal: AbortSignal): Promise<T> {
    signal.throwIfAborted();
    const now = this.#runtime.monotonic();
    this.#drop(({ startedAt }) => now - startedAt > MAX_AGE_MS);
    // A commit never changes, so events share its reads too.
    const name = of === 'commit' ? key : `${cause.id} ${key}`;
    const entry = this.#entries.get(name) ?? { cause, of, startedAt: now, flight: new SingleFlight() };
    this.#entries.set(name, entry);
    // Stored in the entry, so that a read that became outdated while in flight serves no later caller.
    entry.result ??= { value: await entry.flight.run(name, run, signal) };
    return entry.result.value as T;
  }

  #drop(isStale: (entry: Entry) => boolean): void {
    for (const [name, entry] of this.#entries) if (isStale(entry)) this.#entries.delete(name);
  }
}

function isOutdatedBy(record: MeshRecord, { cause, of }: Entry): boolean {
  // By number alone: after a rename, effects have the repository's current name, and subjects its first.
  if (record.type === 'effect') return of === 'subject' && cause.subject.endsWith(`#${record.target.number}`);
  // An offer may bring an event before its record arrives.
  if (record.type !== 'event' || record.event.id === cause.id || of === 'commit') return false;
  const { repository, subject, kind, data } = record.event;
  if (of === 'subject') return subject === cause.subject && data.check === undefined;
  return repository === cause.repository && (data.push !== undefined || kind === 'pr_merged');
}
