import { asObject, type JsonObject } from '#lib/json.ts';
import { folderOf, listAncestors } from '#lib/repository-paths.ts';
import { resolvePath } from '#lib/resolve-path.ts';
import { readCargoManifest } from '#protocols/repositories/cargo-workspace.ts';
import { isWithin, joinPath, type RepositoryFacts } from '../../repository/testing/facts.ts';
import { toRelative } from './narrowing.ts';

// https://doc.rust-lang.org/cargo/reference/cargo-targets.html

export interface Crate {
  readonly name: string;
  readonly folder: string;
  readonly manifest: JsonObject;
}

export interface Target {
  readonly kind: 'lib' | keyof typeof FOLDER_BY_KIND;
  readonly name: string;
  /** The file with which it starts, from the root of the repository. */
  readonly root: string;
  readonly requiredFeatures: readonly string[];
}

const FOLDER_BY_KIND = { bin: 'src/bin', test: 'tests', example: 'examples', bench: 'benches' } as const;

/** Returns the innermost crate around a file; undefined if its manifest is invalid or was not read. */
export function findCrate(path: string, facts: RepositoryFacts): Crate | undefined {
  const folder = listAncestors(folderOf(path)).find((each) => facts.paths.includes(joinPath(each, 'Cargo.toml')));
  if (folder === undefined) return undefined;
  const manifest = readCargoManifest(folder, facts);
  const { name } = asObject(manifest.package);
  return typeof name === 'string' ? { name, folder, manifest } : undefined;
}

/** Returns the target that compiles a file, which may be new; undefined if the layout does not show it. */
export function findTarget(path: string, crate: Crate, facts: RepositoryFacts): Target | undefined {
  const targets = listTargets(crate, [...facts.paths, path]);
  const own = targets.find(({ root }) => root === path);
  if (own !== undefined) return own;
  const around = targets
    .filter(({ root }) => isWithin(path, findModuleFolder(root)))
    .toSorted((a, b) => findModuleFolder(b.root).length - findModuleFolder(a.root).length);
  // The library and the program share `src`.
  const module = toRelative(path, findModuleFolder(around[0]?.root ?? '')).replace(/[/.].*/, '');
  const isDeclaring = ({ root }: Target) => facts.text(root)?.includes(`mod ${module};`);
  return around.find(isDeclaring) ?? around[0];
}

/** Whether `--features` accepts the name for this crate. */
export function hasFeature({ manifest }: Crate, name: string): boolean {
  const dependency = asObject(asObject(manifest.dependencies)[name]);
  return Object.hasOwn(asObject(manifest.features), name) || dependency.optional === true;
}

function findModuleFolder(root: string): string {
  return /(?:^|\/)(?:lib|main|mod)\.rs$/.test(root) ? folderOf(root) : root.replace(/\.rs$/, '');
}

function listTargets(crate: Crate, paths: readonly string[]): Target[] {
  const { name, folder, manifest } = crate;
  const files = paths.filter((path) => isWithin(path, folder)).map((path) => toRelative(path, folder));
  const create = (kind: Target['kind'], { name: own = name, path, ...rest }: JsonObject): Target[] => {
    const root = typeof path === 'string' ? resolvePath(folder, path) : undefined;
    const requiredFeatures = [rest['required-features'] ?? []].flat().map(String);
    return root === undefined ? [] : [{ kind, name: String(own), root, requiredFeatures }];
  };
  const library = { path: files.find((path) => path === 'src/lib.rs'), ...asObject(manifest.lib) };
  const others = (['bin', 'test', 'example', 'bench'] as const).flatMap((kind) => {
    const pattern = new RegExp(`^${FOLDER_BY_KIND[kind]}/([^/]+)(?:/main)?\\.rs$`);
    const discovered = files.flatMap((path) => {
      const found = kind === 'bin' && path === 'src/main.rs' ? name : pattern.exec(path)?.[1];
      return found === undefined ? [] : [{ name: found, path }];
    });
    const declared = [manifest[kind] ?? []].flat().map(asObject);
    const completed = declared.map((each) => ({ ...discovered.find((found) => found.name === each.name), ...each }));
    const isAutomatic = asObject(manifest.package)[`auto${FOLDER_BY_KIND[kind].replace('src/bin', 'bins')}`] !== false;
    return [...completed, ...(isAutomatic ? discovered : [])].flatMap((each) => create(kind, each));
  });
  return [...create('lib', library), ...others];
}
