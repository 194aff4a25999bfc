import { agentImage } from '../build/images/agent-image.ts';
import { daemonImage } from '../build/images/daemon-image.ts';
import { installTestBase } from '../build/images/test-base.ts';
import { nodeProgram } from '../build/packages/node-program.ts';
import { platformOf } from '../build/packages/platforms.ts';
import { installActionlint, installCompose, installRipgrep } from '../build/packages/programs.ts';
import { installAgents, installFormerPi, installOtherAgents } from '../rigs/agents/install.ts';
import { fetchBuildPackages, installAct, installGitLabCiLocal, installOldNode } from '../rigs/ci-runners/install.ts';
import { prepareTests } from '../rigs/cluster/prepare-tests.ts';
import { openToolbox } from '../rigs/cluster/toolbox.ts';
import { installCollector } from '../rigs/collector/install.ts';
import { installGitea } from '../rigs/gitea/install.ts';
import { installMcpGrafana } from '../rigs/grafana/install-mcp.ts';
import { installLlamaServer } from '../rigs/llama-server/install.ts';
import { installPreCommit } from '../rigs/pre-commit/install.ts';
import { installPythonAgents } from '../rigs/python-agents/install.ts';
import { installReviewdog } from '../rigs/reviewdog/install.ts';
import { daemonOfRelease } from '../rigs/surface/daemon-of-release.ts';
import { NEWEST_RELEASE, RELEASES } from '../rigs/surface/releases.ts';
import { tailnetPrograms } from '../rigs/tailnet/tailnet.ts';
import { filesOf, SUITES, type SuiteName, usesCluster } from './suites.ts';
import { checkTools, installTools } from './tools.ts';

/** Downloads and builds, which would otherwise count against the timeout of the first test that needs them. */
const PROGRAMS: Partial<Record<SuiteName, readonly (() => unknown)[]>> = {
  journeys: [installGitea, installActionlint, installRipgrep, () => daemonOfRelease(NEWEST_RELEASE)],
  'cluster-journey': [() => daemonOfRelease('a50d89703')],
  host: [installCollector, installMcpGrafana],
  gitea: [installGitea],
  developer: [installGitea],
  agents: [installAgents, installFormerPi, installOtherAgents, installLlamaServer],
  services: [installGitea, installPythonAgents],
  packages: [
    installCompose,
    installOldNode,
    daemonImage,
    agentImage,
    installTestBase,
    () => nodeProgram(platformOf('linux-arm64')),
  ],
  recipes: [
    installAct,
    installActionlint,
    installGitLabCiLocal,
    installOldNode,
    installPreCommit,
    installReviewdog,
    fetchBuildPackages,
  ],
  releases: RELEASES.map((release) => () => daemonOfRelease(release)),
  year: [() => daemonOfRelease('59284aba'), () => daemonOfRelease(NEWEST_RELEASE)],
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
