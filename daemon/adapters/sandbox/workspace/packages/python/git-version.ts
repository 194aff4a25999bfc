import type { Project } from '../ecosystem.ts';

/** Build back ends that take the version from git. With these variables, it does not change with each commit. */
const PLUGIN =
  /setuptools[-_]scm|use_scm_version|(?:hatch|flit)[-_](?:vcs|scm)|dynamic[-_]versioning|source *= *["']scm|\bpbr\b/;
const VARIABLES = [
  'SETUPTOOLS_SCM_PRETEND_VERSION',
  'PDM_BUILD_SCM_VERSION',
  'POETRY_DYNAMIC_VERSIONING_BYPASS',
  'UV_DYNAMIC_VERSIONING_BYPASS',
  'PBR_VERSION',
];

/** Returns the variables that give build back ends the version; none if no project takes it from git. */
export function buildVersionEnv({ manifests, version }: Project): Record<string, string> {
  const isUsed = manifests.some(
    ({ path, text }) => /(?:pyproject\.toml|setup\.(?:py|cfg))$/.test(path) && PLUGIN.test(text),
  );
  return isUsed && version !== undefined ? Object.fromEntries(VARIABLES.map((name) => [name, version])) : {};
}
