import { installAgents, installFormerPi, installOtherAgents } from '../agents/install.ts';
import { fetchBuildPackages, installAct, installGitLabCiLocal } from '../ci-runners/install.ts';
import { prepareTests } from '../cluster/prepare-tests.ts';
import { openToolbox } from '../cluster/toolbox.ts';
import { installCollector } from '../collector/install.ts';
import { installGitea } from '../gitea/install.ts';
import { installMcpGrafana } from '../grafana/install-mcp.ts';
import { agentImage } from '../images/agent-image.ts';
import { daemonImage } from '../images/daemon-image.ts';
import { installTestBase } from '../images/test-base.ts';
import { installLlamaServer } from '../llama-server/install.ts';
import { installActionlint, installCompose, installRipgrep } from '../packages/programs.ts';
import { installPreCommit } from '../pre-commit/install.ts';
import { installReviewdog } from '../reviewdog/install.ts';
import { daemonOfRelease } from '../surface/daemon-of-release.ts';
import { NEWEST_RELEASE, RELEASES } from '../surface/releases.ts';
import { tailnetPrograms } from '../tailnet/tailnet.ts';
import { filesOf, SUITES, type SuiteName, usesCluster } from './suites.ts';
import { checkTools, installTools } from './tools.ts';

/** Downloads and builds, which would otherwise count against the timeout of the first test that needs them. */
const PROGRAMS: Partial<Record<SuiteName, readonly (() => unknown)[]>> = {
  journeys: [installGitea, installActionlint, installRipgrep, () => daemonOfRelease(NEWEST_RELEASE)],
  host: [installCollector, installMcpGrafana],
  gitea: [installGitea],
  developer: [installGitea],
  agents: [installAgents, installFormerPi, installOtherAgents, installLlamaServer],
  packages: [installCompose, daemonImage, agentImage, installTestBase],
  recipes: [
    installAct,
    installActionlint,
    installGitLabCiLocal,
    installPreCommit,
    installReviewdog,
    fetchBuildPackages,
  ],
  releases: RELEASES.map((release) => () => daemonOfRelease(release)),
  year: [() => daemonOfRelease('59284aba')],
  tailnet: [tailnetPrograms],
};

/**
 * Installs the missing dependencies of the suites.
 * @param files all test files of the repository
 */
export async function install(names: readonly SuiteName[], files: readonly string[]): Promise<void> {
  const tools = names.flatMap((name) => SUITES[name].tools ?? []);
  installTools(tools);
  checkTools(tools);
  for (const get of names.flatMap((name) => PROGRAMS[name] ?? [])) await get();
  const inCluster = names.filter(usesCluster).flatMap((name) => filesOf(name, files));
  if (inCluster.length > 0) await Promise.all([openToolbox(), prepareTests(inCluster)]);
}
