import { globSync, readFileSync } from 'node:fs';
import { agentImage } from '../../build/images/agent-image.ts';
import { daemonImage } from '../../build/images/daemon-image.ts';
import { editorImage } from '../../build/images/editor-image.ts';
import { goImage, nodeImage, postgresImage, pythonImage, pythonWheels } from '../../build/images/language-images.ts';
import { installHelm, installHelm3, installRegistry } from '../../build/packages/programs.ts';
import { selectTests } from '../../ci/collect-tests.ts';
import { hasTool } from '../../ci/tools.ts';
import { installFlux } from '../flux/install.ts';
import { installGitea } from '../gitea/install.ts';
import { daemonOfRelease } from '../surface/daemon-of-release.ts';
import { releasedChart, releasedInstall } from '../surface/released-install.ts';
import { NEWEST_RELEASE } from '../surface/releases.ts';
import { tailnetPrograms } from '../tailnet/tailnet.ts';
import { gatewayKinds } from './gateway-kinds.ts';

interface Need {
  /** Text in a test file that indicates this dependency. */
  readonly sign: string;
  /** Program → the Debian package that contains it. */
  readonly tools: Readonly<Record<string, string>>;
  /** Downloads or builds it, once per machine. */
  readonly get?: () => Promise<string>;
}

/**
 * Prepares what the tests need besides a cluster, before any of them starts. Inside the cluster's network they cannot
 * reach the outside world, and would wait until they are aborted.
 * @param filters as for `npm test`
 * @throws Error that names everything missing and the command that installs it
 */
export async function prepareTests(filters: readonly string[]): Promise<void> {
  const files = selectTests(globSync('test/**/*.test.ts'), filters);
  const wanted = needsOf(files.map((file) => readFileSync(file, 'utf8')));
  const packages = missingPackages(wanted, hasTool);
  if (packages.length > 0) {
    const advice = 'or run only the tests that do not need them: npm run test:cluster -- PATH';
    throw new Error(
      `cluster tests need more packages on this machine: apt-get install ${packages.join(' ')}; ${advice}`,
    );
  }
  for (const { get } of wanted) if (get) console.log(`for the tests: ${await get()}`);
}

function needsOf(texts: readonly string[]): readonly Need[] {
  const needs: readonly Need[] = [
    { sign: 'support/browser.ts', tools: { '/usr/bin/chromium': 'chromium' } },
    {
      sign: 'host/alertmanager-server.ts',
      tools: { prometheus: 'prometheus', 'prometheus-alertmanager': 'prometheus-alertmanager' },
    },
    { sign: 'images/agent-image.ts', tools: {}, get: agentImage },
    { sign: 'cluster/gateway-kinds.ts', tools: {}, get: gatewayKinds },
    { sign: '-pods.ts', tools: {}, get: daemonImage },
    { sign: 'prepareFirstReview(', tools: {}, get: daemonImage },
    { sign: 'prepareFirstReview(', tools: {}, get: agentImage },
    { sign: 'openPair(', tools: {}, get: daemonImage },
    { sign: 'openPair(', tools: {}, get: installHelm },
    { sign: 'publishRelease(', tools: { skopeo: 'skopeo' }, get: installRegistry },
    { sign: 'startForge(', tools: {}, get: installGitea },
    { sign: 'openOffice(', tools: {}, get: installGitea },
    { sign: 'installHelm(', tools: {}, get: installHelm },
    { sign: 'installHelm3(', tools: {}, get: installHelm3 },
    { sign: "'./render.ts'", tools: {}, get: installHelm },
    { sign: "'./render.ts'", tools: {}, get: installHelm3 },
    { sign: 'releasedChart(NEWEST_RELEASE)', tools: {}, get: () => releasedChart(NEWEST_RELEASE) },
    { sign: 'releasedInstall(NEWEST_RELEASE)', tools: {}, get: () => releasedInstall(NEWEST_RELEASE) },
    { sign: 'daemonOfRelease(', tools: {}, get: async () => (await daemonOfRelease(NEWEST_RELEASE)).args.join() },
    { sign: 'startFlux(', tools: {}, get: installFlux },
    { sign: 'images/language-images.ts', tools: {}, get: daemonImage },
    { sign: 'nodeImage(', tools: {}, get: nodeImage },
    { sign: 'goImage(', tools: {}, get: goImage },
    { sign: 'pythonImage(', tools: {}, get: pythonImage },
    { sign: 'postgresImage(', tools: {}, get: postgresImage },
    { sign: 'pythonWheels(', tools: {}, get: pythonWheels },
    { sign: 'tailnet/tailnet.ts', tools: {}, get: tailnetPrograms },
    { sign: 'images/editor-image.ts', tools: {}, get: editorImage },
  ];
  return needs.filter(({ sign }) => texts.some((text) => text.includes(sign)));
}

export function missingPackages(needs: readonly Pick<Need, 'tools'>[], has: (tool: string) => boolean): string[] {
  const missing = needs.flatMap(({ tools }) => Object.entries(tools).filter(([tool]) => !has(tool)));
  return [...new Set(missing.map(([, name]) => name))];
}
