import { MeshError } from '#protocols/errors.ts';
import { comparePositions, type Position } from '#protocols/ids.ts';
import type { AckMode } from '#protocols/settings/ack.ts';
import type { Meter, Runtime } from '../ports/runtime.ts';
import type { Copies } from '../ports/store/copies.ts';

/** Several round trips between continents, and well within the 3 s that Slack waits for an acknowledgement. */
export const SHORT_COPY_WAIT_MS = 1_000;
/** GitHub waits 10 s for a response. */
export const REQUIRED_COPY_WAIT_MS = 5_000;

export interface AcknowledgerParts {
  readonly copies: Copies;
  readonly runtime: Pick<Runtime, 'monotonic'>;
  readonly meter: Meter;
}

/** Decides when a record that is on this disk may be acknowledged to its sender (I1). */
export class Acknowledger {
  readonly #mode: AckMode;
  readonly #parts: AcknowledgerParts;
  /** The newest record that was acknowledged because its copy did not come in time. */
  #late: Position | undefined;

  constructor({ ack }: { readonly ack: AckMode }, parts: AcknowledgerParts) {
    this.#mode = ack;
    this.#parts = parts;
  }

  get isCopyRequired(): boolean {
    return this.#mode === 'peer';
  }

  /** True while no peer has a record that was acknowledged after waiting for one. */
  get areCopiesLate(): boolean {
    return this.#late !== undefined && !this.#parts.copies.has(this.#late);
  }

  /**
   * Resolves when the record may be acknowledged.
   * @throws MeshError `copy-missing`, only with `ack: peer`. The record stays stored.
   */
  async confirm(position: Position): Promise<void> {
    if (!this.isCopyRequired) return this.#waitBriefly(position);
    const ms = REQUIRED_COPY_WAIT_MS;
    if (!(await this.#waitForCopy(position, ms))) throw new MeshError('copy-missing', { ms });
  }

  /** Like `confirm`, for everything that this node has written so far. */
  confirmAll(): Promise<void> {
    return this.confirm(this.#parts.copies.newest());
  }

  /** Like `confirmAll`, but never refuses: for requests whose repetition would start the work twice. */
  waitForAll(): Promise<void> {
    return this.#waitBriefly(this.#parts.copies.newest());
  }

  async #waitBriefly(position: Position): Promise<void> {
    const { copies, meter } = this.#parts;
    if (this.#mode === 'disk' || !copies.hasPeer() || (await this.#waitForCopy(position, SHORT_COPY_WAIT_MS))) return;
    meter.count('mindmesh_ingest_late_copies_total');
    // A duplicate waits for an older record, whose copy says nothing about the newer ones.
    if (this.#late === undefined || comparePositions(position, this.#late) > 0) this.#late = position;
  }

  async #waitForCopy(position: Position, withinMs: number): Promise<boolean> {
    const { copies, runtime, meter } = this.#parts;
    const started = runtime.monotonic();
    const isStored = await copies.stored(position, { peers: 1, withinMs });
    meter.observe('mindmesh_ingest_copy_seconds', (runtime.monotonic() - started) / 1_000);
    return isStored;
  }
}
