import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { runProgram } from '../../shared/run-program.ts';
import { nodeBillOfMaterials } from '../bundle/bill-of-materials.ts';
import { CERTIFICATES } from './certificates.ts';
import { MERGED } from './gather-program.ts';

/** Trivy identifies Debian and Ubuntu by the last two. */
const RELEASE_FILES: readonly string[] = ['/etc/os-release', '/etc/debian_version', '/etc/lsb-release'];
/** Filled from npm, whatever this machine has at the same paths. */
const UNPACKAGED = /^\/(opt|usr\/local)\//;

/** For the cache key of an image, so that a security update of this machine reaches the next build. */
export function listPackageVersions(): string {
  return runProgram('dpkg-query', ['--show']);
}

/**
 * Writes what vulnerability scanners read: the distribution's release, a dpkg database of every package with a file in
 * `root`, and a bill of materials for its Node. Call it once all files are gathered.
 */
export function writeInventory(root: string): void {
  const write = (path: string, content: string | Buffer): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content);
  };
  const copyIfPresent = (path: string): void => {
    if (existsSync(path)) write(path, readFileSync(path));
  };
  for (const path of RELEASE_FILES) copyIfPresent(path);
  const packages = groupFilesByPackage(root);
  write('/var/lib/dpkg/status', runProgram('dpkg-query', ['--status', ...[...packages.keys()].sort()]));
  // Format 1 has the architecture in the names of file lists.
  write('/var/lib/dpkg/info/format', '1\n');
  for (const [name, files] of packages) {
    write(`/var/lib/dpkg/info/${name}.list`, `${files.sort().join('\n')}\n`);
    copyIfPresent(`/usr/share/doc/${name.split(':')[0]}/copyright`);
  }
  const version = runProgram(join(root, 'usr/local/bin/node'), ['--print', 'process.versions.node']).trim();
  write('/usr/local/share/sbom/node.cdx.json', nodeBillOfMaterials(version));
}

function groupFilesByPackage(root: string): Map<string, string[]> {
  const owners = readFileOwners();
  const packages = new Map<string, string[]>();
  for (const path of listFiles(root, '/').filter((each) => existsSync(each))) {
    // Libraries and alternatives were copied through their links.
    const owner = owners.get(mergeUsr(realpathSync(path))) ?? owners.get(path);
    if (owner !== undefined) packages.set(owner, [...(packages.get(owner) ?? []), path]);
  }
  return packages;
}

function listFiles(root: string, folder: string): string[] {
  if (UNPACKAGED.test(folder)) return [];
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    if (entry.isDirectory()) return listFiles(root, `${folder}${entry.name}/`);
    return entry.isFile() ? [`${folder}${entry.name}`] : [];
  });
}

/** Returns the package of each file of this machine. */
function readFileOwners(): Map<string, string> {
  const owners = new Map([[CERTIFICATES, 'ca-certificates']]);
  const listing = runProgram('dpkg-query', ['--show', '--showformat', `\${binary:Package}\n\${db-fsys:Files}`]);
  let owner = '';
  for (const line of listing.split('\n')) {
    if (line.startsWith(' ')) owners.set(mergeUsr(line.slice(1)), owner);
    else owner = line;
  }
  return owners;
}

/** dpkg may know `/usr/lib/x` as `/lib/x`. */
function mergeUsr(path: string): string {
  return MERGED.some((folder) => path.startsWith(`/${folder}/`)) ? `/usr${path}` : path;
}
