import { join } from 'node:path';
import * as z from 'zod';
import { ThrottledLog } from '#lib/throttled-log.ts';
import type { ForgottenNode } from '#protocols/api/operator.ts';
import { errorMessage } from '#protocols/errors.ts';
import { type PeerId, PeerIdSchema } from '#protocols/ids.ts';
import { CREDENTIAL_ROLES } from '#protocols/orgs/credential.ts';
import { JoinRefusalReasonSchema } from '#protocols/orgs/enrolment.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { writeFileAtomic } from '../../node/config/write-file.ts';
import { readJson } from './read-json.ts';

/** When more invites are refused, the oldest refusal is dropped. */
export const MAX_REFUSED_JOINS = 10;
/** Node keys are free to generate, so an invite's refusal is replaced at most this often. */
export const REFUSAL_INTERVAL_MS = 60_000;

/** The sender chooses only its key. The texts come from the invite, and from the card of a member. */
const RefusalSchema = z.object({
  /** The invite's id. */
  invite: z.string(),
  roles: z.array(z.enum(CREDENTIAL_ROLES)),
  cluster: z.string(),
  peer: PeerIdSchema,
  reason: JoinRefusalReasonSchema,
  /** The node that has used the invite. */
  holder: PeerIdSchema.optional(),
  /** Of the holder, whose place a node takes after it has lost its data, or else of the refused node. */
  name: z.string().optional(),
  /** Wall-clock milliseconds. */
  at: z.number(),
  /** Kept, because a Pod retries for as long as it exists. */
  isForgotten: z.boolean().optional(),
});
type Refusal = z.infer<typeof RefusalSchema>;

export interface RefusedJoinsParts {
  readonly runtime: Pick<Runtime, 'wall' | 'monotonic' | 'log'>;
  /** Returns the name of a node that is or was a member. */
  readonly findName: (peer: PeerId) => string | undefined;
  /** Returns the members that are running and not revoked. */
  readonly listRunning: () => readonly { readonly peer: PeerId; readonly name: string }[];
}

/** The last refusal of each invite that this issuer has created, until the node joins or an operator forgets it. */
export class RefusedJoins {
  readonly #file: string;
  readonly #parts: RefusedJoinsParts;
  readonly #log: ThrottledLog;
  #refusals: readonly Refusal[] = [];
  #writing: Promise<void> = Promise.resolve();

  private constructor(file: string, parts: RefusedJoinsParts) {
    this.#file = file;
    this.#parts = parts;
    this.#log = new ThrottledLog(parts.runtime);
  }

  /** @param dir the directory with the invites */
  static async open(dir: string, parts: RefusedJoinsParts): Promise<RefusedJoins> {
    const opened = new RefusedJoins(join(dir, 'invites', 'refused.json'), parts);
    const stored = await readJson(opened.#file, z.array(RefusalSchema)).catch((error: unknown) =>
      parts.runtime.log.warn({ problem: errorMessage(error) }, 'cannot read the refused joins'),
    );
    opened.#refusals = stored ?? [];
    return opened;
  }

  /** Logs the refusal, and stores it unless it is known. */
  async add(refusal: Omit<Refusal, 'name' | 'at' | 'isForgotten'>): Promise<void> {
    const { runtime, findName } = this.#parts;
    const { invite, peer, holder, reason, cluster } = refusal;
    const name = findName(holder ?? peer);
    this.#log.warn(invite, { peer, node: name, cluster, reason }, 'refused a join');
    const at = runtime.wall();
    const last = this.#refusals.find((each) => each.invite === invite);
    if (last && ((last.peer === peer && last.reason === reason) || at - last.at < REFUSAL_INTERVAL_MS)) return;
    const others = this.#refusals.filter((each) => each !== last);
    await this.#save([...others, { ...refusal, name, at }].slice(-MAX_REFUSED_JOINS));
  }

  /** Must be called when a node has redeemed an invite. */
  resolve(invite: string, peer: PeerId): Promise<void> {
    return this.#drop((refusal) => refusal.invite === invite || refusal.peer === peer);
  }

  /** Returns the open refusals, oldest first. Drops those of nodes that have joined, possibly at another issuer. */
  async list(): Promise<readonly Refusal[]> {
    await this.#drop(({ peer, holder, name }) =>
      this.#parts.listRunning().some((node) => node.peer === peer || (node.name === name && node.peer !== holder)),
    );
    return this.#refusals.filter(({ isForgotten }) => !isForgotten);
  }

  /** @param node a name or a peer id */
  async forget(node: string): Promise<ForgottenNode[]> {
    const matches = this.#refusals.filter(
      ({ peer, name, isForgotten }) => !isForgotten && (peer === node || name === node),
    );
    if (matches.length > 0)
      await this.#save(this.#refusals.map((each) => (matches.includes(each) ? { ...each, isForgotten: true } : each)));
    return matches.map(({ peer, name = peer }) => ({ peer, name }));
  }

  async #drop(isOver: (refusal: Refusal) => boolean): Promise<void> {
    const open = this.#refusals.filter((refusal) => !isOver(refusal));
    if (open.length < this.#refusals.length) await this.#save(open);
  }

  /** Never rejects: a full disk must change neither the response to a node nor the status. */
  #save(refusals: readonly Refusal[]): Promise<void> {
    this.#refusals = refusals;
    this.#writing = this.#writing
      .then(() => writeFileAtomic(this.#file, JSON.stringify(refusals)))
      .catch((error: unknown) =>
        this.#log.warn(this.#file, { problem: errorMessage(error) }, 'cannot store the refused joins'),
      );
    return this.#writing;
  }
}
