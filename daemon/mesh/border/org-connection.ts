import { BORDER_LIMITS, type BorderReply, type BorderRequest } from '../../../protocols/border.ts';
import type { SignedRevocations } from '../../../protocols/credential.ts';
import { asMeshError, hasCode, MeshError, messageOf } from '../../../protocols/errors.ts';
import { decodeBorderFrame, encodeBorderFrame } from '../../../protocols/wire/border-frames.ts';
import type { Holder } from '../../../roles/ports/credentials.ts';
import type { Link } from '../../../roles/ports/links.ts';
import type { Runtime } from '../../../roles/ports/runtime.ts';
import { LIMITS } from './limits.ts';
import type { OrgShare } from './org-share.ts';

/** Added to the time that reading a request takes, for its answer. */
const ANSWER_COST_MS = 0.5;
/** Each list is checked, written to disk and passed on to all nodes of this org. */
const LIST_COST_MS = 50;

interface Asked {
  readonly id: number;
  readonly frame: Uint8Array;
  readonly resolve: (reply: BorderReply) => void;
  readonly reject: (error: unknown) => void;
  cancelDeadline?: () => void;
}

export interface OrgConnectionParts {
  readonly link: Link;
  readonly share: OrgShare;
  readonly runtime: Runtime;
  /** Takes a list of what the other org has revoked. */
  readonly learn: (signed: SignedRevocations) => Promise<unknown>;
  /** Called once it has closed. */
  readonly ended: () => void;
}

/** An open connection with a node of another org whose credential is valid. Both sides ask and answer. */
export class OrgConnection {
  readonly holder: Holder;
  readonly #link: Link;
  readonly #share: OrgShare;
  readonly #runtime: Runtime;
  readonly #learn: OrgConnectionParts['learn'];
  readonly #onEnded: () => void;
  readonly #ended = new AbortController();
  /** Requests of this node: those that wait for their turn, and those without a reply. */
  readonly #waiting = new Set<Asked>();
  readonly #asked = new Map<number, Asked>();
  #next = 0;
  /** Requests that the link has not taken yet. */
  #unsent = 0;
  /** Requests of the other side whose reply has not been written, and how many of them have none yet. */
  readonly #unanswered = new Set<number>();
  #working = 0;

  constructor(holder: Holder, { link, share, runtime, learn, ended }: OrgConnectionParts) {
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
    return this.#waiting.size + this.#asked.size;
  }

  /** Whether requests of this node have not left it yet, because the other side reads too slowly. */
  get isHeldUp(): boolean {
    return this.#waiting.size + this.#unsent > 0;
  }

  /** Whether neither side waits for a reply. */
  get isIdle(): boolean {
    return this.load + this.#unanswered.size === 0;
  }

  /** @throws MeshError `org-unreachable`, `record-too-large`; the reason of the signal if that aborts. */
  async ask(request: BorderRequest, signal: AbortSignal): Promise<BorderReply> {
    signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<BorderReply>();
    const id = this.#next++;
    const asked: Asked = { id, frame: encodeBorderFrame({ type: 'request', id, request }), resolve, reject };
    // A request that was sent keeps its place until the reply arrives, because the other side still works on it.
    const abort = () => {
      this.#waiting.delete(asked);
      reject(signal.reason);
    };
    signal.addEventListener('abort', abort, { once: true });
    this.#waiting.add(asked);
    this.#sendNext();
    try {
      return await promise;
    } finally {
      signal.removeEventListener('abort', abort);
    }
  }

  /** Takes a frame. Resolves later if the org has used up its share of this node's time. */
  frame(bytes: Uint8Array): void | Promise<void> {
    return this.#share.pace.waitMs(this.#runtime.monotonic()) > 0 ? this.#takeLater(bytes) : this.#take(bytes);
  }

  /** Tells the other org what this one has revoked. */
  tell(signed: SignedRevocations): void {
    // A link that cannot send closes, and the next one begins with all lists.
    const sent = async () => this.#link.send(encodeBorderFrame({ type: 'revoked', signed }));
    sent().catch((error: unknown) =>
      this.#runtime.log.warn({ problem: messageOf(error) }, 'revocations not passed on'),
    );
  }

  close(reason: string): void {
    this.#link.close(reason);
  }

  closed(problem: string): void {
    const error = new MeshError('org-unreachable', { org: this.holder.org, problem });
    this.#ended.abort(error);
    this.#onEnded();
    const open = [...this.#waiting, ...this.#asked.values()];
    this.#waiting.clear();
    this.#asked.clear();
    for (const { cancelDeadline, reject } of open) {
      cancelDeadline?.();
      reject(error);
    }
  }

  /** Several connections of an org may wait for the same moment, so each looks again. */
  async #takeLater(bytes: Uint8Array): Promise<void> {
    const { pace } = this.#share;
    for (let ms = pace.waitMs(this.#runtime.monotonic()); ms > 0; ms = pace.waitMs(this.#runtime.monotonic())) {
      await new Promise<void>((resolve) => this.#runtime.after(Math.ceil(ms), resolve));
    }
    if (this.isOpen) await this.#take(bytes);
  }

  #take(bytes: Uint8Array): void | Promise<void> {
    const beganAt = this.#runtime.monotonic();
    let cost = ANSWER_COST_MS;
    try {
      const frame = decodeBorderFrame(bytes, this.holder.peer);
      if (frame.type === 'request') {
        this.#answer(frame.id, frame.request);
      } else if (frame.type === 'reply') {
        this.#settle(frame.id, frame.reply);
      } else {
        cost = LIST_COST_MS;
        return this.#learn(frame.signed).then(() => undefined);
      }
    } finally {
      const now = this.#runtime.monotonic();
      this.#share.pace.spend(now, now - beganAt + cost);
    }
  }

  #answer(id: number, request: BorderRequest): void {
    // A side that counts correctly stays below both limits: its reply may have arrived while the write still waits.
    const isOverLimit = this.#working >= BORDER_LIMITS.requests || this.#unanswered.size >= 2 * BORDER_LIMITS.requests;
    if (isOverLimit) throw this.#malformed(`more than ${BORDER_LIMITS.requests} requests at once`);
    if (this.#unanswered.has(id)) throw this.#malformed(`the id ${id} is in use`);
    this.#unanswered.add(id);
    this.#reply(id, request).catch((error: unknown) => {
      const { org, peer } = this.holder;
      this.#runtime.log.debug({ org, peer, type: request.type, code: asMeshError(error).code }, 'reply lost');
    });
  }

  async #reply(id: number, request: BorderRequest): Promise<void> {
    this.#working++;
    const reply = await this.#share.answer(this.holder, request, this.#ended.signal);
    this.#working--;
    // Replies that the other side does not read would fill the memory.
    const cancel = this.#runtime.after(LIMITS.answerMs, () => this.close('the other side does not read'));
    try {
      await this.#link.send(encodeReply(id, reply));
    } finally {
      cancel();
      this.#unanswered.delete(id);
    }
  }

  #settle(id: number, reply: BorderReply): void {
    const asked = this.#asked.get(id);
    if (asked === undefined) throw this.#malformed(`it answers the request ${id}, which is not open`);
    this.#asked.delete(id);
    asked.cancelDeadline?.();
    asked.resolve(reply);
    this.#sendNext();
  }

  /** Sends waiting requests, as many as the other side answers at once. */
  #sendNext(): void {
    for (const asked of this.#waiting) {
      if (this.#asked.size >= BORDER_LIMITS.requests) return;
      this.#waiting.delete(asked);
      this.#asked.set(asked.id, asked);
      asked.cancelDeadline = this.#runtime.after(LIMITS.answerMs, () => this.close('a request was not answered'));
      this.#unsent++;
      // A link that cannot send closes, which fails every open request.
      this.#link
        .send(asked.frame)
        .catch((error: unknown) => this.close(asMeshError(error).message))
        .finally(() => this.#unsent--);
    }
  }

  #malformed(problem: string): MeshError {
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
