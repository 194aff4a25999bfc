import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import { encodeFrame } from '#protocols/wire/frames.ts';
import {
  type BrowserToken,
  decodeSignInFrame,
  type Redemption,
  type SignInFrame,
} from '#protocols/wire/sign-in-frames.ts';
import type { Mesh } from '#roles/ports/mesh/links.ts';
import { requestOnce, respondOnce } from '#roles/ports/mesh/request-reply.ts';
import type { Member, Roster } from '#roles/ports/mesh/roster.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { BrowserTokens } from './browser-tokens.ts';

export interface SignInPeersParts {
  readonly self: PeerId;
  readonly mesh: Pick<Mesh, 'open' | 'serve'>;
  readonly roster: Roster;
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
  readonly browsers: Pick<BrowserTokens, 'all' | 'merge' | 'onChange'>;
  readonly mayIssue: (peer: PeerId) => boolean;
}

const MIN_SYNC_DELAY_MS = 200;
const MAX_SYNC_DELAY_MS = 5_000;
/** Anyone can send made-up codes, and each one fans out. The limit keeps streams free for revocations. */
const MAX_CONCURRENT_LOOKUPS = 4;

/**
 * Replicates browser tokens between the orchestrators of an org, and finds the one that created a link. Only hashes
 * are sent.
 */
export class SignInPeers {
  readonly #parts: SignInPeersParts;
  readonly #firstSync = Promise.withResolvers<void>();
  /** Resolves once this node has the entries of another orchestrator. */
  readonly synced = this.#firstSync.promise;
  /** Epochs of the peers that have stored all current entries. Replaced with each change. */
  #upToDate = new Set<string>();
  #cancelSync: (() => void) | undefined;
  #isRunning = false;
  #lookups = 0;

  constructor(parts: SignInPeersParts) {
    this.#parts = parts;
  }

  /** Must be called before the mesh starts. */
  serve(redeemHere: (request: Redemption) => Promise<BrowserToken | undefined>): void {
    const { mesh, browsers, mayIssue } = this.#parts;
    const answer = async (request: SignInFrame): Promise<BrowserToken[]> => {
      if (request.type === 'redeem') {
        const issued = await redeemHere(request);
        return issued === undefined ? [] : [issued];
      }
      await this.#learn(request.tokens);
      return browsers.all();
    };
    mesh.serve(PROTOCOLS.signIn, (link) =>
      respondOnce(link, async (bytes) => {
        const { peer } = link;
        if (!mayIssue(peer))
          throw new MeshError('credential-refused', { peer, problem: 'the node is not an orchestrator' });
        return encodeFrame({ type: 'tokens', tokens: await answer(decodeSignInFrame(bytes, peer)) });
      }),
    );
  }

  start(): void {
    const { roster, browsers } = this.#parts;
    this.#isRunning = true;
    roster.onChange(() => this.#scheduleSync());
    browsers.onChange(() => {
      this.#upToDate = new Set();
      this.#scheduleSync();
    });
    this.#scheduleSync();
  }

  stop(): void {
    this.#isRunning = false;
    this.#cancelSync?.();
  }

  /** Exchanges entries with each orchestrator that may be out of date. Returns the names of the unreachable ones. */
  async sync(): Promise<string[]> {
    const behind = this.#listBehind();
    const results = await Promise.all(behind.map((member) => this.#exchange(member)));
    return behind.filter((_, at) => !results[at]).map(({ presence }) => presence.card.name);
  }

  /**
   * Returns the token issued by the node that owns the link or named token; undefined if no node responds with one.
   * @throws MeshError `overloaded`
   */
  async redeem(request: Redemption): Promise<BrowserToken | undefined> {
    if (this.#lookups >= MAX_CONCURRENT_LOOKUPS) {
      throw new MeshError('overloaded', { reason: 'too many sign-ins are in progress' });
    }
    this.#lookups++;
    const { promise, resolve } = Promise.withResolvers<BrowserToken | undefined>();
    // Only one node has the token, so its response does not wait for those of the others.
    const requests = this.#listOthers().map(async (member) => {
      const [token] = await this.#ask(member, { type: 'redeem', ...request });
      if (token !== undefined) resolve(token);
    });
    void Promise.allSettled(requests).then(() => {
      this.#lookups--;
      resolve(undefined);
    });
    return promise;
  }

  /** No timer runs while all live peers are up to date. */
  #scheduleSync(delayMs = MIN_SYNC_DELAY_MS): void {
    if (!this.#isRunning || this.#cancelSync !== undefined) return;
    const run = async () => {
      await this.sync();
      this.#cancelSync = undefined;
      if (this.#listBehind().some(({ live }) => live)) this.#scheduleSync(Math.min(2 * delayMs, MAX_SYNC_DELAY_MS));
    };
    this.#cancelSync = this.#parts.runtime.after(delayMs, () => void run());
  }

  /** Returns whether the peer has stored the entries. */
  async #exchange(member: Member): Promise<boolean> {
    if (!member.live) return false;
    const { browsers, runtime } = this.#parts;
    const upToDate = this.#upToDate;
    try {
      await this.#learn(await this.#ask(member, { type: 'tokens', tokens: browsers.all() }));
      upToDate.add(bootKey(member));
      return true;
    } catch (error) {
      runtime.log.debug({ peer: member.peer, problem: errorMessage(error) }, 'cannot sync browser sessions');
      return false;
    }
  }

  async #learn(tokens: readonly BrowserToken[]): Promise<void> {
    await this.#parts.browsers.merge(tokens);
    this.#firstSync.resolve();
  }

  /** @throws MeshError `peer-unreachable`, `frame-malformed` */
  async #ask({ peer, live }: Member, request: SignInFrame): Promise<BrowserToken[]> {
    const mayAsk = live && this.#parts.mayIssue(peer);
    const bytes = mayAsk ? await requestOnce(this.#parts, PROTOCOLS.signIn, peer, encodeFrame(request)) : undefined;
    const reply = bytes && decodeSignInFrame(bytes, peer);
    if (reply?.type === 'tokens') return reply.tokens;
    throw new MeshError('peer-unreachable', { peer, problem: 'the node did not respond to the sign-in request' });
  }

  #listBehind(): Member[] {
    return this.#listOthers().filter((member) => !this.#upToDate.has(bootKey(member)));
  }

  #listOthers(): Member[] {
    const { roster, self } = this.#parts;
    return roster
      .members()
      .filter(({ peer, presence }) => peer !== self && presence.card.roles.includes('orchestrator'));
  }
}

/** A node that has restarted may have lost its entries. */
function bootKey({ peer, presence }: Member): string {
  return `${peer} ${presence.epoch}`;
}
