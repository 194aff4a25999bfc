import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { sha256Of } from '../../shared/hash-file.ts';
import { withUsage } from '../../shared/with-usage.ts';
import { addNodes } from '../bundle/bill-of-materials.ts';
import { BILL_OF_MATERIALS } from '../bundle/daemon.ts';
import { releasedDaemon } from '../released-daemon.ts';
import { writeDebianPackage } from './debian.ts';
import { installManifest, writeChart, writeChartDirectory } from './kubernetes.ts';
import { writeOneFile } from './one-file.ts';
import { PINNED_NODES } from './pinned-node.js';
import { CURRENT_PLATFORM, type Platform, platformOf } from './platforms.ts';

const USAGE = `npm run package -- [--for PLATFORM]... [--chart] [--image IMAGE] [--out FOLDER]

Builds packages that install without Node or npm, with checksums and an SBOM, into release/ or FOLDER:
  mindmesh-VERSION-PLATFORM    self-contained executable
  mindmesh_VERSION_ARCH.deb    Debian package with a systemd unit, for Linux
  mindmesh-chart-VERSION.tgz   Helm chart
  install.yaml                 the same for kubectl apply -f
  mindmesh-VERSION.cdx.json    names, versions and licences of all components (CycloneDX)
  SHA256SUMS                   sha256sum --check SHA256SUMS

  --for    linux-x64, linux-arm64, darwin-x64 or darwin-arm64. Default: this machine's
  --chart  writes only the Helm chart, as the directory mindmesh-chart. This needs no GNU tar
  --image  image of the nodes in Kubernetes. Default: mindmesh:VERSION

Node comes from the npm registry, or from NODEJS_ORG_MIRROR, such as https://nodejs.org/dist. Its checksum is pinned.
`;

const ROOT = join(import.meta.dirname, '../../..');
const CHART_DIRECTORY = 'mindmesh-chart';

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      for: { type: 'string', multiple: true, default: [CURRENT_PLATFORM] },
      chart: { type: 'boolean' },
      image: { type: 'string' },
      out: { type: 'string', default: 'release' },
    },
  });
  const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const out = resolve(values.out);
  const { image = `mindmesh:${version}` } = values;
  if (values.chart) {
    writeChartDirectory(join(out, CHART_DIRECTORY), version, image);
    console.log(`package: ${join(out, CHART_DIRECTORY)}`);
    return 0;
  }
  const platforms = values.for.map(platformOf);
  mkdirSync(out, { recursive: true });
  for (const platform of platforms) await writePackages(out, version, platform);
  await write(out, `mindmesh-chart-${version}.tgz`, (file) => writeChart(file, version, image));
  await write(out, 'install.yaml', (file) => writeFileSync(file, installManifest(image)));
  const [entry = ''] = (await releasedDaemon()).args;
  // A release publishes one bill for the packages of all platforms.
  const nodes = Object.values(PINNED_NODES).map((node) => node.version);
  const bill = addNodes(readFileSync(join(dirname(entry), BILL_OF_MATERIALS), 'utf8'), nodes);
  writeFileSync(join(out, `mindmesh-${version}.cdx.json`), bill);
  await writeChecksums(out);
  return 0;
}

async function writePackages(out: string, version: string, platform: Platform): Promise<void> {
  await write(out, `mindmesh-${version}-${platform.name}`, (file) => writeOneFile(file, platform));
  if (platform.debian === undefined) return;
  const name = `mindmesh_${version}_${platform.debian}.deb`;
  await write(out, name, (file) => writeDebianPackage(file, version, platform));
}

/** Writes under a temporary name, so that an incomplete file is never published. */
async function write(out: string, name: string, make: (file: string) => Promise<void> | void): Promise<void> {
  const part = join(out, `.${name}`);
  await make(part);
  renameSync(part, join(out, name));
  console.log(`package: ${join(out, name)}`);
}

async function writeChecksums(out: string): Promise<void> {
  const names = readdirSync(out).filter((name) => /^(mindmesh|install)/.test(name) && name !== CHART_DIRECTORY);
  const lines = await Promise.all(names.sort().map(async (name) => `${await sha256Of(join(out, name))}  ${name}\n`));
  writeFileSync(join(out, 'SHA256SUMS'), lines.join(''));
}

process.exitCode = await withUsage(USAGE, main);
