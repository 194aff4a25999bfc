import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isRevocationsFile, ORG_FILES, readIssuer, readMember } from './org-files.ts';

/** Returns a file in the directory that can exist only if the org has a root key. */
export async function findOrgFile(dir: string): Promise<string | undefined> {
  const names = await readdir(dir).catch(() => []);
  const name = names.find(
    (each) => each === ORG_FILES.issuer || each === ORG_FILES.credential || isRevocationsFile(each),
  );
  return name && join(dir, name);
}

/** Returns a file of a node that shows that this org has a root key. An unreadable file counts too. */
export async function findNodeOrgFile(
  org: string,
  { dir, issuerFile }: { readonly dir: string; readonly issuerFile: string },
): Promise<string | undefined> {
  const reads = [
    [issuerFile, () => readIssuer(issuerFile)],
    [join(dir, ORG_FILES.credential), () => readMember(dir)],
  ] as const;
  for (const [file, read] of reads) {
    const stats = await stat(file).catch(() => undefined);
    if (stats && (await read().catch(() => ({ org })))?.org === org) return file;
  }
  return undefined;
}
