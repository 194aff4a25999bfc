import { randomBytes } from 'node:crypto';
import { join, resolve } from 'node:path';
import { renameNamespaces } from '../../daemon/commands/cli/commands/org/layout.ts';
import { TRUST_LEVELS } from '../../protocols/events/event-constants.ts';
import { kubectl } from './kubectl.ts';

const DEPLOY = join(import.meta.dirname, '../../deploy');
const NAMESPACES = ['ops', 'agents', 'claude-jobs', 'border'] as const;
const CLUSTER_ROLES = ['mindmesh-discovery', 'mindmesh-launcher', 'mindmesh-token-review'] as const;
const CLUSTER_ROLE = new RegExp(`: (${CLUSTER_ROLES.join('|')})$`, 'gm');
export type NamespaceName = (typeof NAMESPACES)[number];

/**
 * The result of `kubectl apply -k` with a folder of deploy/, in separate namespaces, because the cluster may already have the
 * original ones.
 */
export interface Deployment {
  /** YAML documents. */
  readonly manifests: string;
  /** Maps a namespace to the one used here. */
  readonly own: (name: NamespaceName) => string;
  remove(): Promise<void>;
}

/**
 * Creates the namespaces too, because the API server does not check objects in missing ones.
 * @param folder below deploy/, or an absolute path
 */
export async function openDeployment(folder = 'talos'): Promise<Deployment> {
  const id = `test-${randomBytes(4).toString('hex')}`;
  const own = (name: string) => `${id}-${name}`;
  const namespaces = { ops: own('ops'), agents: own('agents'), jobs: own('claude-jobs'), border: own('border') };
  const manifests = renameNamespaces(await kubectl(['kustomize', resolve(DEPLOY, folder)]), namespaces)
    // kustomize writes the lists of selectors as blocks.
    .replaceAll(/(?<=- )(ops|agents|border)$/gm, own)
    .replaceAll(CLUSTER_ROLE, (_, role: string) => `: ${own(role)}`)
    .replaceAll('mindmesh-run-', own('run-'))
    // With the original requests, the nodes and their runs would not fit on a small machine.
    .replaceAll(' cpu: 100m', ' cpu: 10m');
  for (const name of NAMESPACES) await kubectl(['create', 'namespace', own(name)]);
  return {
    manifests,
    own,
    remove: async () => {
      await kubectl(['delete', 'namespace', ...NAMESPACES.map(own), '--wait=false']);
      await kubectl(['delete', 'clusterrole,clusterrolebinding', ...CLUSTER_ROLES.map(own), '--ignore-not-found']);
      await kubectl([
        'delete',
        'priorityclass',
        ...TRUST_LEVELS.map((level) => own(`run-${level}`)),
        '--ignore-not-found',
      ]);
    },
  };
}
