import { join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import type { Workspaces } from '#roles/ports/code/workspace.ts';
import { toSiteUrl } from '../../../adapters/forges/github/addresses.ts';
import { removeAbandoned } from '../../../adapters/sandbox/workspace/abandoned.ts';
import { GitWorkspaces } from '../../../adapters/sandbox/workspace/git-workspaces.ts';
import { toPackageOptions } from '../../../node/forges/repository-access.ts';
import { openSandboxes } from '../../../node/sandbox.ts';
import { openCacheDirectory } from '../cache-directory.ts';
import type { ReviewTarget, TargetParts } from '../target.ts';
import { TEMPORARY_PREFIX, withTemporaryDirectory } from '../temporary-directory.ts';

/** Provides workspaces that are removed when the work ends. */
export type WithWorkspaces = <T>(work: (workspaces: Workspaces) => Promise<T>) => Promise<T>;

/**
 * Checks that the sandbox works, so that nobody pays for a review whose findings cannot be proved.
 * @throws MeshError `sandbox-missing`
 */
export async function prepareWorkspaces(
  { source }: Pick<ReviewTarget, 'source'>,
  parts: TargetParts,
): Promise<WithWorkspaces> {
  const { config, env } = parts;
  const { siteUrl = toSiteUrl(config.github.baseUrl), credentials = async () => undefined } = source;
  const { checkout } = source;
  const privateAccess = source.privateAccess && ({ ...source.privateAccess, isPersonal: true } as const);
  if (config.sandbox.enabled === 'off') {
    const fix = 'Set sandbox.enabled to "auto" in the configuration file, or omit --prove.';
    throw new MeshError('sandbox-missing', { problem: 'sandbox.enabled is "off"' }, { fix });
  }
  // A checkout below /usr, as in many images, would be visible with its ignored and excluded files.
  const sandbox = await openSandboxes(config, checkout ? [checkout.root] : []);
  return async (work) => {
    // Workspaces hold hard links to cached packages, so both must be on one file system.
    const parent = openCacheDirectory(env, 'workspaces') ?? parts.dir;
    await removeAbandoned(parent, new RegExp(`^${TEMPORARY_PREFIX}`));
    const options = {
      siteUrlOf: () => siteUrl,
      checkout,
      cacheDir: join(parent, 'cache'),
      ...toPackageOptions(config),
    };
    return withTemporaryDirectory(parent, (dir) =>
      work(new GitWorkspaces({ ...options, dir }, { sandbox, credentials, privateAccess })).finally(() =>
        sandbox.close(),
      ),
    );
  };
}
