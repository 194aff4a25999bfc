import type { EventId } from '../../protocols/ids.ts';
import type { ObservedRunResource, RunResourceStatus, RunResources } from '../../roles/ports/runs/run-resources.ts';

interface Hung {
  readonly note: ObservedRunResource;
  readonly isHeld: boolean;
  readonly shown?: RunResourceStatus;
}

/** In-memory board. A deleted run stays while it is held, like an object with a finalizer. */
export class MemoryBoard implements RunResources {
  readonly #hung = new Map<EventId, Hung>();
  readonly #listeners: (() => void)[] = [];

  list(): readonly ObservedRunResource[] {
    return [...this.#hung.values()].map(({ note, shown }) => ({ ...note, ...(shown && { phase: shown.phase }) }));
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  async hold({ eventId }: ObservedRunResource): Promise<void> {
    const hung = this.#hung.get(eventId);
    if (hung) this.#hung.set(eventId, { ...hung, isHeld: true });
  }

  async show(shown: RunResourceStatus): Promise<void> {
    const { eventId, task, run, endedAt } = shown;
    const known = this.#hung.get(eventId);
    if (known === undefined && (run === undefined || endedAt !== undefined)) return;
    const { note, isHeld } = known ?? { note: { eventId, task, at: 0, isBeingDeleted: false }, isHeld: true };
    if (endedAt !== undefined && note.isBeingDeleted) this.#hung.delete(eventId);
    else this.#hung.set(eventId, { note, shown, isHeld: isHeld && endedAt === undefined });
  }

  of(eventId: EventId): RunResourceStatus | undefined {
    return this.#hung.get(eventId)?.shown;
  }

  /** Applies a run as a person would. */
  put(note: Omit<ObservedRunResource, 'isBeingDeleted'>): void {
    this.#hung.set(note.eventId, { note: { ...note, isBeingDeleted: false }, isHeld: false });
    this.#tell();
  }

  /** Deletes a run as a person would. */
  takeDown(eventId: EventId): void {
    const hung = this.#hung.get(eventId);
    if (hung?.isHeld) this.#hung.set(eventId, { ...hung, note: { ...hung.note, isBeingDeleted: true } });
    else this.#hung.delete(eventId);
    this.#tell();
  }

  #tell(): void {
    for (const listener of this.#listeners) listener();
  }
}
