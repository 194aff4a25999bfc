import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isRevocationsFile, ORG_FILES, readIssuer, readMember } from './org-files.ts';

/** Returns a file in the folder that only a root key can have led to. */
export async function orgFileIn(dir: string): Promise<string | undefined> {
  const names = await readdir(dir).catch(() => []);
  const name = names.find(
    (each) => each === ORG_FILES.issuer || each === ORG_FILES.credential || isRevocationsFile(each),
  );
  return name && join(dir, name);
}

/** Returns a file of a node that shows that this org has a root key. One that cannot be read may show it. */
export async function orgFileOfNode(
  org: string,
  { dir, issuerFile }: { readonly dir: string; readonly issuerFile: string },
): Promise<string | undefined> {
  const reads = [
    [issuerFile, () => readIssuer(issuerFile)],
    [join(dir, ORG_FILES.credential), () => readMember(dir)],
  ] as const;
  for (const [file, read] of reads) {
    const isThere = await stat(file).catch(() => undefined);
    if (isThere && (await read().catch(() => ({ org })))?.org === org) return file;
  }
  return undefined;
}
