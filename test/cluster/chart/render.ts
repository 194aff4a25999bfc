// Renders the chart of this checkout without a cluster.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { parse, parseAllDocuments } from 'yaml';
import { openOrg } from '../../../daemon/adapters/credentials/org-folder.ts';
import { SHIPPED_LAYOUT } from '../../../daemon/commands/cli/commands/org/layout.ts';
import type { Manifest } from '../../../scripts/bootstrap/manifest.ts';
import { writeChart } from '../../../scripts/build/packages/kubernetes.ts';
import { installHelm, installHelm3 } from '../../../scripts/build/packages/programs.ts';
import { runProgram } from '../../../scripts/shared/run-program.ts';

export const dir = mkdtempSync(join(tmpdir(), 'mindmesh-chart-'));
after(() => rmSync(dir, { recursive: true }));

export const [HELM_3, HELM_4] = [await installHelm3(), await installHelm()];
export const CHART = join(dir, 'chart.tgz');
writeChart(CHART, '0.7.0', 'mindmesh:0.7.0');

await openOrg(join(dir, 'keys'), { org: 'acme', network: 'mindmesh' }, Date.now() / 1_000);
export const ISSUER = readFileSync(join(dir, 'keys/issuer.json'), 'utf8');
export const INVITE = `http://mesh.example.org:30947/enrol#${'t'.repeat(43)}.${'r'.repeat(43)}`;
export const PARTNERS = 'orgs: { globex: {} }';
export const TAILNET = { authKey: 'joins', loginServer: 'https://hs.example.org' };

/** The values that `helm template` requires, with the layout of deploy/. */
export const SHIPPED = { profile: 'full', volumes: { enabled: false }, namespaces: SHIPPED_LAYOUT.namespaces };

/** Values of a home cluster that may be exposed. */
export const HOME = {
  profile: 'small',
  volumes: { enabled: true },
  namespaces: SHIPPED.namespaces,
  secret: 's'.repeat(32),
  org: { issuer: ISSUER },
  settings: { ops: { org: { requireCredentials: true } } },
};

interface Call {
  readonly helm?: string;
  readonly chart?: string;
  readonly args?: readonly string[];
}

export function renderText(values: object, { helm = HELM_4, chart = CHART, args = [] }: Call = {}): string {
  return runProgram(helm, ['template', 'mindmesh', chart, '--values=-', ...args], { input: JSON.stringify(values) });
}

export function render(values: object, call?: Call): Manifest[] {
  return parseObjects(renderText(values, call));
}

export function parseObjects(yaml: string): Manifest[] {
  return parseAllDocuments(yaml).flatMap((document) => document.toJS() ?? []);
}

/** Returns the two sets of values that the chart recommends when it is rendered without any. */
export function readAdvice() {
  try {
    renderText({});
  } catch (error) {
    const [forNewInstall, forExistingInstall] = String(error).match(/^ {2}profile: .*(\n {2}.*)+/gm) ?? [];
    return { forNewInstall: parse(forNewInstall ?? ''), forExistingInstall: parse(forExistingInstall ?? '') };
  }
  return assert.fail('the chart renders without values');
}

/** Returns the annotation with the chart's warnings. */
export function readWarnings(objects: readonly Manifest[]): string | undefined {
  const settings = objects.find(({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === 'mindmesh');
  return settings?.metadata.annotations?.['mindmesh.dev/warnings'];
}
