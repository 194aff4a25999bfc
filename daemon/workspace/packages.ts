import type { BaseFile } from '../../roles/ports/workspace.ts';
import { installGoModules } from './go-modules.ts';
import type { InstallContext, InstallResult } from './install-context.ts';
import { installNpmPackages } from './npm-packages.ts';
import { installPythonPackages } from './python-packages.ts';

/** Languages whose packages are installed. */
export type PackageKinds = 'all' | 'npm' | 'none';

/**
 * Installs the packages that the base names, before the command runs without a network. Later changes are ignored, and
 * only registries are contacted: an address or a name that an agent chose could leak data. No code of the repository or
 * of a package runs.
 */
export async function installPackages(
  base: readonly BaseFile[],
  kinds: PackageKinds,
  context: InstallContext,
): Promise<InstallResult> {
  if (kinds === 'none') return {};
  const results = [await installNpmPackages(base, context)];
  if (kinds === 'all') results.push(await installPythonPackages(base, context), await installGoModules(base, context));
  const problem = results.flatMap((each) => each.problem ?? []).join('\n');
  return {
    inTree: results.flatMap(({ inTree = [] }) => inTree),
    packages: results.flatMap(({ packages = [] }) => packages),
    env: Object.assign({}, ...results.map(({ env }) => env)),
    lacking: results.flatMap(({ lacking = [] }) => lacking),
    ...(problem !== '' && { problem }),
  };
}
