import { join } from 'node:path';
import { ROLES_OF_NODES, type RoleOfNode } from '../../../../protocols/credential.ts';
import type { Settings } from '../../../config/config.ts';
import { givenPath } from '../../../config/paths.ts';
import { ORG_FILES } from '../../../credentials/org-files.ts';
import { type Args, listOf, textOf, usageError } from '../../args.ts';
import { settingsOf } from '../../config-flags.ts';
import type { Terminal } from '../../terminal.ts';

export interface OrgPlace {
  readonly dir: string;
  readonly issuerFile: string;
  readonly settings: Settings;
  /** Seconds since 1970. */
  readonly now: number;
}

/** Returns where the keys of the org are: `--dir`, else the configured places. */
export async function orgPlaceOf(args: Args, terminal: Terminal): Promise<OrgPlace> {
  const { settings } = await settingsOf(args, terminal);
  const now = terminal.now() / 1_000;
  const given = textOf(args, 'dir');
  if (given === undefined) return { dir: settings.org.dir, issuerFile: settings.org.issuerFile, settings, now };
  const dir = givenPath(given, terminal);
  return { dir, issuerFile: join(dir, ORG_FILES.issuer), settings, now };
}

export interface GrantedRights {
  readonly roles: RoleOfNode[];
  readonly cluster: string;
  readonly generals: string[];
}

/** Reads `--roles`, `--cluster` and `--generals`. @throws MeshError `usage` */
export function rightsOf(args: Args): GrantedRights {
  const roles = wordsOf(args, 'roles').map((word) => {
    const role = ROLES_OF_NODES.find((each) => each === word);
    if (role !== undefined) return role;
    throw usageError(`--roles takes ${ROLES_OF_NODES.join(', ')}, not ${word}`);
  });
  if (roles.length === 0) throw usageError('say what the node may do with --roles');
  const generals = wordsOf(args, 'generals');
  return { roles, cluster: textOf(args, 'cluster') ?? 'local', generals: generals.length === 0 ? ['*'] : generals };
}

function wordsOf(args: Args, name: string): string[] {
  const words = listOf(args, name).flatMap((text) => text.split(','));
  return words.map((word) => word.trim()).filter((word) => word !== '');
}
