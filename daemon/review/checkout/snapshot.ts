import { lstatSync } from 'node:fs';
import { copyFile, stat, utimes } from 'node:fs/promises';
import { join, sep } from 'node:path';
import type { Checkout } from './checkout.ts';

/** Matched against the path, ignoring case. */
const SECRET_FILES: readonly RegExp[] = [
  /(?:^|\/)(?:\.env(?:[._-][^/]*)?|[^/]+\.env|\.envrc|\.flaskenv|\.dev\.vars(?:\.[^/]*)?)$/i,
  /(?:^|\/)(?:id_(?:rsa|dsa|ecdsa|ed25519)[^/.]*|[^/]+\.(?:pem|key|p8|p12|pfx|ppk|jks|keystore|kdbx|ovpn))$/i,
  /(?:^|\/)(?:[._]netrc|\.npmrc|\.pypirc|\.pgpass|\.my\.cnf|\.htpasswd|\.git-credentials|\.vault[_-](?:token|pass)[^/]*)$/i,
  /\.(?:tfvars(?:\.json)?|tfstate(?:\.backup)?)$/i,
  /(?:^|[/._-])(?:secrets?|credentials?|kubeconfig|talosconfig)(?:(?:[._-][\w.-]*)?\.(?:json|ya?ml|toml|ini|conf|properties|txt|csv))?$/i,
  /(?:^|\/)(?:service[_-]?account[^/]*\.json|local\.settings\.json)$/i,
  /(?:^|\/)(?:\.(?:ssh|aws|kube|gnupg|secrets)\/|\.docker\/config\.json$|secrets\/[^/.]+(?:\.txt)?$)/i,
];

/** Examples are written to be committed, and `.env.d.ts` is code. */
const NOT_SECRET = /[._-](?:example|sample|template|dist|schema)(?:\.[^/.]+)?$|\.env\.(?:d\.)?[cm]?[jt]s$/i;

/** Larger untracked files are usually data that is not ignored yet. Copying them would delay the review. */
const MAX_UNTRACKED_BYTES = 8 * 2 ** 20;
/** A node without a configuration keeps its keys there. */
const DEFAULT_DATA_DIR = /(^|\/)\.mindmesh\//;

/** The same files always give the same commit. */
const COMMIT_ENV = Object.fromEntries(
  ['AUTHOR', 'COMMITTER'].flatMap((who) => [
    [`GIT_${who}_NAME`, 'mindmesh'],
    [`GIT_${who}_EMAIL`, 'mindmesh@localhost'],
    [`GIT_${who}_DATE`, '2000-01-01T00:00:00Z'],
  ]),
);

export interface Snapshot {
  readonly sha: string;
  /** Skipped untracked paths: large files, nested repositories and the private directory. */
  readonly leftOut: readonly string[];
  /** Untracked paths that were skipped because they usually contain secrets. */
  readonly secretFiles: readonly string[];
}

/**
 * Commits the working tree to the scratch repository, through a copy of the index.
 * @param privateDir its untracked files are skipped
 */
export async function commitWorkingTree(checkout: Checkout, parent: string, privateDir?: string): Promise<Snapshot> {
  const env = { GIT_INDEX_FILE: join(checkout.scratch.home, 'index') };
  const index = await stat(checkout.indexFile).catch(() => undefined);
  if (index !== undefined) {
    await copyFile(checkout.indexFile, env.GIT_INDEX_FILE);
    // Git compares the content of files that are as new as the index, so a newer copy would hide their changes.
    await utimes(env.GIT_INDEX_FILE, index.atime, Math.floor(index.mtimeMs / 1_000));
  }
  const untracked = (await checkout.run(['ls-files', '-z', '--others', '--exclude-standard'], { env })).split('\0');
  const isLarge = (path: string) =>
    (lstatSync(join(checkout.root, path), { throwIfNoEntry: false })?.size ?? 0) > MAX_UNTRACKED_BYTES;
  const isPrivate = (path: string) =>
    DEFAULT_DATA_DIR.test(path) ||
    (privateDir !== undefined && join(checkout.root, path).startsWith(`${privateDir}${sep}`));
  const leftOut = untracked.filter((path) => path !== '' && (path.endsWith('/') || isPrivate(path) || isLarge(path)));
  const secretFiles = [...new Set(untracked.filter(isSecretFile)).difference(new Set(leftOut))];
  const input = ['.', ...[...leftOut, ...secretFiles].map((path) => `:(exclude,literal)${path}`)].join('\0');
  const isSparse = (await checkout.query(['config', '--bool', 'core.sparseCheckout'])) === 'true';
  const paths = [...(isSparse ? ['--sparse'] : []), '--pathspec-from-file=-', '--pathspec-file-nul'];
  await checkout.run(['add', '--all', ...paths], { env, input });
  const tree = (await checkout.run(['write-tree'], { env })).trim();
  return { sha: await commitTree(checkout, tree, ['-p', parent]), leftOut, secretFiles };
}

/** Returns a commit without files, as the base of a repository that has no commit. */
export async function commitEmptyTree(checkout: Checkout): Promise<string> {
  return commitTree(checkout, (await checkout.run(['mktree'])).trim(), []);
}

async function commitTree(checkout: Checkout, tree: string, parents: readonly string[]): Promise<string> {
  const args = ['commit-tree', '--no-gpg-sign', '-m', 'Uncommitted changes', ...parents, tree] as const;
  return (await checkout.run(args, { env: COMMIT_ENV })).trim();
}

/** Whether a file of this name usually contains secrets. Masking recognises only some secret formats. */
export function isSecretFile(path: string): boolean {
  return SECRET_FILES.some((pattern) => pattern.test(path)) && !NOT_SECRET.test(path);
}
