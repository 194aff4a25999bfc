import { join } from 'node:path';
import { resolveGeneralName } from '#protocols/generals.ts';
import { CREDENTIAL_ROLES, CREDENTIAL_TIMES, type CredentialRole } from '#protocols/orgs/credential.ts';
import { parseDuration } from '#protocols/settings/units.ts';
import { DAY_MS } from '#protocols/time.ts';
import { ORG_FILES } from '../../../../adapters/credentials/org-files.ts';
import type { Settings } from '../../../../node/config/config.ts';
import { resolveArgPath } from '../../../../node/config/paths.ts';
import { type Args, getList, getString, usageError } from '../../args.ts';
import { loadCliSettings } from '../../config-flags.ts';
import type { Terminal } from '../../terminal.ts';

export interface OrgContext {
  readonly dir: string;
  readonly issuerFile: string;
  readonly settings: Settings;
  /** Unix time in seconds. */
  readonly now: number;
}

/** Resolves where the org's keys are: `--dir`, else the configured paths. */
export async function loadOrgContext(args: Args, terminal: Terminal): Promise<OrgContext> {
  const { settings } = await loadCliSettings(args, terminal);
  const now = terminal.now() / 1_000;
  const dirArg = getString(args, 'dir');
  if (dirArg === undefined) return { dir: settings.org.dir, issuerFile: settings.org.issuerFile, settings, now };
  const dir = resolveArgPath(dirArg, terminal);
  return { dir, issuerFile: join(dir, ORG_FILES.issuer), settings, now };
}

/** Returns the addresses at which partners reach this node, with placeholders for the parts that it cannot know. */
export function listBorderAddresses({ border: { announce, port } }: Settings): string[] {
  return announce.length > 0 ? announce.map((each) => `${each.host}:${each.port}`) : [`HOST:${port || 'PORT'}`];
}

/** A shorter key would be reported as expiring for most of its life. */
const MIN_KEY_TTL_MS = 30 * DAY_MS;

/** Reads the lifetime of an issuing key from `--ttl`, in seconds. @throws MeshError `usage` */
export function parseKeyLifetime(args: Args): number | undefined {
  const ttl = getString(args, 'ttl');
  if (ttl === undefined) return undefined;
  const ms = parseDuration(ttl) ?? 0;
  if (ms >= MIN_KEY_TTL_MS && ms <= CREDENTIAL_TIMES.issuingKey * 1_000) return ms / 1_000;
  throw usageError(`--ttl takes a duration from 30d to 3650d, not ${ttl}`);
}

export interface GrantedRights {
  readonly roles: CredentialRole[];
  readonly cluster: string;
  readonly generals: string[];
}

/** Reads `--roles`, `--cluster` and `--generals`. @throws MeshError `usage` */
export function parseRights(args: Args): GrantedRights {
  const roles = getCommaList(args, 'roles').map((item) => {
    const role = CREDENTIAL_ROLES.find((each) => each === item);
    if (role !== undefined) return role;
    throw usageError(`--roles takes ${CREDENTIAL_ROLES.join(', ')}, not ${item}`);
  });
  if (roles.length === 0) throw usageError('--roles is required, e.g. --roles general');
  const generals = getCommaList(args, 'generals').map(resolveGeneralName);
  if (generals.length === 0 && getList(args, 'generals').length > 0) throw usageError('--generals requires a value');
  return { roles, cluster: getString(args, 'cluster') ?? 'local', generals: generals.length === 0 ? ['*'] : generals };
}

function getCommaList(args: Args, name: string): string[] {
  const items = getList(args, name).flatMap((text) => text.split(','));
  return items.map((item) => item.trim()).filter((item) => item !== '');
}

/** A node rejects the nodes that it invites to another org. Keys that are kept elsewhere say nothing about this node. */
export function warnOfOrgMismatch(org: string, issuerFile: string, settings: Settings, terminal: Terminal): void {
  if (issuerFile !== settings.org.issuerFile || org === settings.node.org) return;
  terminal.stderr.write(`
warning: the keys belong to the org ${org}, but node.org is ${settings.node.org}, so this node would reject invited nodes.
  fix: Set \`node.org: ${org}\` on this node and the others of its mesh, and restart them.
`);
}
