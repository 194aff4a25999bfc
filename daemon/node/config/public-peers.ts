import { basename } from 'node:path';
import { JOINED_FILE } from './joined.ts';
import type { LoadedSettings } from './load.ts';

/**
 * Returns the directions in which the default of `mesh.networks` also allows public addresses. Each end of `mesh.expose`
 * needs only one: the issuer accepts nodes behind any NAT, and they dial a name that may resolve to any address.
 */
export function resolvePublicPeers({ settings, sources }: LoadedSettings): { accepts: boolean; dials: boolean } {
  const isDefault = sources.get('mesh.networks')?.from === 'default';
  // `mindmesh join` writes this key only for an exposed issuer.
  const contacts = sources.get('mesh.join');
  const hasJoined = contacts?.from === 'file' && basename(contacts.file) === JOINED_FILE;
  return { accepts: isDefault && settings.mesh.expose !== undefined, dials: isDefault && hasJoined };
}
