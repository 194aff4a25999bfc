import { FrameSplitter, joinFrames } from '../../../daemon/adapters/mesh/frame-splitter.ts';
import { computeDigest, type PeerId } from '../../../protocols/ids.ts';
import {
  BORDER_LIMITS,
  type BorderReply,
  type BorderRequest,
  type SharedEvent,
} from '../../../protocols/orgs/border.ts';
import type { Credential } from '../../../protocols/orgs/credential.ts';
import {
  type BorderFrame,
  decodeBorderFrame,
  encodeBorderFrame,
  encodeHello,
} from '../../../protocols/wire/border-frames.ts';
import { peerNamed } from '../../fakes/cards.ts';
import type { Chance } from '../whole/chance.ts';
import type { SimClock } from '../whole/clock.ts';
import { simRuntime, troubleLog } from '../whole/sim-runtime.ts';
import type { Authority } from './authority.ts';
import { type BorderNet, hostOf, type Station } from './border-net.ts';
import { LENT, type OrgName, OWN, partnerOf, STRANGER, STRANGER_KIND } from './terms.ts';

/** What the node of the third org says at the border. All but the first must end the connection without a byte. */
export const CLAIMS_OF_STRANGER = [
  'honest',
  'names the partner',
  'names the partner',
  'stolen',
  'changed',
  'expired',
  'early',
  'other network',
  'unknown root',
  'other role',
  'no hello',
] as const;

/** What a member of `acme` does that lies, with a valid credential until that is revoked. */
export const CLAIMS_OF_MEMBER = ['member', 'member who never reads'] as const;
export type Claim = (typeof CLAIMS_OF_STRANGER | typeof CLAIMS_OF_MEMBER)[number];

/** A border that is called. */
export interface Called {
  readonly name: string;
  readonly org: OrgName;
}

export interface ForeignerParts {
  readonly clock: SimClock;
  readonly chance: Chance;
  readonly net: BorderNet;
  /** The correct time in seconds since 1970. */
  readonly now: () => number;
  readonly authorities: ReadonlyMap<string, Authority>;
  /** Credential of an honest node of the org. */
  readonly stolenFrom: (org: OrgName) => Credential | undefined;
  /** Requests that honest nodes sent to the org. */
  readonly overheard: (org: OrgName) => readonly BorderRequest[];
  readonly admitted: (to: Called, claim: Claim) => void;
  readonly answered: (to: Called, claim: Claim, request: BorderRequest, reply: BorderReply) => void;
  /** Called if a border keeps a connection for so long on which nobody reads its replies. */
  readonly unread: (to: Called, ms: number) => void;
}

interface Talk {
  ask(request: BorderRequest): void;
  isOpen(): boolean;
}

const ASK_EVERY_MS = 4_000;
/** Requests of a node that reads no replies: enough to fill the window between two of its calls. */
const MANY = 30;
/** By then, a border has noticed that nobody reads. */
const UNREAD_MS = 90_000;
const CALL_MS = 8_000;
const MEMBER = 'liar of acme';
export const MEMBER_PEER = peerNamed(MEMBER);
const HOUR = 3_600;

/** Two nodes outside the rules: one of a third org, and one that `acme` lost to somebody. */
export class Foreigner {
  readonly #parts: ForeignerParts;
  readonly #stranger: Station;
  readonly #member: Station;
  /** Borders that the member calls again and again. */
  readonly #visited = new Set<string>();

  constructor(parts: ForeignerParts) {
    this.#parts = parts;
    this.#stranger = this.#join(STRANGER, STRANGER, peerNamed(STRANGER));
    this.#member = this.#join(MEMBER, 'acme', MEMBER_PEER);
  }

  claim(claim: Claim, to: Called): void {
    const isMember = CLAIMS_OF_MEMBER.some((each) => each === claim);
    if (isMember && this.#visited.has(to.name)) return;
    if (isMember) this.#visited.add(to.name);
    void (isMember ? this.#visit(claim, to) : this.#talkOnce(claim, to, this.#stranger)).catch(() => undefined);
  }

  /** Calls once more, as a member that may have been revoked. */
  async knock(to: Called): Promise<void> {
    await this.#talkOnce('member', to, this.#member).catch(() => undefined);
  }

  /** Comes back for as long as the world lasts. */
  async #visit(claim: Claim, to: Called): Promise<void> {
    const { clock } = this.#parts;
    const talk = await this.#talkOnce(claim, to, this.#member).catch(() => undefined);
    const since = clock.now;
    const isReading = claim !== 'member who never reads';
    const goOn = () => {
      if (talk?.isOpen() !== true) return void this.#visit(claim, to);
      if (isReading) talk.ask({ type: 'generals' });
      else if (clock.now - since > UNREAD_MS) this.#parts.unread(to, clock.now - since);
      clock.after(ASK_EVERY_MS, goOn);
    };
    clock.after(ASK_EVERY_MS, goOn);
  }

  async #talkOnce(claim: Claim, to: Called, from: Station): Promise<Talk> {
    const shown = await this.#shownFor(claim, to);
    const asked = new Map<number, BorderRequest>();
    let isOpen = true;
    let isKnown = false;
    const { stream } = await this.#call(from, to);
    const send = (frame: Uint8Array) => {
      if (isOpen) stream.send(joinFrames([frame]));
    };
    const ask = (request: BorderRequest) => {
      asked.set(asked.size, request);
      send(encodeBorderFrame({ type: 'request', id: asked.size - 1, request }));
    };
    const cutter = new FrameSplitter({ frameBytes: BORDER_LIMITS.frameBytes, bufferedBytes: 4 * 1024 * 1024 });
    stream.addEventListener('close', () => {
      isOpen = false;
    });
    stream.addEventListener('message', ({ data }) => {
      for (const frame of cutter.push(data)) {
        if (!isKnown) {
          isKnown = true;
          this.#parts.admitted(to, claim);
          // One of another org, or one that was replaced since.
          const [list] = this.#authority('acme').lists;
          if (list !== undefined) send(encodeBorderFrame({ type: 'revoked', signed: list }));
          for (const request of this.#requestsOf(claim, to)) ask(request);
          if (claim === 'member who never reads') {
            stream.pause();
            for (let i = 0; i < MANY; i++) ask({ type: 'generals' });
          }
          continue;
        }
        const reply = decodeBorderFrame(frame, to.name);
        const request = reply.type === 'reply' ? asked.get(reply.id) : undefined;
        if (request !== undefined) this.#parts.answered(to, claim, request, replyIn(reply));
      }
    });
    if (shown === undefined) ask({ type: 'generals' });
    else send(encodeHello(shown));
    return { ask, isOpen: () => isOpen };
  }

  #requestsOf(claim: Claim, to: Called): readonly BorderRequest[] {
    const { chance, overheard } = this.#parts;
    const heard = overheard(to.org);
    const one = heard[chance.whole(0, heard.length - 1)];
    // Whatever a member of `acme` repeats is the same task.
    if (claim !== 'honest') return [{ type: 'generals' }, ...(one === undefined ? [] : [one])];
    const tasks = heard.flatMap((request) => (request.type === 'offer' ? [request.task] : [])).slice(-2);
    return [
      { type: 'generals' },
      this.#offer(LENT),
      this.#offer(OWN),
      ...tasks.flatMap((task) => [{ type: 'result', task } as const, { type: 'cancel', task } as const]),
    ];
  }

  #offer(general: string): BorderRequest {
    const { chance, now } = this.#parts;
    const event: SharedEvent = {
      kind: chance.percent(50) ? STRANGER_KIND : 'pr_created',
      type: 'com.github.issues.opened',
      subject: 'initech/app#1',
      time: new Date(now() * 1_000).toISOString(),
      data: {},
    };
    const task = computeDigest([String(chance.random())], 32);
    return { type: 'offer', task, general, priority: 'critical', deadline: (now() + HOUR) * 1_000, event };
  }

  /** Returns the credential that goes with a claim; undefined for a request instead of a hello. */
  async #shownFor(claim: Claim, { org }: Called): Promise<Credential | undefined> {
    const { now, stolenFrom } = this.#parts;
    const partner = partnerOf(org);
    const own = this.#authority(STRANGER);
    const { peer } = this.#stranger;
    switch (claim) {
      case 'honest':
        return own.issue(peer, now());
      case 'names the partner':
        return own.issue(peer, now(), { iss: partner });
      case 'stolen':
        return stolenFrom(partner) ?? own.issue(MEMBER_PEER, now());
      case 'changed':
        return changed(await own.issue(peer, now()), { iss: partner });
      case 'expired':
        return own.issue(peer, now() - 26 * HOUR);
      case 'early':
        return own.issue(peer, now() + 3 * HOUR);
      case 'other network':
        return own.issue(peer, now(), { aud: 'another' });
      case 'unknown root':
        return this.#authority('umbrella').issue(peer, now(), { iss: partner });
      case 'other role':
        return own.issue(peer, now(), { roles: ['general'] });
      case 'no hello':
        return undefined;
      case 'member':
      case 'member who never reads':
        // Issued long before it was revoked.
        return this.#authority('acme').issue(MEMBER_PEER, now() - HOUR);
    }
  }

  #authority(org: string): Authority {
    const found = this.#parts.authorities.get(org);
    if (found === undefined) throw new Error(`there is no ${org}`);
    return found;
  }

  #call(from: Station, to: Called) {
    const late = new AbortController();
    this.#parts.clock.after(CALL_MS, () => late.abort(new Error('no answer')));
    return this.#parts.net.call(from, hostOf(to), late.signal);
  }

  #join(name: string, org: string, peer: PeerId): Station {
    const { clock, chance, net } = this.#parts;
    const log = troubleLog(() => undefined);
    const runtime = simRuntime({ clock, chance: chance.fork(name), aheadMs: () => 0, isAlive: () => true, log });
    return net.join({ name, org, peer, runtime });
  }
}

/** Changes the claims of a credential, and keeps its signature. */
function changed({ node, issuer }: Credential, claims: object): Credential {
  const [header, body = '', signature] = node.split('.');
  const read: unknown = JSON.parse(Buffer.from(body, 'base64url').toString());
  const next = Buffer.from(JSON.stringify({ ...(read as object), ...claims })).toString('base64url');
  return { node: [header, next, signature].join('.'), issuer };
}

function replyIn(frame: BorderFrame): BorderReply {
  return frame.type === 'reply' ? frame.reply : { type: 'failed', reason: 'no reply' };
}
