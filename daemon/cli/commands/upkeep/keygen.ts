import { stat } from 'node:fs/promises';
import type { PeerId } from '../../../../protocols/ids.ts';
import { PORTS } from '../../../../protocols/names.ts';
import { givenPath } from '../../../config/paths.ts';
import { textOf } from '../../args.ts';
import type { Verb } from '../../command.ts';
import { settingsOf } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { keygenRendering } from '../../views/keygen.ts';

/**
 * Creates the node's key if there is none, and prints the peer id that other nodes must list. An existing key is never
 * replaced.
 */
export const run: Verb = async (args, terminal) => {
  const given = textOf(args, 'file');
  const settings = given === undefined ? (await settingsOf(args, terminal)).settings : undefined;
  const file = settings?.node.keyFile ?? givenPath(given ?? '', terminal);
  const before = await exists(file);
  const { loadIdentity } = await import('../../../mesh/identity.ts');
  const { identity } = await loadIdentity(file);
  const peer: PeerId = identity.peer;
  await print(
    { peer, file, created: !before, port: settings?.mesh.port || PORTS.peers },
    keygenRendering,
    args,
    terminal,
  );
  return EXIT.ok;
};

function exists(file: string): Promise<boolean> {
  return stat(file).then(
    () => true,
    () => false,
  );
}
