import { cpSync, mkdirSync, mkdtempDisposableSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { REPRODUCIBLE, runProgram } from '../../shared/run-program.ts';
import { chartFiles } from './chart-files.ts';
import { renderReadme, renderValuesFile, renderValuesSchema } from './chart-reference.ts';

const TALOS = join(import.meta.dirname, '../../../deploy/talos');
/** The image name in the manifests. */
const IMAGE = /\bmindmesh:\d+\.\d+\.\d+\b/g;

/** Returns everything of deploy/talos as one file, for `kubectl apply -f`. */
export function installManifest(image: string): string {
  return resources()
    .map((file) => readFileSync(join(TALOS, file), 'utf8').trimEnd())
    .join('\n---\n')
    .replaceAll(IMAGE, image)
    .concat('\n');
}

/** Writes the Helm chart: the templates of chart/, and what they take from deploy/. */
export function writeChartDirectory(chart: string, version: string, image: string): void {
  rmSync(chart, { recursive: true, force: true });
  cpSync(join(import.meta.dirname, 'chart'), chart, { recursive: true });
  const values = renderValuesFile().replaceAll(IMAGE, image);
  writeFileSync(join(chart, 'values.yaml'), values);
  writeFileSync(join(chart, 'values.schema.json'), renderValuesSchema());
  writeFileSync(join(chart, 'README.md'), renderReadme().replaceAll(IMAGE, image));
  mkdirSync(join(chart, 'files'));
  for (const [name, text] of Object.entries({ ...chartFiles(), 'defaults.yaml': values })) {
    writeFileSync(join(chart, 'files', name), text);
  }
  writeFileSync(join(chart, 'Chart.yaml'), stringify(chartMetadata(version)));
}

/** Writes the chart as an archive, with GNU tar. */
export function writeChart(archive: string, version: string, image: string): void {
  using dir = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-chart-'));
  writeChartDirectory(join(dir.path, 'mindmesh'), version, image);
  runProgram('tar', ['--create', '--gzip', '--file', archive, ...REPRODUCIBLE, '--directory', dir.path, 'mindmesh']);
}

/** Files in the order in which they are applied. */
function resources(): readonly string[] {
  return parse(readFileSync(join(TALOS, 'kustomization.yaml'), 'utf8')).resources;
}

function chartMetadata(version: string) {
  const description = 'A peer-to-peer mesh that runs agents on events from repositories and clusters';
  return { apiVersion: 'v2', name: 'mindmesh', type: 'application', version, appVersion: version, description };
}
