import type { RunLine } from '#protocols/api/run.ts';
import { MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { RunPhase } from '#protocols/work/run.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';

interface NoEditorReason {
  readonly problem: string;
  readonly fix: string;
}

const ENDED: NoEditorReason = {
  problem: 'the run has ended',
  fix: "The work is on the run's branch. Use `mindmesh runs --all` to find it.",
};
const NOT_STARTED: NoEditorReason = {
  problem: 'the run has not started',
  fix: 'Try again when `mindmesh runs` shows the phase Running.',
};

const REASONS_BY_PHASE: Readonly<Record<RunPhase, NoEditorReason | undefined>> = {
  Locked: NOT_STARTED,
  Pending: NOT_STARTED,
  Suspended: { problem: 'the run is suspended', fix: 'Resume it with `mindmesh runs resume`, then try again.' },
  Running: undefined,
  Succeeded: ENDED,
  Failed: ENDED,
  Cancelled: ENDED,
};

/**
 * Returns the nodes that can open the editor of a run: the connected orchestrators of its cluster, this node first.
 * @param attempt the attempt whose editor is requested: another one has its own editor and password
 * @throws MeshError `editor-missing`, `editor-unreachable`
 */
export function findEditorHosts(
  line: RunLine,
  { self, members, attempt = line.attempt }: { self: NodeCard; members: readonly Member[]; attempt?: number },
): readonly PeerId[] {
  const job = `${line.run}-${attempt}`;
  const missing = attempt === line.attempt ? REASONS_BY_PHASE[line.phase] : LOST;
  if (missing) throw new MeshError('editor-missing', { job, ...missing });
  const peers = members.flatMap(({ peer, connected, presence: { card } }) => {
    const isReached = peer === self.peer || connected;
    const isHost = card.org === self.org && card.cluster === line.cluster && card.roles.includes('orchestrator');
    return isReached && isHost ? [peer] : [];
  });
  if (peers.length > 0) return peers.sort((a, b) => Number(b === self.peer) - Number(a === self.peer));
  const problem = `this node is not connected to any orchestrator of the cluster ${line.cluster}`;
  throw new MeshError('editor-unreachable', {
    job,
    problem,
    fix: 'Run `mindmesh peers` to see which nodes are connected, and why others are not.',
  });
}

const LOST: NoEditorReason = {
  problem: 'the job was lost and replaced by a new attempt',
  fix: 'Run `mindmesh runs editor` again. The new editor has a different password.',
};
