import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before } from 'node:test';
import { parse, parseAllDocuments, stringify } from 'yaml';
import { daemonImage } from '../../../scripts/build/images/daemon-image.ts';
import { writeChart } from '../../../scripts/build/packages/kubernetes.ts';
import { installHelm } from '../../../scripts/build/packages/programs.ts';
import { purposeOf } from '../../../scripts/rigs/cluster/batches.ts';
import { NODE_ADDRESS, ownCluster, secondOf } from '../../../scripts/rigs/cluster/cluster.ts';
import { openToolbox } from '../../../scripts/rigs/cluster/toolbox.ts';
import { waitFor } from '../../support/wait-for.ts';
import { manual, REPOSITORY } from '../installs/operator.ts';
import { plantIncident, WAIT_MS } from './incident.ts';
import { Site } from './site.ts';
import { type StandIns, startStandIns } from './stand-ins.ts';

export const IMAGE = `${REPOSITORY}:0.7.0`;
export const NEXT_IMAGE = `${REPOSITORY}:0.7.1`;
export const REQUIRED = { org: { requireCredentials: true } };

/** Two clusters, and the files of the person who connects them. */
export interface Pair {
  readonly home: Site;
  readonly eu: Site;
  readonly standIns: StandIns;
  /** Writes a file, relative to the directory in which commands run. */
  write(file: string, text: string): void;
  /** Adds keys, and sections of the two configurations, to a directory of the script. */
  configure(folder: string, keys: Readonly<Record<string, string>>, ops: object, agents: object): void;
  /** Creates an invite, and returns the printed command that begins with these words. */
  invite(start: string): Promise<string>;
}

/** Returns a block of docs/clusters.md, with the values of these clusters. */
export function page(part: string): string {
  return manual(part, 'clusters').replaceAll('mesh.example.org', NODE_ADDRESS).replaceAll('IMAGE', NEXT_IMAGE);
}

/**
 * Returns the clusters that the runner has started for a test file. By default, they get the image and an incident
 * before its tests, and the directory gets the chart.
 */
export async function openPair(testFile: string, { hasIncident = true, hasRelease = true } = {}): Promise<Pair> {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-clusters-'));
  const cwd = join(dir, 'checkout');
  const toolbox = await openToolbox();
  const first = ownCluster(purposeOf(testFile));
  const home = new Site(first, toolbox, cwd, '--namespace=mindmesh mindos-orchestrator-0');
  const eu = new Site(secondOf(first), toolbox, cwd, '--namespace=mindmesh-agents generals-0');
  const standIns = await startStandIns();
  const write = (file: string, text: string) => writeFileSync(join(cwd, file), text);
  before(async () => {
    mkdirSync(cwd);
    process.env.PATH = `${dirname(await installHelm())}:${process.env.PATH}`;
    if (!hasRelease) return;
    writeChart(join(cwd, 'mindmesh-chart-0.7.0.tgz'), '0.7.0', IMAGE);
    const archive = await daemonImage();
    await Promise.all([home, eu].map((site) => site.loadImage(archive, [IMAGE, NEXT_IMAGE])));
    if (hasIncident) await plantIncident(home, eu);
  });
  after(async () => {
    await standIns.stop();
    rmSync(dir, { recursive: true });
  });
  return {
    home,
    eu,
    standIns,
    write,
    configure(folder, keys, ...sections) {
      for (const [name, text] of Object.entries(keys)) write(`${folder}/keys/${name}`, text);
      const file = `${folder}/kubernetes/base/settings.yaml`;
      write(file, addSections(readFileSync(join(cwd, file), 'utf8'), sections));
    },
    async invite(start) {
      const output = await waitFor('an invite', () => home.type(page('org invite')), WAIT_MS);
      return output.split('\n').find((line) => line.trim().startsWith(start)) ?? assert.fail(output);
    },
  };
}

function addSections(configMaps: string, sections: readonly object[]): string {
  const path = ['data', 'mindmesh.yaml'];
  const documents = parseAllDocuments(configMaps).map((document, i) => {
    document.setIn(path, stringify({ ...parse(String(document.getIn(path))), ...sections[i] }));
    return document.toString();
  });
  return documents.join('');
}
