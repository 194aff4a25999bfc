import { accessSync, constants } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { deriveNamespaces, type Layout, LayoutSchema } from '../../daemon/cli/commands/org/layout.ts';
import { OrgNameSchema } from '../../protocols/orgs/credential.ts';

export const USAGE = `usage: scripts/bootstrap-org.sh NAME [OPTIONS]

Takes the organisation NAME from nothing to nodes that work, in the Kubernetes cluster that kubectl talks to. Another
call brings the cluster up to date with the folder, or goes on where the last one was interrupted.

  --folder FOLDER           for its configuration, policy, manifests and keys (default: NAME, beside this repository)
  --environment NAME        staging or production, of FOLDER/kubernetes (default: production)
  --dry-run                 only says what it would do
  -h, --help                shows this help

The folder remembers these:
  --image NAME:TAG          mindmesh in your registry; agents get NAME-agent:TAG. npm run image -- --push NAME:TAG
  --namespace NAME          uses NAME, NAME-agents, NAME-jobs and NAME-border (default: mindmesh)
  --namespace PART=NAME     names one of them: ops, agents, jobs or border. May be repeated
  --profile NAME            small: two Pods (default). full: Pods for each role and general, with autoscalers
  --volumes, --no-volumes   keeps each node's store on a volume (default), or in its Pod, where a drain erases it
  --storage-class NAME      for those volumes and the workspaces of runs (default: that of the cluster)
  --tailnet-key FILE        auth key of the Tailscale or Headscale network where it meets other organisations
  --headscale URL           your own Headscale server
  --headscale-api-key FILE  creates the auth key there (headscale apikeys create)

Nodes get the secrets that you write to FOLDER/keys, such as github-token and openai-api-key: docs/kubernetes.md#settings

FOLDER/installed.log lists what was installed, and FOLDER/undo.sh removes it.`;

/** A mistake in the arguments. */
export class UsageError extends Error {}

export interface Options {
  readonly org: string;
  readonly folder: string;
  readonly environment: string;
  readonly isDryRun: boolean;
  readonly image: string | undefined;
  readonly namespaces: readonly string[];
  readonly profile: string | undefined;
  readonly volumes: boolean | undefined;
  readonly storageClass: string | undefined;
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
      image: text,
      namespace: { type: 'string', multiple: true, default: [] },
      profile: text,
      volumes: { type: 'boolean' },
      'storage-class': text,
      'tailnet-key': text,
      headscale: text,
      'headscale-api-key': text,
    },
  });
  const [org, ...others] = positionals;
  const { environment, image, headscale } = values;
  if (org === undefined || others.length > 0) throw new UsageError('name one organisation');
  if (!OrgNameSchema.safeParse(org).success)
    throw new UsageError(`NAME has small letters, digits and -, unlike ${org}`);
  if (!['staging', 'production'].includes(environment)) {
    throw new UsageError(`--environment is staging or production, not ${environment}`);
  }
  if (image && !/^[\w.:/@-]+:[\w.-]+$/.test(image)) throw new UsageError(`--image is NAME:TAG, not ${image}`);
  if (values['headscale-api-key'] && !headscale) throw new UsageError('--headscale-api-key needs --headscale');
  // An empty value counts as none: scripts pass variables that may be unset.
  return {
    org,
    folder: resolve(values.folder || resolve(import.meta.dirname, '../../..', org)),
    environment,
    isDryRun: values['dry-run'],
    image: image || undefined,
    namespaces: values.namespace,
    profile: values.profile || undefined,
    volumes: values.volumes,
    storageClass: values['storage-class'] || undefined,
    tailnetKeyFile: requireReadable(values['tailnet-key']),
    headscale: headscale?.replace(/\/$/, '') || undefined,
    headscaleKeyFile: requireReadable(values['headscale-api-key']),
  };
}

export function overrideLayout(layout: Layout, { namespaces, profile, volumes, storageClass }: Options): Layout {
  const base = namespaces.findLast((name) => !name.includes('='));
  const single = namespaces.filter((name) => name.includes('=')).map((pair) => pair.split('='));
  const { data, error } = LayoutSchema.safeParse({
    ...layout,
    ...(storageClass && { storageClass }),
    profile: profile ?? layout.profile,
    volumes: volumes ?? layout.volumes,
    namespaces: { ...(base ? deriveNamespaces(base) : layout.namespaces), ...Object.fromEntries(single) },
  });
  if (error) throw new UsageError(`${error.issues[0]?.path.join('.')}: ${error.issues[0]?.message}`);
  if (storageClass && !data.volumes) throw new UsageError('--storage-class needs --volumes');
  return data;
}

function requireReadable(file: string | undefined): string | undefined {
  if (!file) return undefined;
  try {
    accessSync(file, constants.R_OK);
    return file;
  } catch {
    throw new UsageError(`${file} cannot be read`);
  }
}
