import { accessSync, constants } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { formatInvite } from '../../daemon/adapters/credentials/invites.ts';
import { describeInvalidInvite, parseInvite } from '../../daemon/adapters/credentials/pasted-invite.ts';
import { deriveNamespaces, type Layout, LayoutSchema } from '../../daemon/commands/cli/commands/org/layout.ts';
import { OrgNameSchema } from '../../protocols/orgs/credential.ts';
import { isOff } from '../../protocols/settings/off.ts';
import { describeZodError } from '../../protocols/zod-error.ts';

export const USAGE = `usage: scripts/bootstrap-org.sh NAME [OPTIONS]

Installs the organisation NAME in the Kubernetes cluster of the current kubectl context. Run it again to update the
cluster from the organisation's directory, or to continue an interrupted install. To connect a forge and a model, first
run mindmesh init --bootstrap FOLDER.

  --folder FOLDER           directory for configuration, policy, manifests and keys (default: NAME, next to this repository)
  --environment NAME        staging or production, in FOLDER/kubernetes (default: production)
  --dry-run                 prints the changes without applying them
  --restore FILE            starts a new install from a backup: docs/kubernetes.md#back-up-and-restore
  -h, --help                shows this help

These options are saved in the directory:
  --image NAME:TAG          node image; agents use NAME-agent:TAG. Build both with npm run image -- --push NAME:TAG
  --namespace NAME          uses NAME, NAME-agents, NAME-jobs and NAME-border (default: mindmesh)
  --namespace PART=NAME     sets one namespace: ops, agents, jobs or border. May be repeated
  --profile NAME            small: two Pods (default). full: Pods for each role and general, with autoscalers
  --volumes, --no-volumes   keeps each node's store on a volume (default), or in its Pod, where a node drain erases it
  --storage-class NAME      StorageClass of those volumes and of run workspaces (default: the cluster's default)
  --cluster-tools           lets the generals read the cluster, except Secrets: docs/cluster-tools.md
  --expose HOST[:PORT]      lets other clusters join at this address, or off: docs/clusters.md
  --expose-type TYPE        what has that address: LoadBalancer (default), NodePort or Tailnet
  --join INVITE             installs only generals, which join the organisation of another cluster
  --tailnet-key FILE        auth key of the Tailscale or Headscale network that connects to other organisations
  --headscale URL           URL of your own Headscale server
  --headscale-api-key FILE  API key (headscale apikeys create) for generating the auth key on that server

Nodes get the secrets that you write to FOLDER/keys, such as github-token and openai-api-key: docs/kubernetes.md#settings

FOLDER/installed.log lists what was installed, and FOLDER/undo.sh removes it.`;

/** Invalid command line arguments. */
export class UsageError extends Error {}

export interface Options {
  readonly org: string;
  readonly folder: string;
  readonly environment: string;
  readonly isDryRun: boolean;
  readonly backupFile: string | undefined;
  readonly image: string | undefined;
  readonly namespaces: readonly string[];
  readonly profile: string | undefined;
  readonly volumes: boolean | undefined;
  readonly storageClass: string | undefined;
  readonly hasClusterTools: boolean;
  readonly expose: string | undefined;
  readonly exposeType: string | undefined;
  readonly invite: string | undefined;
  readonly tailnetKeyFile: string | undefined;
  readonly headscale: string | undefined;
  readonly headscaleKeyFile: string | undefined;
}

export function parseOptions(args: string[]): Options {
  const text = { type: 'string' } as const;
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    allowNegative: true,
    options: {
      folder: text,
      environment: { type: 'string', default: 'production' },
      'dry-run': { type: 'boolean', default: false },
      restore: text,
      image: text,
      namespace: { type: 'string', multiple: true, default: [] },
      profile: text,
      volumes: { type: 'boolean' },
      'storage-class': text,
      'cluster-tools': { type: 'boolean', default: false },
      expose: text,
      'expose-type': text,
      join: text,
      'tailnet-key': text,
      headscale: text,
      'headscale-api-key': text,
    },
  });
  const [org, ...others] = positionals;
  const { environment, image, headscale } = values;
  if (org === undefined || others.length > 0) throw new UsageError('specify exactly one organisation name');
  if (!OrgNameSchema.safeParse(org).success)
    throw new UsageError(`${org} is not a valid organisation name: use lowercase letters, digits and -`);
  if (!['staging', 'production'].includes(environment)) {
    throw new UsageError(`--environment must be staging or production, not ${environment}`);
  }
  if (image && !/^[\w.:/@-]+:[\w.-]+$/.test(image)) throw new UsageError(`--image must be NAME:TAG, not ${image}`);
  if (values['headscale-api-key'] && !headscale) throw new UsageError('--headscale-api-key requires --headscale');
  // An empty value counts as unset, because scripts pass variables that may be unset.
  return {
    org,
    folder: resolve(values.folder || resolve(import.meta.dirname, '../../..', org)),
    environment,
    isDryRun: values['dry-run'],
    backupFile: requireReadable(values.restore),
    image: image || undefined,
    namespaces: values.namespace,
    profile: values.profile || undefined,
    volumes: values.volumes,
    storageClass: values['storage-class'] || undefined,
    hasClusterTools: values['cluster-tools'],
    expose: values.expose || undefined,
    exposeType: values['expose-type'] || undefined,
    invite: values.join === undefined ? undefined : normalizeInvite(values.join),
    tailnetKeyFile: requireReadable(values['tailnet-key']),
    headscale: headscale?.replace(/\/$/, '') || undefined,
    headscaleKeyFile: requireReadable(values['headscale-api-key']),
  };
}

export function overrideLayout({ expose, ...layout }: Layout, options: Options): Layout {
  const { namespaces, profile, volumes, storageClass, invite } = options;
  const address = options.expose ?? expose?.address ?? 'off';
  if (options.exposeType && isOff(address)) throw new UsageError('--expose-type requires --expose');
  const base = namespaces.findLast((name) => !name.includes('='));
  const single = namespaces.filter((name) => name.includes('=')).map((pair) => pair.split('='));
  const { data, error } = LayoutSchema.safeParse({
    ...layout,
    ...(storageClass && { storageClass }),
    ...(!isOff(address) && { expose: { address, type: options.exposeType ?? expose?.type ?? 'LoadBalancer' } }),
    ...(invite && { joined: true }),
    profile: profile ?? layout.profile,
    volumes: volumes ?? layout.volumes,
    namespaces: { ...(base ? deriveNamespaces(base) : layout.namespaces), ...Object.fromEntries(single) },
  });
  if (error) throw new UsageError(describeZodError(error));
  if (storageClass && !data.volumes) throw new UsageError('--storage-class requires --volumes');
  if (data.joined && (!data.volumes || data.profile !== 'small' || data.expose))
    throw new UsageError(
      'an invite admits one node, whose key must be on a volume: omit --no-volumes, --profile and --expose',
    );
  if (options.backupFile && (data.joined || !data.volumes))
    throw new UsageError('--restore is for a home cluster with volumes: omit --join, or pass --volumes');
  return data;
}

function requireReadable(file: string | undefined): string | undefined {
  if (!file) return undefined;
  try {
    accessSync(file, constants.R_OK);
    return file;
  } catch {
    throw new UsageError(`cannot read ${file}`);
  }
}

function normalizeInvite(text: string): string {
  const invite = parseInvite(text);
  if (invite === undefined) throw new UsageError(`--join is not an invite: ${describeInvalidInvite(text)}`);
  return formatInvite(invite);
}
