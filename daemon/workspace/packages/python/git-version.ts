import type { Project } from '../ecosystem.ts';

/** Build back ends that take the version from git. The sandbox has no history. */
const PLUGIN =
  /setuptools[-_]scm|use_scm_version|(?:hatch|flit)[-_](?:vcs|scm)|dynamic[-_]versioning|source *= *["']scm|\bpbr\b/;
const VARIABLES = [
  'SETUPTOOLS_SCM_PRETEND_VERSION',
  'PDM_BUILD_SCM_VERSION',
  'POETRY_DYNAMIC_VERSIONING_BYPASS',
  'UV_DYNAMIC_VERSIONING_BYPASS',
  'PBR_VERSION',
];
/** Passes every check for a minimum version. */
const HIGH_VERSION = '9999.0.0';
/** https://packaging.python.org/specifications/version-specifiers/ */
const VERSION = /^\d+(?:\.\d+)*(?:[-.]?(?:a|b|rc|alpha|beta)\.?\d*)?(?:\.post\d+)?(?:[-.]dev\d*)?/;

export function usesGitVersion({ manifests }: Project): boolean {
  return manifests.some(({ path, text }) => /(?:pyproject\.toml|setup\.(?:py|cfg))$/.test(path) && PLUGIN.test(text));
}

/** Returns the variables that tell build back ends the version; none if no project asks git. */
export function buildVersionEnv(project: Project): Record<string, string> {
  const version = VERSION.exec(project.version ?? '')?.[0] ?? HIGH_VERSION;
  return usesGitVersion(project) ? Object.fromEntries(VARIABLES.map((name) => [name, version])) : {};
}
