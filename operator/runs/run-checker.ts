import { chooseController } from '#agents/runs/controller/roster-leadership.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { createFrameDecoder, encodeFrame } from '#protocols/wire/frames.ts';
import {
  type RunCheckReply,
  RunCheckReplySchema,
  type RunCheckRequest,
  RunCheckRequestSchema,
} from '#protocols/wire/run-check-frames.ts';
import { deriveEquipment, meetsNeed, parseForge } from '#protocols/work/capabilities.ts';
import type { RunTask } from '#protocols/work/run.ts';
import { describeUnchecked, joinRunChecks, RUN_CHECK_TIMEOUT_MS, type RunCheck } from '#protocols/work/run-check.ts';
import type { Mesh } from '#roles/ports/mesh/links.ts';
import { requestOnce, respondOnce } from '#roles/ports/mesh/request-reply.ts';
import type { Member, Roster } from '#roles/ports/mesh/roster.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';

export interface RunCheckerParts {
  readonly card: NodeCard;
  readonly mesh: Pick<Mesh, 'open' | 'serve'>;
  readonly roster: Pick<Roster, 'members'>;
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
  readonly redact: Redact;
  /** Absent without the role general. */
  readonly plan?: (event: MeshEvent, signal: AbortSignal) => Promise<RunCheckReply>;
  /** Absent without the role orchestrator. */
  readonly checkHost?: (
    run: { readonly task: RunTask; readonly repository: string; readonly requester: PeerId },
    signal: AbortSignal,
  ) => Promise<RunCheck>;
}

const decodeRequest = createFrameDecoder(RunCheckRequestSchema);
const decodeReply = createFrameDecoder(RunCheckReplySchema);

/** Finds out whether a run can work before it is requested, by asking the nodes that would do the work. */
export class RunChecker {
  readonly #parts: RunCheckerParts;

  /** Registers the protocol handler immediately. */
  constructor(parts: RunCheckerParts) {
    this.#parts = parts;
    parts.mesh.serve(PROTOCOLS.runCheck, (link) => respondOnce(link, (bytes) => this.#respond(link.peer, bytes)));
  }

  /** A node that is down is no problem, because the run waits for it. */
  async check(event: MeshEvent): Promise<RunCheck> {
    const { repository } = event;
    const members = this.#listMembers();
    const general = chooseGeneral(event, members);
    if (general === undefined) return joinRunChecks(describeUnchecked('the task', 'no live node has a general for it'));
    const { run, ...planned } = await this.#ask(general, { type: 'plan', event }, 'the task');
    if (run === undefined) return planned;
    const { task, cluster } = run;
    const controller = chooseController(cluster, this.#parts.card.org, members);
    const host = members.find(({ peer }) => peer === controller);
    const what = 'the coding agent and its credential';
    return joinRunChecks(
      host === undefined
        ? describeUnchecked(what, `the cluster ${cluster} has no live orchestrator`)
        : await this.#ask(host, { type: 'host', task, repository }, what),
      planned,
    );
  }

  async #ask({ peer, presence }: Member, request: RunCheckRequest, what: string): Promise<RunCheckReply> {
    if (peer === this.#parts.card.peer) return this.#checkHere(request, peer);
    const timeoutMs = 2 * RUN_CHECK_TIMEOUT_MS;
    const reply = await requestOnce(this.#parts, PROTOCOLS.runCheck, peer, encodeFrame(request), { timeoutMs });
    return reply === undefined
      ? joinRunChecks(describeUnchecked(what, `the node ${presence.card.name} did not respond`))
      : decodeReply(reply, peer);
  }

  async #respond(peer: PeerId, bytes: Uint8Array): Promise<Uint8Array> {
    if (!this.#listMembers().some((member) => member.peer === peer)) {
      throw new MeshError('credential-refused', { peer, problem: 'the node does not belong to this org' });
    }
    return encodeFrame(await this.#checkHere(decodeRequest(bytes, peer), peer));
  }

  async #checkHere(request: RunCheckRequest, requester: PeerId): Promise<RunCheckReply> {
    const { plan, checkHost, redact, runtime } = this.#parts;
    const timeout = new AbortController();
    const { signal } = timeout;
    using cleanup = new DisposableStack();
    cleanup.defer(runtime.after(RUN_CHECK_TIMEOUT_MS, () => timeout.abort(new Error('a request timed out'))));
    const reply = await (request.type === 'plan'
      ? plan?.(request.event, signal)
      : checkHost?.({ ...request, requester }, signal));
    if (reply === undefined) {
      throw new MeshError('frame-malformed', { peer: requester, problem: 'this node has no role that checks this' });
    }
    // Only this node knows its secrets.
    const problems = reply.problems.map(({ problem, fix }) => ({ problem: redact(problem), fix }));
    return { ...reply, problems, warnings: reply.warnings.map((warning) => redact(warning)) };
  }

  #listMembers(): readonly Member[] {
    const { roster, card } = this.#parts;
    return roster.members().filter(({ presence }) => presence.card.org === card.org);
  }
}

/** Like placement, prefers a node with a credential for the forge (W13). */
function chooseGeneral({ repository, data }: MeshEvent, members: readonly Member[]): Member | undefined {
  const trait = data.run?.kind === 'docs' ? 'updates-docs' : 'develops';
  const offering = members.filter(
    ({ live, presence }) => live && presence.card.generals.some(({ name }) => hasTrait(name, trait)),
  );
  const forge = parseForge(repository);
  return offering.find(({ presence }) => meetsNeed(deriveEquipment(presence.card), 'forge', forge)) ?? offering[0];
}

/**
 * Returns the warning for a run that may be requested, if there is one.
 * @throws MeshError `job-refused` with every problem and its fix
 */
export function requireRunnable({ problems, warnings }: RunCheck): string | undefined {
  if (problems.length === 0) return warnings.join(' ') || undefined;
  throw new MeshError(
    'job-refused',
    { job: 'of this task', problem: problems.map(({ problem }) => problem).join('; ') },
    { fix: [...problems.map(({ fix }) => fix), 'Then submit the task again.'].join(' ') },
  );
}
