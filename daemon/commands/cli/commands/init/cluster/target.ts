import { basename, join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import { OrgNameSchema } from '#protocols/orgs/credential.ts';
import { ORG_FILES, readIssuer } from '../../../../../adapters/credentials/org-files.ts';
import { exists } from '../../../../../node/config/exists.ts';
import { resolveArgPath } from '../../../../../node/config/paths.ts';
import { type Args, getString, usageError } from '../../../args.ts';
import type { Terminal } from '../../../terminal.ts';
import { isOrgFolder, readFolderInfo } from '../../org/folder.ts';
import { classifyValues } from './helm-values.ts';

/** The directory from which a Kubernetes cluster is installed. */
export interface ClusterTarget {
  /** Also the name of the option. */
  readonly installer: 'helm' | 'bootstrap';
  readonly dir: string;
  /** The directory as the user wrote it. */
  readonly given: string;
  readonly org: string;
}

/**
 * Returns the directory that `--helm` or `--bootstrap` names, if `init` may write to it.
 * @throws MeshError `usage`, `setup-failed`, `org-exists`
 */
export async function findClusterTarget(args: Args, terminal: Terminal): Promise<ClusterTarget | undefined> {
  const installer = args.helm === undefined ? 'bootstrap' : 'helm';
  const given = getString(args, installer);
  if (given === undefined) {
    if (args['tailnet-key'] === undefined && args.headscale === undefined) return undefined;
    throw usageError('--tailnet-key and --headscale require --helm or --bootstrap');
  }
  if (['helm', 'bootstrap', 'config'].filter((option) => args[option] !== undefined).length > 1)
    throw usageError('use only one of --helm, --bootstrap and --config');
  const dir = resolveArgPath(given, terminal);
  const issuer = await readIssuer(join(dir, 'keys', ORG_FILES.issuer));
  const org = issuer?.org ?? getString(args, 'org') ?? basename(dir);
  if (!OrgNameSchema.safeParse(org).success)
    throw usageError(`${org} is not a valid name for an org: pass --org with lowercase letters, digits and -`);

  const state = await (installer === 'helm' ? classifyValues(dir) : classifyFolder(dir));
  if (state === 'by-hand') {
    const problem = `${given} has an install that init did not write, whose settings and secrets it would replace`;
    const fix = 'Change that install in its own files (docs/kubernetes.md#settings), or name a new directory.';
    throw new MeshError('setup-failed', { problem, fix });
  }
  // A clone has everything but the keys. With new ones, the nodes would belong to another organisation.
  if (state === 'written' && issuer === undefined)
    throw new MeshError('org-exists', { org, sign: `the folder ${dir}` });
  return { installer, dir, given, org };
}

async function classifyFolder(dir: string): ReturnType<typeof classifyValues> {
  if (!(await isOrgFolder(dir))) return 'new';
  // The script generates this key at its first run.
  const isInstalled = await exists(join(dir, 'keys/mesh-secret'));
  return isInstalled && !(await readFolderInfo(dir)).layout.sharesSettings ? 'by-hand' : 'written';
}

/** Returns the start of a new `mindmesh.yaml`. */
export function formatNewSettings({ installer, org }: ClusterTarget): string {
  const command = installer === 'helm' ? '`mindmesh init --helm DIR` and `helm upgrade`' : 'bootstrap-org.sh';
  return `# The configuration of all nodes. After a change, run ${command} again.
# \`mindmesh config docs\` lists all keys. \`mindmesh init\` keeps what you add.

node:
  cluster: ${org} # should be the label \`cluster\` of your alerts
org:
  requireCredentials: true # lets you add clusters
definitions:
  from: [orchestrators] # lets \`mindmesh apply\` add generals and automations
`;
}
