import { asMeshError, errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import { BORDER_LIMITS, type BorderReply, type BorderRequest } from '#protocols/orgs/border.ts';
import type { SignedRevocations } from '#protocols/orgs/credential.ts';
import { decodeBorderFrame, encodeBorderFrame } from '#protocols/wire/border-frames.ts';
import type { Link } from '#roles/ports/mesh/links.ts';
import type { CredentialHolder } from '#roles/ports/orgs/credentials.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { LIMITS } from './limits.ts';
import type { OrgLimiter } from './org-limiter.ts';

/** Added to the time spent reading a request, to account for its reply. */
const REPLY_COST_MS = 0.5;
/** Each list is checked, written to disk and forwarded to all nodes of this org. */
const REVOCATION_LIST_COST_MS = 50;

interface PendingRequest {
  readonly id: number;
  readonly frame: Uint8Array;
  readonly resolve: (reply: BorderReply) => void;
  readonly reject: (error: unknown) => void;
  cancelDeadline?: () => void;
}

export interface OrgConnectionParts {
  readonly link: Link;
  readonly share: OrgLimiter;
  readonly runtime: Runtime;
  /** Handles a revocation list of the other org. */
  readonly learn: (signed: SignedRevocations) => Promise<unknown>;
  /** Called when the connection has closed. */
  readonly ended: () => void;
}

/** An open connection with a node of another org whose credential is valid. Both sides send requests and replies. */
export class OrgConnection {
  readonly holder: CredentialHolder;
  readonly #link: Link;
  readonly #share: OrgLimiter;
  readonly #runtime: Runtime;
  readonly #learn: OrgConnectionParts['learn'];
  readonly #onEnded: () => void;
  readonly #ended = new AbortController();
  /** Outgoing requests: queued ones, and sent ones that await a reply. */
  readonly #queued = new Set<PendingRequest>();
  readonly #inFlight = new Map<number, PendingRequest>();
  #nextId = 0;
  /** Requests that the link has not written yet. */
  #unsent = 0;
  /** Incoming requests whose reply has not been written, and how many of them are still being handled. */
  readonly #unanswered = new Set<number>();
  #activeHandlers = 0;

  constructor(holder: CredentialHolder, { link, share, runtime, learn, ended }: OrgConnectionParts) {
    this.holder = holder;
    this.#link = link;
    this.#share = share;
    this.#runtime = runtime;
    this.#learn = learn;
    this.#onEnded = ended;
  }

  get isOpen(): boolean {
    return !this.#ended.signal.aborted;
  }

  /** Requests of this node that have no reply yet. */
  get load(): number {
    return this.#queued.size + this.#inFlight.size;
  }

  /** Whether outgoing requests are held back by backpressure. */
  get hasUnsentRequests(): boolean {
    return this.#queued.size + this.#unsent > 0;
  }

  /** Whether neither side waits for a reply. */
  get isIdle(): boolean {
    return this.load + this.#unanswered.size === 0;
  }

  /** @throws MeshError `org-unreachable`, `record-too-large`; the reason of the signal if that aborts. */
  async ask(request: BorderRequest, signal: AbortSignal): Promise<BorderReply> {
    signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<BorderReply>();
    const id = this.#nextId++;
    const pending: PendingRequest = { id, frame: encodeBorderFrame({ type: 'request', id, request }), resolve, reject };
    // A sent request stays in flight until the reply arrives, because the other side still works on it.
    const abort = () => {
      this.#queued.delete(pending);
      reject(signal.reason);
    };
    signal.addEventListener('abort', abort, { once: true });
    this.#queued.add(pending);
    this.#sendNext();
    try {
      return await promise;
    } finally {
      signal.removeEventListener('abort', abort);
    }
  }

  /** Handles a frame. Deferred if the org has used up its share of this node's time. */
  frame(bytes: Uint8Array): void | Promise<void> {
    return this.#share.pace.waitMs(this.#runtime.monotonic()) > 0
      ? this.#handleFrameLater(bytes)
      : this.#handleFrame(bytes);
  }

  /** Sends a revocation list of this org. */
  sendRevocations(signed: SignedRevocations): void {
    // A link that cannot send closes, and the next one starts with all lists.
    const send = async () => this.#link.send(encodeBorderFrame({ type: 'revoked', signed }));
    send().catch((error: unknown) =>
      this.#runtime.log.warn(
        { problem: errorMessage(error) },
        'cannot send a revocation list to another org; will resend it on the next connection',
      ),
    );
  }

  close(reason: string): void {
    this.#link.close(reason);
  }

  closed(problem: string): void {
    const error = new MeshError('org-unreachable', { org: this.holder.org, problem });
    this.#ended.abort(error);
    this.#onEnded();
    const open = [...this.#queued, ...this.#inFlight.values()];
    this.#queued.clear();
    this.#inFlight.clear();
    for (const { cancelDeadline, reject } of open) {
      cancelDeadline?.();
      reject(error);
    }
  }

  /** Several connections of an org may wake at the same moment, so each checks again. */
  async #handleFrameLater(bytes: Uint8Array): Promise<void> {
    const { pace } = this.#share;
    for (let ms = pace.waitMs(this.#runtime.monotonic()); ms > 0; ms = pace.waitMs(this.#runtime.monotonic())) {
      await new Promise<void>((resolve) => this.#runtime.after(Math.ceil(ms), resolve));
    }
    if (this.isOpen) await this.#handleFrame(bytes);
  }

  #handleFrame(bytes: Uint8Array): void | Promise<void> {
    const startedAt = this.#runtime.monotonic();
    let cost = REPLY_COST_MS;
    try {
      const frame = decodeBorderFrame(bytes, this.holder.peer);
      if (frame.type === 'request') {
        this.#handleRequest(frame.id, frame.request);
      } else if (frame.type === 'reply') {
        this.#settle(frame.id, frame.reply);
      } else {
        cost = REVOCATION_LIST_COST_MS;
        return this.#learn(frame.signed).then(() => undefined);
      }
    } finally {
      const now = this.#runtime.monotonic();
      this.#share.pace.spend(now, now - startedAt + cost);
    }
  }

  #handleRequest(id: number, request: BorderRequest): void {
    // A well-behaved peer stays below both limits. The second is higher, as a reply may arrive before its write
    // resolves.
    const isOverLimit =
      this.#activeHandlers >= BORDER_LIMITS.requests || this.#unanswered.size >= 2 * BORDER_LIMITS.requests;
    if (isOverLimit) throw this.#malformedError(`more than ${BORDER_LIMITS.requests} requests at once`);
    if (this.#unanswered.has(id)) throw this.#malformedError(`the id ${id} is in use`);
    this.#unanswered.add(id);
    this.#reply(id, request).catch((error: unknown) => {
      const { org, peer } = this.holder;
      this.#runtime.log.debug({ org, peer, type: request.type, code: asMeshError(error).code }, 'reply lost');
    });
  }

  async #reply(id: number, request: BorderRequest): Promise<void> {
    this.#activeHandlers++;
    const reply = await this.#share.answer(this.holder, request, this.#ended.signal);
    this.#activeHandlers--;
    // Replies that the other side does not read would fill the memory.
    const cancel = this.#runtime.after(LIMITS.answerMs, () => this.close('the peer does not read responses'));
    try {
      await this.#link.send(encodeReply(id, reply));
    } finally {
      cancel();
      this.#unanswered.delete(id);
    }
  }

  #settle(id: number, reply: BorderReply): void {
    const pending = this.#inFlight.get(id);
    if (pending === undefined) throw this.#malformedError(`received a response to the unknown request ${id}`);
    this.#inFlight.delete(id);
    pending.cancelDeadline?.();
    pending.resolve(reply);
    this.#sendNext();
  }

  /** Sends queued requests up to the other side's concurrency limit. */
  #sendNext(): void {
    for (const pending of this.#queued) {
      if (this.#inFlight.size >= BORDER_LIMITS.requests) return;
      this.#queued.delete(pending);
      this.#inFlight.set(pending.id, pending);
      pending.cancelDeadline = this.#runtime.after(LIMITS.answerMs, () => this.close('a request timed out'));
      this.#unsent++;
      // A link that cannot send closes, which fails every open request.
      this.#link
        .send(pending.frame)
        .catch((error: unknown) => this.close(asMeshError(error).message))
        .finally(() => this.#unsent--);
    }
  }

  #malformedError(problem: string): MeshError {
    return new MeshError('frame-malformed', { peer: this.holder.peer, problem });
  }
}

function encodeReply(id: number, reply: BorderReply): Uint8Array {
  try {
    return encodeBorderFrame({ type: 'reply', id, reply });
  } catch (error) {
    if (!hasCode(error, 'record-too-large')) throw error;
    return encodeBorderFrame({ type: 'reply', id, reply: { type: 'failed', reason: error.message } });
  }
}
