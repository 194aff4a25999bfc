import { MeshError } from '#protocols/errors.ts';
import { getString, usageError } from '../../args.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { editorRendering } from './editor-view.ts';
import { LocalForward } from './local-forward.ts';

/** Forwards a local port to the editor of a run. Exits with 0 on Ctrl-C, and with 3 when the run ends. */
export const run: CommandHandler = async (args, terminal) => {
  const client = await createClient(args, terminal);
  const run = getString(args, 'run') ?? '';
  const { password, attempt } = await client.editor(run);
  const end = Promise.withResolvers<void>();
  const onError = (error: unknown) => {
    // Any other problem may be temporary: the page in the browser reconnects automatically.
    if (isEditorMissing(error)) end.reject(error);
  };
  const forward = new LocalForward(() => client.openEditor(run, attempt), onError);
  const url = await forward.listen(parsePort(getString(args, 'port')));
  terminal.interrupted().addEventListener('abort', () => end.resolve());
  try {
    await print({ url, password }, editorRendering, args, terminal);
    await end.promise;
  } finally {
    forward.close();
  }
  return EXIT.ok;
};

function isEditorMissing(error: unknown): boolean {
  return error instanceof MeshError && error.facts.code === 'editor-missing';
}

function parsePort(text = '0'): number {
  const port = Number(text);
  if (Number.isInteger(port) && port >= 0 && port < 65_536) return port;
  throw usageError(`--port takes a number up to 65535, not ${text}`);
}
