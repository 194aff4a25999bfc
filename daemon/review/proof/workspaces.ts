import { accessSync, constants, mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { MeshError } from '../../../protocols/errors.ts';
import type { Workspaces } from '../../../roles/ports/code/workspace.ts';
import { toSiteUrl } from '../../github/addresses.ts';
import { createSandbox, PACKAGE_ACCESS } from '../../node/forges/repository-access.ts';
import { removeAbandoned } from '../../workspace/abandoned.ts';
import { GitWorkspaces } from '../../workspace/git-workspaces.ts';
import type { ReviewTarget, TargetParts } from '../target.ts';
import { TEMPORARY_PREFIX, withTemporaryDirectory } from '../temporary-directory.ts';

/** Provides workspaces that are removed when the work ends. */
export type WithWorkspaces = <T>(work: (workspaces: Workspaces) => Promise<T>) => Promise<T>;

/**
 * Checks that the sandbox works, so that nobody pays for a review whose findings cannot be proved.
 * @throws MeshError `sandbox-missing`
 */
export async function prepareWorkspaces({ source }: ReviewTarget, parts: TargetParts): Promise<WithWorkspaces> {
  const { config, env } = parts;
  const { siteUrl = toSiteUrl(config.github.baseUrl), credentials = async () => undefined, checkout } = source;
  if (config.sandbox.enabled === 'off') {
    const fix = 'Set sandbox.enabled to "auto" in the configuration file, or omit --prove.';
    throw new MeshError('sandbox-missing', { problem: 'sandbox.enabled is "off"' }, { fix });
  }
  // A checkout below /usr, as in many images, would be visible with its ignored and excluded files.
  const sandbox = await createSandbox(config, checkout ? [checkout.root] : []);
  await sandbox.check();
  return async (work) => {
    // Workspaces hold hard links to cached packages, so both must be on one file system.
    const parent = openCacheDirectory(env) ?? parts.dir;
    await removeAbandoned(parent, new RegExp(`^${TEMPORARY_PREFIX}`));
    const options = {
      siteUrlOf: () => siteUrl,
      objectsDir: checkout?.objectsDir,
      cacheDir: join(parent, 'cache'),
      packages: PACKAGE_ACCESS[config.sandbox.packages],
    };
    return withTemporaryDirectory(parent, (dir) =>
      work(new GitWorkspaces({ ...options, dir }, { sandbox, credentials })),
    );
  };
}

/** Undefined if this user has none. Another user's is never used: `sudo` may have kept HOME. */
function openCacheDirectory({ XDG_CACHE_HOME, HOME }: TargetParts['env']): string | undefined {
  const base = XDG_CACHE_HOME || HOME;
  if (!base) return undefined;
  const dir = join(base, XDG_CACHE_HOME ? '' : '.cache', 'mindmesh', 'workspaces');
  try {
    if ((statSync(base, { throwIfNoEntry: false })?.uid ?? process.getuid?.()) !== process.getuid?.()) return undefined;
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    accessSync(dir, constants.W_OK);
    return dir;
  } catch {
    return undefined;
  }
}
