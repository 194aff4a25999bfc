import type { PeerId } from '#protocols/ids.ts';
import { PORTS } from '#protocols/names.ts';
import { exists } from '../../../../node/config/exists.ts';
import { resolveArgPath } from '../../../../node/config/paths.ts';
import { getString } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { loadCliSettings } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { keygenRendering } from './keygen-view.ts';

/**
 * Creates the node's key if there is none, and prints the peer id that other nodes must list. An existing key is never
 * replaced.
 */
export const run: CommandHandler = async (args, terminal) => {
  const fileArg = getString(args, 'file');
  const settings = fileArg === undefined ? (await loadCliSettings(args, terminal)).settings : undefined;
  const file = settings?.node.keyFile ?? resolveArgPath(fileArg ?? '', terminal);
  const existed = await exists(file);
  const { loadIdentity } = await import('../../../../adapters/mesh/identity.ts');
  const { identity } = await loadIdentity(file);
  const peer: PeerId = identity.peer;
  await print(
    { peer, file, created: !existed, port: settings?.mesh.port || PORTS.peers },
    keygenRendering,
    args,
    terminal,
  );
  return EXIT.ok;
};
