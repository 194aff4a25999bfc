import { asList, asObject, isObject, type JsonObject } from '#lib/json.ts';
import { resolvePath } from '#lib/resolve-path.ts';
import { parseToml } from '#lib/toml.ts';

interface Files {
  text(path: string): string | undefined;
}

/** Each crate reads the manifests of all its ancestors. */
const manifests = new WeakMap<Files, Map<string, JsonObject>>();

export function readCargoManifest(folder: string, files: Files): JsonObject {
  const parsed = manifests.getOrInsertComputed(files, () => new Map());
  return parsed.getOrInsertComputed(folder, () =>
    parseToml(files.text(folder === '' ? 'Cargo.toml' : `${folder}/Cargo.toml`)),
  );
}

/** Returns the `[workspace]` table of a directory's Cargo.toml; undefined if it has none. */
export function readCargoWorkspace(folder: string, files: Files): JsonObject | undefined {
  const { workspace } = readCargoManifest(folder, files);
  return isObject(workspace) ? workspace : undefined;
}

/**
 * Returns the directory of the workspace that a crate belongs to, else the crate's own.
 * https://doc.rust-lang.org/cargo/reference/workspaces.html
 */
export function findCargoRoot(folder: string, files: Files): string {
  for (let root: string | undefined = folder; root !== undefined; root = resolvePath(root, '..')) {
    const workspace = readCargoWorkspace(root, files);
    if (workspace !== undefined && (root === folder || !isExcluded(folder, root, workspace))) return root;
    const named = asObject(readCargoManifest(root, files).package).workspace;
    if (typeof named === 'string') return resolvePath(root, named) ?? folder;
  }
  return folder;
}

/** Cargo compares prefixes here, and expands no glob. */
function isExcluded(folder: string, root: string, { members, exclude }: JsonObject): boolean {
  const isListed = (list: unknown) =>
    asList(list)
      .flatMap((path) => (typeof path === 'string' ? (resolvePath(root, path) ?? []) : []))
      .some((path) => path === '' || `${folder}/`.startsWith(`${path}/`));
  return isListed(exclude) && !isListed(members);
}
