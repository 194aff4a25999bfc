import * as z from 'zod';
import { SingleFlight } from '#lib/single-flight.ts';
import { sleep } from '#lib/sleep.ts';
import { type CheckView, CheckViewSchema } from '#protocols/api/doctor.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { createFrameDecoder, encodeFrame } from '#protocols/wire/frames.ts';
import type { Mesh } from '#roles/ports/mesh/links.ts';
import { requestOnce, respondOnce } from '#roles/ports/mesh/request-reply.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { KnownNode } from '#roles/replica/queries/nodes/known-nodes.ts';
import { type Redact, redactTexts } from '#roles/text/secrets/redact.ts';
import { CHECK_TIMEOUT_MS } from './doctor.ts';

export interface OrgDoctorParts {
  readonly card: NodeCard;
  readonly mesh: Pick<Mesh, 'open' | 'serve'>;
  readonly roster: Pick<Roster, 'members'>;
  readonly runtime: Pick<Runtime, 'after' | 'log' | 'monotonic'>;
  readonly redact: Redact;
  readonly checkSelf: () => Promise<CheckView[]>;
  /** Returns the nodes that `mindmesh peers` lists, also those that are down. */
  readonly listNodes: () => Promise<readonly ListedNode[]>;
}

export type ListedNode = Pick<KnownNode, 'card' | 'state'>;

/** The checks use the forge's rate limit and the disk, so a peer cannot repeat them without a pause. */
const PAUSE_MS = 2_000;
const REPLY_TIMEOUT_MS = CHECK_TIMEOUT_MS + 10_000;
const NEVER = new AbortController().signal;

// The request has no parameters, so a peer cannot choose what is probed.
const decodeRequest = createFrameDecoder(z.object({ type: z.literal('check') }));
const decodeReply = createFrameDecoder(z.object({ checks: z.array(CheckViewSchema) }));

/** Runs the checks of `mindmesh doctor` on every node of the org. Concurrent calls share one run. */
export class OrgDoctor {
  readonly #parts: OrgDoctorParts;
  readonly #runs = new SingleFlight<CheckView[]>();
  #pausedUntil = 0;

  /** Registers the protocol handler immediately. */
  constructor(parts: OrgDoctorParts) {
    this.#parts = parts;
    parts.mesh.serve(PROTOCOLS.doctor, (link) => respondOnce(link, (bytes) => this.#respond(link.peer, bytes)));
  }

  /** Returns the results of this node first. */
  async check(): Promise<CheckView[]> {
    const [own, others] = await Promise.all([
      this.#checkSelf(),
      this.#runs.run('others', () => this.#checkOthers(), NEVER),
    ]);
    return joinResults([...own.map((row) => ({ ...row, nodes: [this.#parts.card.name] })), ...others]);
  }

  #checkSelf(): Promise<CheckView[]> {
    const { checkSelf, runtime, redact } = this.#parts;
    const run = async () => {
      const checks = await checkSelf();
      this.#pausedUntil = runtime.monotonic() + PAUSE_MS;
      // Only this node knows its secrets, so the node that shows the results could not mask them.
      return redactTexts(checks, redact) as CheckView[];
    };
    return this.#runs.run('self', run, NEVER);
  }

  async #respond(peer: PeerId, bytes: Uint8Array): Promise<Uint8Array> {
    if (!this.#isMember(peer)) {
      throw new MeshError('credential-refused', { peer, problem: 'the node does not belong to this org' });
    }
    decodeRequest(bytes, peer);
    const run = async () => {
      const pauseMs = this.#pausedUntil - this.#parts.runtime.monotonic();
      if (pauseMs > 0) await sleep(this.#parts.runtime, pauseMs, NEVER);
      return this.#checkSelf();
    };
    return encodeFrame({ checks: await this.#runs.run('requested', run, NEVER) });
  }

  async #checkOthers(): Promise<CheckView[]> {
    const { card: self, listNodes } = this.#parts;
    const check = async (node: ListedNode) => {
      const { name, cluster } = node.card;
      const nodes = [cluster === self.cluster ? name : `${cluster}/${name}`];
      const checks = await this.#ask(node).catch((error: unknown) => [describeUnchecked(errorMessage(error))]);
      return checks.map((row) => ({ ...row, nodes }));
    };
    try {
      const others = (await listNodes()).filter(({ card }) => card.org === self.org && card.peer !== self.peer);
      return (await Promise.all(others.map(check))).flat();
    } catch (error) {
      return [describeUnchecked(`cannot list the other nodes: ${errorMessage(error)}`)];
    }
  }

  async #ask({ card, state }: ListedNode): Promise<CheckView[]> {
    // A node that was scaled down is no problem.
    if (state === 'left') return [{ ...describeUnchecked('the node has shut down'), state: 'ok', fix: undefined }];
    if (state !== 'live') return [describeUnchecked('the node is down', 'Start the node, or check its network.')];
    if (!this.#isMember(card.peer)) return [describeUnchecked('the node has no valid credential')];
    const request = encodeFrame({ type: 'check' });
    const reply = await requestOnce(this.#parts, PROTOCOLS.doctor, card.peer, request, { timeoutMs: REPLY_TIMEOUT_MS });
    return reply ? decodeReply(reply, card.peer).checks : [describeUnchecked('the node did not respond')];
  }

  #isMember(peer: PeerId): boolean {
    const { roster, card } = this.#parts;
    return roster.members().some((member) => member.peer === peer && member.presence.card.org === card.org);
  }
}

function describeUnchecked(reason: string, fix = 'Run `mindmesh doctor` there.'): CheckView {
  return { name: 'node', state: 'warning', about: `not checked: ${reason}`, fix, code: 'not-checked' };
}

/** Passed checks differ in details such as timings, so their row has the details of its first node. */
function joinResults(rows: readonly CheckView[]): CheckView[] {
  const groups = Map.groupBy(rows, ({ name, state, about, fix }) =>
    JSON.stringify(state === 'ok' ? [name] : [name, state, about, fix]),
  );
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map((row) => ({ ...row, nodes: row.nodes && group.flatMap(({ nodes = [] }) => nodes) })),
  );
}
