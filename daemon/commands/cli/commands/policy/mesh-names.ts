import { listOnlyHosts } from '#operator/names/forge-hosts.ts';
import { guessRepository } from '#operator/names/typed-name.ts';
import type { NamesView } from '#protocols/api/repositories.ts';
import { hasCode } from '#protocols/errors.ts';
import { toForgeHost } from '#protocols/repositories/repository-name.ts';
import type { Settings } from '../../../../node/config/config.ts';
import { isAlone } from '../../../../node/config/sections/mesh.ts';
import { OperatorClient } from '../../client/client.ts';

/**
 * Returns how the configured node names repositories. Only a running node knows the forges of its peers, so otherwise
 * `hosts` is empty unless the node is alone.
 * @throws MeshError `daemon-refused` if the name is ambiguous
 */
export async function loadMeshNames(settings: Settings, typed?: string): Promise<NamesView> {
  const { node, mesh, github, gitea, ingest } = settings;
  const asksGitHub = (github.app ?? github.token) !== undefined;
  const running = await new OperatorClient(node.socket).names({ repository: typed }).catch((error: unknown) => {
    if (hasCode(error, 'daemon-refused') && error.facts.code === 'repository-ambiguous') throw error;
    return undefined;
  });
  // The node may not have been restarted since GitHub was added.
  if (running !== undefined) return { ...running, ...(asksGitHub && { hosts: [] }) };
  const usesGitHub = asksGitHub || ingest.github.secrets.length > 0;
  const card = { asksGitHub: usesGitHub || undefined, forges: gitea.url === undefined ? [] : [toForgeHost(gitea.url)] };
  const hosts = listOnlyHosts([card], []);
  return { hosts: isAlone(mesh) ? hosts : [], repository: typed && guessRepository(typed, hosts) };
}
