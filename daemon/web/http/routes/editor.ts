import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { STREAM_PATHS } from '#protocols/api/operator-api.ts';
import { EDITOR_UPGRADE, type RunEditorQuery, RunEditorQuerySchema, RunEditorSchema } from '#protocols/api/run.ts';
import type { Routes } from '../app.ts';
import type { UpgradedConnection } from '../upgrades.ts';

export interface EditorApi {
  /**
   * Opens a connection to the editor of a run; returns it with the password that a person needs.
   * @throws MeshError `not-found`, `editor-missing`, `editor-unreachable`, `peer-unreachable`
   */
  openEditor(
    query: RunEditorQuery,
  ): Promise<{ readonly attempt: number; readonly password: string; readonly stream: Duplex }>;
}

/** Anyone with the password can change the run's branch: served only on the operator's socket, never on a port. */
export function editorRoutes(api: EditorApi): Routes {
  return (app) => {
    const schema = {
      summary: 'Password of a run’s editor. With `Upgrade: mindmesh-editor`, opens a tunnel to the editor',
      querystring: RunEditorQuerySchema,
      response: { 200: RunEditorSchema },
    };
    const open = new Set<Duplex>();
    app.addHook('preClose', async () => {
      for (const socket of open) socket.destroy();
    });
    const config = { access: 'admin', reveals: true } as const;
    app.get(STREAM_PATHS.runEditor, { schema, config }, async (request, reply) => {
      const { stream, ...editor } = await api.openEditor(request.query);
      const connection = app.upgrades.take(EDITOR_UPGRADE, request, reply);
      if (connection === undefined) {
        stream.destroy();
        return editor;
      }
      const { socket } = connection;
      open.add(socket);
      socket.once('close', () => open.delete(socket));
      return tunnel(connection, stream);
    });
  };
}

const SWITCHING_PROTOCOLS_RESPONSE = `HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: ${EDITOR_UPGRADE}\r\n\r\n`;

function tunnel({ socket, head }: UpgradedConnection, editor: Duplex): void {
  socket.write(SWITCHING_PROTOCOLS_RESPONSE);
  if (head.length > 0) socket.unshift(head);
  // Either side may disconnect; both are closed then.
  Promise.all([pipeline(socket, editor), pipeline(editor, socket)]).catch(() => socket.destroy());
}
