import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { daemonImage } from '../../../scripts/build/images/daemon-image.ts';
import { pushImage } from '../../../scripts/build/images/push-image.ts';
import { writeChart } from '../../../scripts/build/packages/kubernetes.ts';
import { type Cluster, NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { runProgram } from '../../../scripts/shared/run-program.ts';
import { REGISTRY_PASSWORD, REGISTRY_USER, startRegistry } from '../../host/registry-server.ts';
import { readPage } from '../../journeys/manual.ts';

const VERSION = '0.7.0';
/** GitHub keeps the case of a name, which a registry rejects. */
const OWNER = 'Acme';

export interface PublishedRelease {
  /** `HOST:PORT/OWNER`, for `registry.example.org` in the manual. */
  readonly location: string;
  /** A Docker configuration with the registry's password. */
  readonly authFile: string;
  stop(): Promise<void>;
}

/** Pushes the image and the chart to a private registry, which Helm and the nodes of these clusters then trust. */
export async function publishRelease(clusters: readonly Cluster[]): Promise<PublishedRelease> {
  await using stops = new AsyncDisposableStack();
  const dir = stops.adopt(mkdtempSync(join(tmpdir(), 'mindmesh-registry-')), (it) => rmSync(it, { recursive: true }));
  const { address, certificate } = stops.adopt(await startRegistry(dir, NODE_ADDRESS), (it) => it.stop());
  for (const cluster of clusters) cpSync(certificate, join(cluster.dir, 'certs.d', address, 'ca.crt'));
  const authFile = join(dir, 'auth.json');
  Object.assign(process.env, {
    SSL_CERT_FILE: certificate,
    REGISTRY_AUTH_FILE: authFile,
    HELM_REGISTRY_CONFIG: join(dir, 'helm-auth.json'),
    HELM_CACHE_HOME: join(dir, 'helm-cache'),
  });

  const owner = OWNER.toLowerCase();
  runProgram('skopeo', ['login', '--username', REGISTRY_USER, '--password-stdin', address], {
    input: REGISTRY_PASSWORD,
  });
  const image = { registry: address, repository: `${owner}/mindmesh`, tag: VERSION };
  assert.equal(pushImage(await daemonImage(), image), undefined);
  writeChart(join(dir, `mindmesh-chart-${VERSION}.tgz`), VERSION, `${address}/${owner}/mindmesh:${VERSION}`);
  pushChart(dir, address);

  const running = stops.move();
  return { location: `${address}/${owner}`, authFile, stop: () => running.disposeAsync() };
}

/** Runs the step of the release workflow. */
function pushChart(cwd: string, registry: string): void {
  const { steps } = parse(readPage('.github/workflows/release.yml')).jobs.chart;
  const { run } = steps.find(({ id }: { id?: string }) => id === 'push');
  const runner = { GITHUB_ACTOR: REGISTRY_USER, GITHUB_REF_NAME: `v${VERSION}`, GITHUB_REPOSITORY_OWNER: OWNER };
  const env = { ...process.env, ...runner, REGISTRY: registry, TOKEN: REGISTRY_PASSWORD };
  runProgram('bash', ['-ec', run], { cwd, env });
}
