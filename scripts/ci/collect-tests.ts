import { suiteOf } from './suites.ts';

/**
 * Directories whose tests need more than npm packages: tools of the machine (a C compiler, shells, root for a mount, git),
 * a cluster, an overlay network. They run only if a filter names them.
 */
export const NEEDS_MORE_THAN_PACKAGES = ['test/host/', 'test/cluster/', 'test/tailnet/'];

/**
 * Order of the folders. Tests that fail fast come first. Of the cluster and host tests the longest come first, so that no
 * processor is idle at the end. All other folders follow.
 */
const ORDER = [
  ...['test/unit/', 'test/contract/', 'test/sim/'],
  // The longest file of `npm test`.
  'test/e2e/one-review.',
  ...['test/mesh/', 'test/journeys/', 'test/e2e/'],
  'test/cluster/failing-runs',
  ...['gitea/forge', 'developer.', 'checkpoints/', 'journeys/', 'dashboard'].map((name) => `test/host/${name}`),
];

/**
 * Selects the test files to run.
 * @param paths every file under test/, relative to the repository, with `/`
 * @param given parts of paths: a file runs if it contains one of them; without any, the suite `test` runs. A folder is
 * ignored if a path below it is also given: `npm run test:host -- test/host/secrets.test.ts`
 */
export function selectTests(paths: readonly string[], given: readonly string[]): string[] {
  const filters = given.filter((folder) => !given.some((path) => path.startsWith(`${folder}/`)));
  return paths
    .filter((path) => path.endsWith('.test.ts'))
    .filter((path) =>
      filters.length === 0 ? suiteOf(path) === 'test' : filters.some((filter) => path.includes(filter)),
    )
    .filter((path) => !needsMore(path, filters))
    .sort((a, b) => rank(a) - rank(b) || (a < b ? -1 : 1));
}

function needsMore(path: string, filters: readonly string[]): boolean {
  const folder = NEEDS_MORE_THAN_PACKAGES.find((prefix) => path.startsWith(prefix));
  return folder !== undefined && !filters.some((filter) => `${filter}/`.startsWith(folder));
}

function rank(path: string): number {
  const index = ORDER.findIndex((folder) => path.startsWith(folder));
  return index === -1 ? ORDER.length : index;
}
