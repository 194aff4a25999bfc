import { plural } from '#lib/plural.ts';
import type { MeshEvent, Severity } from '#protocols/events/event.ts';
import { isKeyFile } from '#roles/text/secrets/key-files.ts';
import { formatList, type Signal, type SignalId, signal } from './signal.ts';

type PathChange = 'added' | 'modified' | 'removed';

/** Kinds of file that rules recognise by path. A path may have several; `code` is only for files of no other kind. */
const PATH_PATTERNS = {
  ci: /(^|\/)(\.(github|gitea|forgejo)\/(workflows|actions)\/|\.gitlab-ci|\.circleci\/|\.buildkite\/|\.ci\/|Jenkinsfile$|azure-pipelines|\.travis\.yml$|\.drone\.yml$|bitbucket-pipelines)/i,
  infra:
    /(^|\/)((Dockerfile|Containerfile)(\.[\w-]+)?$|docker-compose|compose\.ya?ml$|helm\/|charts?\/|k8s\/|kubernetes\/|manifests\/|deploy(ment)?\/|terraform\/|ansible\/|infra(structure)?\/|kustomization\.ya?ml$|[^/]+\.tf(vars)?$)/i,
  lock: /(^|\/)(package-lock\.json|npm-shrinkwrap\.json|yarn\.lock|pnpm-lock\.yaml|bun\.lockb?|Cargo\.lock|poetry\.lock|uv\.lock|Pipfile\.lock|Gemfile\.lock|composer\.lock|go\.sum|gradle\.lockfile|flake\.lock)$/,
  manifest:
    /(^|\/)(package\.json|Cargo\.toml|pyproject\.toml|setup\.(py|cfg)|requirements[\w.-]*\.txt|Pipfile|Gemfile|composer\.json|go\.mod|pom\.xml|build\.gradle(\.kts)?|[^/]+\.csproj|flake\.nix)$/,
  schema:
    /(^|\/)(migrations?\/|db\/migrate\/|schema\.(sql|prisma|graphql|rb|json)$|openapi[\w.-]*\.(ya?ml|json)$|swagger[\w.-]*\.(ya?ml|json)$|[^/]+\.(proto|avsc|graphql|thrift|sql)$|crds?\/)/i,
  access:
    /(^|\/)[^/]*(auth|login|session|password|permission|rbac|acl|oauth|saml|jwt|crypto|token|CODEOWNERS)[^/]*(\/|$)/i,
  test: /(^|\/)(tests?|__tests__|specs?|e2e|testdata)\/|(\.|_|-)(test|spec)\.[a-z]+$|(^|\/)test_[^/]+\.py$|_test\.(go|py|rb|exs)$|Tests?\.(java|kt|cs|swift)$/i,
  docs: /(^|\/)(docs?|documentation)\/|(^|\/)(README|CHANGELOG|CONTRIBUTING|SECURITY|LICENSE|NOTICE|UPGRADING)(\.txt)?$|\.(md|mdx|rst|adoc)$/i,
  generated:
    /(^|\/)(dist|build|vendor|node_modules|third_party|generated|__generated__|__snapshots__)\/|\.(min\.(js|css)|map|pb\.go|snap)$|_pb2?\.(js|ts|py)$/i,
} as const;

export type PathKind = keyof typeof PATH_PATTERNS | 'secret' | 'code';

/** Extensions of programming languages: settings and images need no tests. */
const CODE_EXTENSION =
  /\.(c|cc|cpp|cs|clj|dart|ex|exs|fs|go|h|hpp|java|jl|js|jsx|cjs|mjs|kt|kts|lua|m|ml|php|pl|py|r|rb|rs|scala|sh|swift|ts|tsx|mts|cts|vue|svelte|zig)$/i;

/** @param isNamed the repository claims the file as source */
export function classifyPath(path: string, isNamed = false): ReadonlySet<PathKind> {
  const kinds = new Set<PathKind>();
  for (const [kind, pattern] of listPathPatterns()) if (pattern.test(path)) kinds.add(kind);
  if (isKeyFile(path)) kinds.add('secret');
  if (isNamed) kinds.delete('generated');
  const canBeCode = !kinds.has('test') && !kinds.has('docs') && !kinds.has('generated') && !kinds.has('manifest');
  if (canBeCode && CODE_EXTENSION.test(path)) kinds.add('code');
  return kinds;
}

function listPathPatterns(): [keyof typeof PATH_PATTERNS, RegExp][] {
  return Object.entries(PATH_PATTERNS) as [keyof typeof PATH_PATTERNS, RegExp][];
}

export interface TouchedPath {
  readonly path: string;
  readonly change: PathChange;
  readonly kinds: ReadonlySet<PathKind>;
}

/**
 * Returns the files that an event names: those of a push, each with its last change, and the file that a comment is
 * about.
 */
export function listTouchedPaths({ data }: MeshEvent): TouchedPath[] {
  const last = new Map<string, PathChange>();
  for (const { added, modified, removed } of data.push?.commits ?? []) {
    for (const path of added) last.set(path, 'added');
    for (const path of modified) if (last.get(path) !== 'added') last.set(path, 'modified');
    for (const path of removed) last.set(path, 'removed');
  }
  const commented = data.comment?.path;
  if (commented !== undefined && !last.has(commented)) last.set(commented, 'modified');
  return [...last].map(([path, change]) => ({ path, change, kinds: classifyPath(path) }));
}

/** Counts files by top-level directory. Files at the root count as one directory. */
export function countTopFolders(paths: readonly TouchedPath[]): ReadonlyMap<string, number> {
  const folders = new Map<string, number>();
  for (const { path } of paths) {
    const folder = path.includes('/') ? path.slice(0, path.indexOf('/')) : '(top level)';
    folders.set(folder, (folders.get(folder) ?? 0) + 1);
  }
  return new Map([...folders].sort((a, b) => b[1] - a[1] || (a[0] < b[0] ? -1 : 1)));
}

type PathRule = readonly [id: SignalId, severity: Severity, title: string, paths: readonly TouchedPath[]];

export function detectPathSignals(paths: readonly TouchedPath[]): Signal[] {
  const ofKind = (kind: PathKind) => paths.filter(({ kinds }) => kinds.has(kind));
  const onlyIf = (found: readonly TouchedPath[], condition: boolean) => (condition ? found : []);
  const [code, locks, manifests] = [ofKind('code'), ofKind('lock'), ofKind('manifest')];
  const hasTests = ofKind('test').some(({ change }) => change !== 'removed');
  const rules: readonly PathRule[] = [
    ['secret-files', 'high', 'Files that usually contain secrets are affected', ofKind('secret')],
    ['ci-files', 'medium', 'The CI pipeline is changed', ofKind('ci')],
    ['infra-files', 'medium', 'Infrastructure files are changed', ofKind('infra')],
    ['dependency-files', 'low', 'A dependency manifest is changed', manifests],
    [
      'lock-without-manifest',
      'medium',
      'A lockfile changed without its manifest',
      onlyIf(locks, manifests.length === 0),
    ],
    ['manifest-without-lock', 'low', 'A manifest changed without a lockfile', onlyIf(manifests, locks.length === 0)],
    ['schema-files', 'medium', 'A schema, an interface or a migration is changed', ofKind('schema')],
    ['access-files', 'medium', 'File names suggest access control or cryptography', ofKind('access').filter(isSource)],
    ['tests-removed', 'medium', 'Tests were removed', ofKind('test').filter(({ change }) => change === 'removed')],
    ['code-without-tests', rateMissingTests(code.length), 'Code changed, but no test did', onlyIf(code, !hasTests)],
    ['test-files', 'info', 'Tests are changed', ofKind('test')],
    ['docs-files', 'info', 'Documentation is changed', ofKind('docs')],
    ['generated-files', 'low', 'Generated or vendored files are affected', ofKind('generated')],
  ];
  return rules.flatMap(applyPathRule);
}

function applyPathRule([id, severity, title, found]: PathRule): Signal[] {
  const paths = found.map(({ path }) => path);
  const detail = `${plural(paths.length, 'file')}: ${formatList(paths)}`;
  return paths.length === 0 ? [] : [signal(id, severity, title, detail, paths[0])];
}

/** Documentation and tests about access control do not decide anything. */
function isSource({ kinds }: TouchedPath): boolean {
  return !kinds.has('docs') && !kinds.has('test');
}

/** A few files may be covered by existing tests; many hardly are. */
function rateMissingTests(files: number): Severity {
  return files > 3 ? 'medium' : 'low';
}
