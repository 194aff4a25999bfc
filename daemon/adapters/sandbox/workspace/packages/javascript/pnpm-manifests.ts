import { asObject, type JsonObject } from '#lib/json.ts';
import { parseYaml } from '#lib/yaml.ts';
import type { ManifestText } from '../ecosystem.ts';
import { DEPENDENCY_KINDS, parseFields } from './registry-only.ts';

/**
 * Converts the manifests of a pnpm or yarn workspace for npm: package.json names the members, any version of a member
 * is accepted, and `catalog:` becomes a version. https://pnpm.io/workspaces, https://pnpm.io/catalogs
 * @param yaml text of pnpm-workspace.yaml
 */
export function convertToNpm(manifests: readonly ManifestText[], yaml?: string): readonly ManifestText[] {
  const workspace = yaml === undefined ? {} : parseYaml(yaml);
  const fields = manifests.map(({ path, text }) => ({ path, text, own: parseFields(text) }));
  return fields.map(({ path, text, own }) => {
    const kinds = DEPENDENCY_KINDS.filter((kind) => own[kind] !== undefined);
    const usesPnpmProtocols = kinds.some((kind) => /"(?:workspace|catalog):/.test(JSON.stringify(own[kind])));
    const isRoot = path === 'package.json' && own.workspaces === undefined && workspace.packages !== undefined;
    if (!usesPnpmProtocols && !isRoot) return { path, text };
    const dependencies = kinds.map((kind) => [kind, resolveVersions(asObject(own[kind]), workspace)]);
    const workspaceFields = isRoot ? { workspaces: workspace.packages } : {};
    return { path, text: JSON.stringify({ ...own, ...Object.fromEntries(dependencies), ...workspaceFields }) };
  });
}

function resolveVersions(dependencies: JsonObject, workspace: JsonObject): JsonObject {
  return Object.fromEntries(
    Object.entries(dependencies).map(([name, spec]) => {
      const [protocol, rest = ''] = String(spec).split(/:(.*)/s);
      if (protocol === 'workspace') return [name, '*'];
      if (protocol !== 'catalog') return [name, spec];
      const catalogs = asObject(workspace.catalogs);
      const catalog = rest === '' || rest === 'default' ? (workspace.catalog ?? catalogs.default) : catalogs[rest];
      return [name, asObject(catalog)[name] ?? spec];
    }),
  );
}
