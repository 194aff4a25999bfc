import { MeshError } from '../../../../protocols/errors.ts';
import { textOf, usageError } from '../../args.ts';
import { clientOf } from '../../client/socket.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { editorRendering } from '../../views/editor.ts';
import { LocalForward } from './local-forward.ts';

/** Forwards a local port to the editor of a run. Ends with 0 on ctrl-C, and when the run ends. */
export const run: Verb = async (args, terminal) => {
  const client = await clientOf(args, terminal);
  const run = textOf(args, 'run') ?? '';
  const { password, attempt } = await client.editor(run);
  const end = Promise.withResolvers<void>();
  const failed = (error: unknown) => {
    // Any other problem may be temporary: the page in the browser reconnects automatically.
    if (isMissing(error)) end.reject(error);
  };
  const forward = new LocalForward(() => client.openEditor(run, attempt), failed);
  const url = await forward.listen(portOf(textOf(args, 'port')));
  terminal.interrupted().addEventListener('abort', () => end.resolve());
  try {
    await print({ url, password }, editorRendering, args, terminal);
    await end.promise;
  } finally {
    forward.close();
  }
  return EXIT.ok;
};

function isMissing(error: unknown): boolean {
  return error instanceof MeshError && error.facts.code === 'editor-missing';
}

function portOf(text = '0'): number {
  const port = Number(text);
  if (Number.isInteger(port) && port >= 0 && port < 65_536) return port;
  throw usageError(`--port takes a number up to 65535, not ${text}`);
}
