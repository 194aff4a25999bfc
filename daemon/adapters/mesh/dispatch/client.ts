import { asMeshError, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { LIMITS, PROTOCOLS } from '#protocols/names.ts';
import { decodeDispatchReply, encodeNote, encodeOffer } from '#protocols/wire/dispatch-frames.ts';
import type { Note, Offer, OfferReply } from '#protocols/work/dispatch.ts';
import type { Link, Mesh } from '#roles/ports/mesh/links.ts';
import type { Runtime } from '#roles/ports/runtime.ts';

export interface DispatchClientOptions {
  readonly inFlight: number;
  readonly deadlineMs: number;
}

interface PendingOffer {
  readonly offer: Offer;
  readonly resolve: (reply: OfferReply) => void;
  readonly reject: (error: MeshError) => void;
  readonly cancelDeadline: () => void;
  /** Number of frames received before this request was sent. */
  framesAtSend: number;
}

/** The client side of one peer pair. Its stream is opened with the first request and reopened after it breaks. */
export class DispatchClient {
  readonly #peer: PeerId;
  readonly #options: DispatchClientOptions;
  readonly #mesh: Mesh;
  readonly #runtime: Runtime;
  readonly #queued = new Map<number, PendingOffer>();
  readonly #inFlight = new Map<number, PendingOffer>();
  #link: Promise<Link> | undefined;
  #nextId = 0;
  /** Frames received so far, on all streams. */
  #framesReceived = 0;
  #stopped = false;

  constructor(peer: PeerId, options: DispatchClientOptions, parts: { readonly mesh: Mesh; readonly runtime: Runtime }) {
    this.#peer = peer;
    this.#options = options;
    this.#mesh = parts.mesh;
    this.#runtime = parts.runtime;
  }

  /** @throws MeshError `peer-unreachable`, `request-timeout`, `record-too-large`. */
  offer(offer: Offer): Promise<OfferReply> {
    const { promise, resolve, reject } = Promise.withResolvers<OfferReply>();
    const id = this.#nextId++;
    const cancelDeadline = this.#runtime.after(this.#options.deadlineMs, () => this.#expire(id));
    this.#queued.set(id, { offer, resolve, reject, cancelDeadline, framesAtSend: 0 });
    this.#sendQueued();
    return promise;
  }

  note(note: Note): void {
    this.#send(encodeNote(note)).catch((error: unknown) => {
      this.#runtime.log.debug({ peer: this.#peer, type: note.type, code: asMeshError(error).code }, 'note lost');
    });
  }

  /** Fails all pending requests and closes the stream permanently. */
  stop(reason: string): void {
    this.#stopped = true;
    this.#failAll(this.#queued, reason);
    this.#failAll(this.#inFlight, reason);
    this.#close(reason);
  }

  #close(reason: string): void {
    this.#link?.then(
      (link) => link.close(reason),
      () => undefined,
    );
  }

  /** Sends queued requests, up to the in-flight limit. */
  #sendQueued(): void {
    for (const [id, request] of this.#queued) {
      if (this.#inFlight.size >= this.#options.inFlight) return;
      this.#queued.delete(id);
      this.#inFlight.set(id, request);
      request.framesAtSend = this.#framesReceived;
      this.#sendOffer(id, request).catch((error: unknown) => this.#reject(id, asMeshError(error)));
    }
  }

  async #sendOffer(id: number, request: PendingOffer): Promise<void> {
    const frame = encodeOffer(id, request.offer);
    if (frame.length > LIMITS.offerBytes) {
      throw new MeshError('record-too-large', { bytes: frame.length, limit: LIMITS.offerBytes });
    }
    await this.#send(frame);
  }

  async #send(frame: Uint8Array): Promise<void> {
    if (this.#stopped) throw this.#unreachableError('this node is stopping');
    this.#link ??= this.#open();
    const link = await this.#link;
    await link.send(frame);
  }

  #open(): Promise<Link> {
    const opening = this.#mesh.open(PROTOCOLS.dispatch, this.#peer, {
      frame: (bytes) => {
        this.#framesReceived += 1;
        const { id, ...reply } = decodeDispatchReply(bytes, this.#peer);
        this.#settle(id, (request) => request.resolve(reply));
      },
      closed: () => {
        if (this.#link === opening) this.#link = undefined;
        this.#failAll(this.#inFlight, 'the stream closed');
        this.#sendQueued();
      },
    });
    opening.catch(() => {
      if (this.#link === opening) this.#link = undefined;
    });
    return opening;
  }

  /**
   * Closes the stream if nothing at all was received since the request was sent: a stream can be dead while its
   * connection is alive, and does not recover. The next request opens a new one. A slow peer still sends responses, so
   * its stream is kept.
   */
  #expire(id: number): void {
    const isSilent = this.#inFlight.get(id)?.framesAtSend === this.#framesReceived;
    this.#reject(id, new MeshError('request-timeout', { peer: this.#peer, ms: this.#options.deadlineMs }));
    if (isSilent) this.#close('no responses');
  }

  /** Empties the map first, so that nothing is sent again while the requests fail. */
  #failAll(requests: Map<number, PendingOffer>, problem: string): void {
    const failed = [...requests.values()];
    requests.clear();
    for (const request of failed) {
      request.cancelDeadline();
      request.reject(this.#unreachableError(problem));
    }
  }

  #unreachableError(problem: string): MeshError {
    return new MeshError('peer-unreachable', { peer: this.#peer, problem });
  }

  #reject(id: number, error: MeshError): void {
    this.#settle(id, (request) => request.reject(error));
  }

  /** Ignores late or duplicate responses. */
  #settle(id: number, complete: (request: PendingOffer) => void): void {
    const request = this.#inFlight.get(id) ?? this.#queued.get(id);
    if (request === undefined) return;
    this.#inFlight.delete(id);
    this.#queued.delete(id);
    request.cancelDeadline();
    complete(request);
    this.#sendQueued();
  }
}
