import { asObject, parseJson } from '#lib/json.ts';

export type ScriptManager = 'npm' | 'pnpm' | 'yarn' | 'bun';

const MANAGER_BY_FILE: Readonly<Record<string, ScriptManager>> = {
  'pnpm-lock.yaml': 'pnpm',
  'pnpm-workspace.yaml': 'pnpm',
  'package-lock.json': 'npm',
  'npm-shrinkwrap.json': 'npm',
  'yarn.lock': 'yarn',
  'bun.lock': 'bun',
  'bun.lockb': 'bun',
};

/**
 * Returns the package manager of a JavaScript project, from `packageManager` or a lock file in its directory or the
 * nearest parent. Installation and tests must use the same one.
 * @param folder the root is the empty string
 */
export function findScriptManager(
  folder: string,
  files: { has(path: string): boolean; text(path: string): string | undefined },
): { readonly name: ScriptManager; readonly version?: string } {
  const prefix = folder === '' ? '' : `${folder}/`;
  const { packageManager } = asObject(parseJson(files.text(`${prefix}package.json`) ?? ''));
  const [, named, version] = /^(npm|pnpm|yarn|bun)@(\d+\.\d+\.\d+(?:-[\w.]+)?)/.exec(String(packageManager)) ?? [];
  const declared = Object.values(MANAGER_BY_FILE).find((each) => each === named);
  if (declared !== undefined && version !== undefined) return { name: declared, version };
  const name = Object.entries(MANAGER_BY_FILE).find(([file]) => files.has(`${prefix}${file}`))?.[1];
  if (name !== undefined || folder === '') return { name: name ?? 'npm' };
  return findScriptManager(folder.slice(0, Math.max(0, folder.lastIndexOf('/'))), files);
}
