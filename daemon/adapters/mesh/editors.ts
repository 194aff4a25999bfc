import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { asMeshError, errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { PROTOCOLS } from '#protocols/names.ts';
import type { EditorFrame } from '#protocols/wire/editor.ts';
import type { Mesh } from '#roles/ports/mesh/links.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import { type EditorControlFrame, LinkStream } from './link-stream.ts';

/** One connection to the editor of a run. */
export interface EditorConnection {
  /** Signs the person in to the editor. */
  readonly password: string;
  readonly stream: Duplex;
}

type EditorRequest = Omit<Extract<EditorFrame, { readonly type: 'open' }>, 'type'>;

/** Longer than the serving node's timeout for an editor to start. */
const OPEN_DEADLINE_MS = 20_000;

/**
 * Opens the editor of a run through a node of the run's cluster.
 * @throws MeshError `editor-missing`, `editor-unreachable`, `peer-unreachable`
 */
export async function openEditor(
  mesh: Pick<Mesh, 'open'>,
  peer: PeerId,
  request: EditorRequest,
): Promise<EditorConnection> {
  const password = Promise.withResolvers<string>();
  const stream = new LinkStream({
    peer,
    received: (message) => {
      if (message.type === 'opened') password.resolve(message.password);
      else password.reject(toRefusalError(message, request));
    },
    closed: () => password.reject(new MeshError('peer-unreachable', { peer, problem: 'the link closed' })),
  });
  const link = await mesh.open(PROTOCOLS.editor, peer, stream.handler);
  stream.attach(link);
  const timeout = setTimeout(() => link.close('timeout'), OPEN_DEADLINE_MS);
  try {
    const [editorPassword] = await Promise.all([password.promise, stream.send({ type: 'open', ...request })]);
    return { password: editorPassword, stream };
  } catch (error) {
    stream.destroy();
    throw error;
  } finally {
    clearTimeout(timeout);
  }
}

function toRefusalError(message: EditorControlFrame, { run, attempt }: EditorRequest): MeshError {
  const job = `${run}-${attempt}`;
  if (message.type === 'refused')
    return new MeshError(message.code, { job, problem: message.problem, fix: message.fix });
  return new MeshError('internal', { problem: `unexpected ${message.type} frame in response to an editor request` });
}

/**
 * Serves editor connections to peers.
 * @param open opens the editor for a peer, or throws the reason why it cannot
 */
export function serveEditors(
  { mesh, log }: { readonly mesh: Pick<Mesh, 'serve'>; readonly log: Logger },
  open: (peer: PeerId, request: EditorRequest) => Promise<EditorConnection>,
): void {
  mesh.serve(PROTOCOLS.editor, (link) => {
    const { peer } = link;
    let isRequested = false;
    const stream = new LinkStream({
      peer,
      received: (message) => {
        if (message.type !== 'open' || isRequested) {
          throw new MeshError('frame-malformed', { peer, problem: 'a link carries only one connection' });
        }
        isRequested = true;
        const { run, attempt } = message;
        connectEditor(stream, () => open(peer, { run, attempt })).catch((error: unknown) => {
          log.debug({ peer, run, problem: errorMessage(error) }, 'editor connection lost');
        });
      },
    });
    stream.attach(link);
    return stream.handler;
  });
}

async function connectEditor(stream: LinkStream, open: () => Promise<EditorConnection>): Promise<void> {
  let editor: EditorConnection;
  try {
    editor = await open();
  } catch (error) {
    const { message, fix, facts } = asMeshError(error);
    const isMissing = hasCode(error, 'editor-missing');
    const code = isMissing ? 'editor-missing' : 'editor-unreachable';
    await stream.send({ type: 'refused', code, problem: isMissing ? String(facts.problem) : message, fix });
    return;
  }
  try {
    await stream.send({ type: 'opened', password: editor.password });
  } catch (error) {
    // The requesting node has disconnected meanwhile, and nothing else would close the editor's stream.
    editor.stream.destroy();
    throw error;
  }
  await Promise.all([pipeline(stream, editor.stream), pipeline(editor.stream, stream)]);
}
