import { asObject } from '#lib/json.ts';
import { findNpmMirror, PUBLIC_NPM, readNpmAccess } from '../registries/access/npm.ts';
import { type Dependency, type Ecosystem, listLinkedFiles } from './ecosystem.ts';
import { installProjects, needsRuntime } from './javascript/install.ts';
import { DEPENDENCY_KINDS, parseFields } from './javascript/registry-only.ts';
import { VERSION_FILE } from './javascript/runtime-pins.ts';
import { findInstallFolders, selectPackages } from './javascript/selection.ts';
import { buildTokenVariables, REGISTRY_SETTINGS_FILE } from './javascript/token-variables.ts';

const LOCK_FILE = /(?:^|\/)(?:package-lock\.json|npm-shrinkwrap\.json|pnpm-lock\.yaml|yarn\.lock|bun\.lock)$/;
const SETTINGS =
  /(?:^|\/)(?:\.npmrc|\.yarnrc(?:\.yml)?|\.pnpmfile\.[cm]js|bunfig\.toml|bun\.lockb)$|(?:^|\/)(?:\.yarn|patches)\//;

export const JAVASCRIPT: Ecosystem = {
  name: 'JavaScript',
  manifest: new RegExp(
    `^(?!.*node_modules/).*(?:(?:^|/)(?:package\\.json|pnpm-workspace\\.yaml)$|${LOCK_FILE.source})`,
  ),
  pinFile: new RegExp(`${VERSION_FILE.source}|${REGISTRY_SETTINGS_FILE.source}`),
  lockFile: LOCK_FILE,
  env: { npm_config_update_notifier: 'false' },
  offlineEnv: { YARN_ENABLE_NETWORK: 'false' },
  keeps: 'tree',
  readAccess: readNpmAccess,
  isUsed: (project) => findInstallFolders(project).length > 0 || needsRuntime(project),
  select: selectPackages,
  listSources(project) {
    // pnpm and yarn copy such packages of the repository instead of linking them.
    if (project.manifests.some(({ text }) => /"injected": *true|injectWorkspacePackages: *true/.test(text)))
      return project.paths;
    return [...project.paths.filter((path) => SETTINGS.test(path)), ...listLinkedFiles(project, /": *"file:([^"]+)"/g)];
  },
  listDependencies: ({ manifests }) =>
    manifests.flatMap(({ path, text }): Dependency[] => {
      if (path.endsWith('pnpm-workspace.yaml')) return [['', text]];
      if (!path.endsWith('package.json')) return [];
      const fields = parseFields(text);
      const required = DEPENDENCY_KINDS.flatMap((kind) =>
        Object.entries(asObject(fields[kind])).map(([name, spec]): Dependency => [name, `${path} ${kind} ${spec}`]),
      );
      return [
        ...required,
        ['', JSON.stringify([fields.overrides, fields.resolutions, fields.pnpm, fields.workspaces])],
      ];
    }),
  async install(session, project, changed) {
    const variables = buildTokenVariables(project);
    session.setVariables(variables);
    const outcome = await installProjects(session, project, changed !== undefined);
    return { ...outcome, env: { ...variables, ...outcome.env } };
  },
  cleanLock(renewed, previous) {
    const mirror = findNpmMirror(process.env);
    return mirror === undefined || previous.includes(mirror) ? renewed : renewed.replaceAll(mirror, PUBLIC_NPM);
  },
};
