import type { RunLine } from '../../protocols/api/run.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { PeerId } from '../../protocols/ids.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import type { RunPhase } from '../../protocols/work/run.ts';
import type { Member } from '../ports/mesh/roster.ts';

interface NoEditorReason {
  readonly problem: string;
  readonly fix: string;
}

const ENDED: NoEditorReason = {
  problem: 'its run has ended, and its editor with it',
  fix: 'Its work is on its branch: `mindmesh runs --all` names it.',
};
const NOT_STARTED: NoEditorReason = {
  problem: 'its run has not begun',
  fix: '`mindmesh runs` shows its phase: try again when it is Running.',
};

const REASONS_BY_PHASE: Readonly<Record<RunPhase, NoEditorReason | undefined>> = {
  Locked: NOT_STARTED,
  Pending: NOT_STARTED,
  Suspended: { problem: 'its run is suspended', fix: 'Continue it with `mindmesh runs resume`, then try again.' },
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
  const problem = `this node is connected to no orchestrator of ${line.cluster}`;
  throw new MeshError('editor-unreachable', {
    job,
    problem,
    fix: '`mindmesh peers` shows who is connected, and why others are not.',
  });
}

const LOST: NoEditorReason = {
  problem: 'its job was lost, and another attempt replaced it',
  fix: 'Call `mindmesh runs editor` again: the new one has its own password.',
};
