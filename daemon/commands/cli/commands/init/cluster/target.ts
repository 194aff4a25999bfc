import { basename, dirname, join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import { OrgNameSchema } from '#protocols/orgs/credential.ts';
import { ORG_FILES, readIssuer } from '../../../../../adapters/credentials/org-files.ts';
import { exists } from '../../../../../node/config/exists.ts';
import { resolveArgPath } from '../../../../../node/config/paths.ts';
import { type Args, getList, getString, usageError } from '../../../args.ts';
import type { Terminal } from '../../../terminal.ts';
import { isOrgFolder, readFolderInfo } from '../../org/folder.ts';
import { FINGERPRINTS, formatNewValues, type HelmValues, SHARED } from './helm-values.ts';
import { openValuesFile } from './values-file.ts';

/** The directory from which a Kubernetes cluster is installed. */
export interface ClusterTarget {
  /** Also the name of the option. */
  readonly installer: 'helm' | 'bootstrap';
  readonly dir: string;
  /** The directory as the user wrote it. */
  readonly given: string;
  readonly org: string;
  /** What the option names, as the user wrote it: Helm's values, or the script's directory. */
  readonly path: string;
  /** Helm's values before this run. */
  readonly values: HelmValues | undefined;
  /** The organisation has keys, although a clone does not have them. New ones would make another organisation. */
  readonly hasOrg: boolean;
  /** The files of `keys/` that `--new-keys` declares to be current. */
  readonly declaredKeys: readonly string[];
}

/**
 * Returns the install that `--helm` or `--bootstrap` names, if `init` may write to it.
 * @throws MeshError `usage`, `setup-failed`, `org-exists`
 */
export async function findClusterTarget(args: Args, terminal: Terminal): Promise<ClusterTarget | undefined> {
  const installer = args.helm === undefined ? 'bootstrap' : 'helm';
  const path = getString(args, installer);
  const declaredKeys = getList(args, 'new-keys').flatMap((names) => names.split(','));
  if (declaredKeys.length > 0 && installer !== 'helm') throw usageError('--new-keys requires --helm');
  if (path === undefined) {
    if (args['tailnet-key'] === undefined && args.headscale === undefined) return undefined;
    throw usageError('--tailnet-key and --headscale require --helm or --bootstrap');
  }
  if (['helm', 'bootstrap', 'config'].filter((option) => args[option] !== undefined).length > 1)
    throw usageError('use only one of --helm, --bootstrap and --config');
  const values = installer === 'helm' ? await openValuesFile(path, terminal) : undefined;
  const given = installer === 'helm' ? dirname(path) : path;
  const dir = resolveArgPath(given, terminal);
  const issuer = await readIssuer(join(dir, 'keys', ORG_FILES.issuer));
  const org = issuer?.org ?? getString(args, 'org') ?? basename(dir);
  if (values ? values.at(...SHARED) === undefined : installer === 'bootstrap' && (await isByHand(dir))) {
    const problem = `${given} has an install that init did not write, whose settings and secrets it would replace`;
    const fix = 'Change that install in its own files (docs/kubernetes.md#settings), or name a new directory.';
    throw new MeshError('setup-failed', { problem, fix });
  }
  const hasOrg = (values?.at('org', 'name') ?? values?.at('org', 'issuer')) !== undefined;
  if (!hasOrg && (values?.at(FINGERPRINTS) ?? values?.at('existingSecrets', 'org', 'issuer'))) {
    const problem = `${path} names the keys of an existing organisation, but has no org.name`;
    const fix = 'Restore the value org from git. To start another organisation, name a new directory.';
    throw new MeshError('setup-failed', { problem, fix });
  }
  if (!hasOrg && !OrgNameSchema.safeParse(org).success)
    throw usageError(`${org} is not a valid name for an org: pass --org with lowercase letters, digits and -`);
  // The script installs the keys with the settings, so it cannot run in a clone.
  if (installer === 'bootstrap' && issuer === undefined && (await isOrgFolder(dir)))
    throw new MeshError('org-exists', { org, sign: `the folder ${dir}` });
  return { installer, dir, given, org, path, values, hasOrg, declaredKeys };
}

async function isByHand(dir: string): Promise<boolean> {
  // The script generates this key at its first run.
  const isInstalled = (await isOrgFolder(dir)) && (await exists(join(dir, 'keys/mesh-secret')));
  return isInstalled && !(await readFolderInfo(dir)).layout.sharesSettings;
}

/** Returns the start of a new file with the settings. */
export function formatNewSettings({ installer, org }: ClusterTarget): string {
  const settings = `node:
  cluster: ${org} # should be the label \`cluster\` of your alerts
org:
  requireCredentials: true # limits each Pod to its roles
definitions:
  from: [orchestrators] # lets you add generals and automations
`;
  if (installer === 'helm') return formatNewValues(settings);
  return `# The configuration of all nodes. After a change, run bootstrap-org.sh again.
# \`mindmesh config docs\` lists all keys. \`mindmesh init\` keeps what you add.

${settings}`;
}
