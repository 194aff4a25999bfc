import { findEditorHosts } from '#agents/runs/controller/editor-hosts.ts';
import { toRunLine } from '#operator/runs/run-lines.ts';
import { RunService } from '#operator/runs/runs.ts';
import { asMeshError, hasCode, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { RunId } from '#protocols/work/run.ts';
import type { JobName } from '#roles/ports/runs/jobs.ts';
import { type EditorConnection, openEditor, serveEditors } from '../../adapters/mesh/editors.ts';
import type { EditorApi } from '../../web/http/routes/editor.ts';
import type { Core } from '../core.ts';
import type { Kube } from './kube.ts';

interface RunAttempt {
  readonly run: RunId;
  readonly attempt: number;
}

/** Opens the editor of a job in this node's own cluster. */
export type OpenOwnEditor = (target: RunAttempt) => Promise<EditorConnection>;

/** Opens editors of this cluster's jobs for this node, and for the other nodes of its org over the mesh. */
export function composeOwnEditors({ mesh, runtime, roster, card }: Core, kube: Kube | undefined): OpenOwnEditor {
  const open: OpenOwnEditor = async ({ run, attempt }) => {
    const job: JobName = `${run}-${attempt}`;
    if (kube !== undefined) return kube.editors.open(job);
    throw new MeshError('editor-missing', {
      job,
      problem: 'the agent runs as a local process',
      fix: JOBS_ONLY_HINT,
    });
  };
  serveEditors({ mesh, log: runtime.log }, async (peer, target) => {
    const requester = roster.members().find((member) => member.peer === peer)?.presence.card;
    if (requester?.org !== card.org)
      throw new MeshError(
        'not-allowed',
        { who: peer, action: 'open editors of this org' },
        { fix: 'Run the command on a node of the org that owns the run.' },
      );
    return open(target);
  });
  return open;
}

const JOBS_ONLY_HINT =
  'Only Kubernetes Jobs have editors (see jobs.host and jobs.editor.enabled). Use `mindmesh runs logs -f` to follow the agent.';

/** Opens the editor of any run of the org, here or over the mesh. @param own absent if no agents run on this node */
export function composeEditors(core: Core, own?: OpenOwnEditor): EditorApi {
  const { replica: journal, store, runtime, blobs, card: self, roster, mesh } = core;
  const { tables } = store;
  const service = new RunService({ journal, tables, runtime, blobs, org: self.org });
  return {
    openEditor: async ({ run, attempt }) => {
      const line = toRunLine(await service.find(run), tables);
      if (line === undefined)
        throw new MeshError(
          'not-found',
          { what: 'run', id: run },
          { fix: 'Run `mindmesh runs --all` to list the runs.' },
        );
      const peers = findEditorHosts(line, { self, members: roster.members(), attempt });
      const open = (peer: PeerId) => (own && peer === self.peer ? own(line) : openEditor(mesh, peer, line));
      return { attempt: line.attempt, ...(await openOnFirstPeer(peers, open)) };
    },
  };
}

/** Tries each peer until one opens the editor or reports that there is none. */
async function openOnFirstPeer(
  peers: readonly PeerId[],
  open: (peer: PeerId) => Promise<EditorConnection>,
): Promise<EditorConnection> {
  let problem: unknown;
  for (const peer of peers) {
    try {
      return await open(peer);
    } catch (error) {
      if (hasCode(error, 'editor-missing')) throw error;
      problem = error;
    }
  }
  throw asMeshError(problem);
}
