import { readFileSync } from 'node:fs';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '../../..');

interface LockEntry {
  readonly name?: string;
  readonly version: string;
  readonly license?: string;
  readonly integrity?: string;
}

/**
 * Lists the contents of a release as CycloneDX: https://cyclonedx.org/docs/1.6/json/. Only packages with files in the
 * release are included, not the build tools.
 * @param files absolute, or relative to the repository; files outside of node_modules are ours
 */
export function billOfMaterials(files: readonly string[]): string {
  const { name, version, license } = readJson('package.json');
  const { packages } = readJson('package-lock.json') as { packages: Record<string, LockEntry> };
  const paths = new Set(
    files.flatMap((file) => /node_modules\/.*(?<=node_modules\/)(?:@[^/]+\/)?[^/]+/.exec(file) ?? []),
  );
  const parts = [...paths].sort().map((path) => {
    const entry = packages[path];
    if (entry === undefined) throw new Error(`${path} is in the release, but not in package-lock.json`);
    return componentOf(entry.name ?? path.slice(path.lastIndexOf('node_modules/') + 'node_modules/'.length), entry);
  });
  return formatBom(parts, {
    component: { type: 'application', name, version, licenses: licensesOf(license) },
  });
}

/** Adds the Nodes that packages carry to the bill of a bundle, which has none. */
export function addNodes(bill: string, versions: readonly string[]): string {
  const { components, metadata } = JSON.parse(bill);
  return formatBom([...[...new Set(versions)].map(describeNode), ...components], metadata);
}

/** Lists only Node, which no package manager of an image knows. */
export function nodeBillOfMaterials(version: string): string {
  return formatBom([describeNode(version)]);
}

function formatBom(components: readonly object[], metadata?: object): string {
  return `${JSON.stringify({ bomFormat: 'CycloneDX', specVersion: '1.6', version: 1, metadata, components }, null, 2)}\n`;
}

/** Node's advisories are filed under this CPE. Syft skips components of the type `platform`. */
function describeNode(version: string): object {
  const purl = `pkg:generic/node@${version}`;
  const cpe = `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`;
  return { type: 'application', 'bom-ref': purl, name: 'node', version, purl, cpe, licenses: licensesOf('MIT') };
}

function componentOf(name: string, { version, license, integrity }: LockEntry) {
  const purl = `pkg:npm/${name.replace('@', '%40')}@${version}`;
  const [algorithm, digest] = integrity?.split('-') ?? [];
  return {
    type: 'library',
    'bom-ref': purl,
    name,
    version,
    purl,
    ...(license !== undefined && { licenses: licensesOf(license) }),
    ...(algorithm === 'sha512' &&
      digest !== undefined && { hashes: [{ alg: 'SHA-512', content: Buffer.from(digest, 'base64').toString('hex') }] }),
  };
}

/** Several licences are an expression, such as `(MIT OR Apache-2.0)`. */
function licensesOf(license: string) {
  return [/\s/.test(license) ? { expression: license } : { license: { id: license } }];
}

function readJson(file: string) {
  return JSON.parse(readFileSync(join(ROOT, file), 'utf8'));
}
