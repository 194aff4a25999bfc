import { parse } from 'yaml';
import type { ManifestText } from './ecosystem.ts';
import { parseFields } from './registry-only.ts';

type Fields = Readonly<Record<string, unknown>>;

const DEPENDENCY_KINDS = ['dependencies', 'devDependencies', 'optionalDependencies', 'peerDependencies'];

/**
 * Converts the manifests of a pnpm or yarn workspace for npm: package.json names the members, any version of a member
 * is accepted, and `catalog:` becomes a version. https://pnpm.io/workspaces, https://pnpm.io/catalogs
 * @param yaml text of pnpm-workspace.yaml
 */
export function convertToNpm(manifests: readonly ManifestText[], yaml?: string): readonly ManifestText[] {
  const workspace = yaml === undefined ? {} : asFields(tryParseYaml(yaml));
  const fields = manifests.map(({ path, text }) => ({ path, text, own: parseFields(text) }));
  return fields.map(({ path, text, own }) => {
    const kinds = DEPENDENCY_KINDS.filter((kind) => own[kind] !== undefined);
    const usesPnpmProtocols = kinds.some((kind) => /"(?:workspace|catalog):/.test(JSON.stringify(own[kind])));
    const isRoot = path === 'package.json' && own.workspaces === undefined && workspace.packages !== undefined;
    if (!usesPnpmProtocols && !isRoot) return { path, text };
    const dependencies = kinds.map((kind) => [kind, resolveVersions(asFields(own[kind]), workspace)]);
    const workspaceFields = isRoot ? { workspaces: workspace.packages } : {};
    return { path, text: JSON.stringify({ ...own, ...Object.fromEntries(dependencies), ...workspaceFields }) };
  });
}

function resolveVersions(dependencies: Fields, workspace: Fields): Fields {
  return Object.fromEntries(
    Object.entries(dependencies).map(([name, spec]) => {
      const [protocol, rest = ''] = String(spec).split(/:(.*)/s);
      if (protocol === 'workspace') return [name, '*'];
      if (protocol !== 'catalog') return [name, spec];
      const catalogs = asFields(workspace.catalogs);
      const catalog = rest === '' || rest === 'default' ? (workspace.catalog ?? catalogs.default) : catalogs[rest];
      return [name, asFields(catalog)[name] ?? spec];
    }),
  );
}

function tryParseYaml(yaml: string): unknown {
  try {
    return parse(yaml);
  } catch {
    return undefined;
  }
}

function asFields(value: unknown): Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? { ...value } : {};
}
