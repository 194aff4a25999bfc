/** A changed file as the forge reports it. */
export interface DiffFile {
  readonly path: string;
  readonly additions: number;
  readonly deletions: number;
  /** Unified diff without file headers; absent if the forge omits it. */
  readonly patch?: string;
  readonly isNamed?: true;
  readonly isMarked?: true;
}

/** Why a file needs no review: a program generated it from others. */
export type GeneratedKind = 'lock file' | 'generated' | 'vendored';

/** Directories into which package managers install. Names that sources also use, such as `deps`, are not among them. */
const PACKAGE_DIRECTORY =
  /(^|\/)(node_modules|bower_components|jspm_packages|\.pnpm-store|\.yarn\/(cache|releases|unplugged)|(site|dist)-packages|__pypackages__|\.(venv|tox|nox|eggs|terraform|pub-cache|dart_tool)|\.m2\/repository|\.gradle\/caches|\.cargo\/registry|\.nuget\/packages|pkg\/mod(?=\/(cache\/download\/|.*@v\d))|(Carthage\/C|\.build\/c)heckouts|(?<=^|(ios|macos)\/)Pods|renv\/library|vcpkg_installed|elm-stuff)\//;

/** The group `mark`, or else the last name in the match, is the reason for the kind. */
const GENERATED_PATTERNS: readonly (readonly [GeneratedKind, RegExp])[] = [
  [
    'lock file',
    /(^|\/)(package-lock\.json|npm-shrinkwrap\.json|(yarn|poetry|uv|Cargo|Gemfile|composer|flake)\.lock|pnpm-lock\.yaml|bun\.lockb?|go\.sum|gradle\.lockfile)$/,
  ],
  ['vendored', PACKAGE_DIRECTORY],
  // Under a source folder, `vendor` and `dist` are ordinary names.
  ['vendored', /^(?!(.*\/)?(src|app|lib|internal|pkg)\/(.*\/)?vendor\/)(.*\/)?(?<mark>vendor|third_party)\//d],
  ['generated', /^(?!(.*\/)?(src|app|lib)\/(.*\/)?dist\/)(.*\/)?(?<mark>dist)\/.*\.([cm]?js|css|html|d\.[cm]?ts)$/d],
  [
    'generated',
    /(^|\/)(generated|__generated__|__snapshots__)\/|\.(min\.(js|css)|map|snap|pb\.go)$|_pb2?\.(js|ts|py)$/,
  ],
  ['generated', /(^|\/)\.(?<mark>sqlx)\/query-[\da-f]+\.json$/d],
];

/** Kinds of files, with more weight for more relevant ones; a file has the first kind that matches. */
const KIND_WEIGHTS: readonly { readonly form: RegExp; readonly weight: number }[] = [
  // Translations. Catalogues in JavaScript or PHP are code.
  {
    form: /(^|\/)(_?locales?|i18n|l10n|translations?)\/.*\.(json|ya?ml|properties)$|\.(po|arb|strings)$|(^|\/)(messages_\w+\.properties|strings\.xml)$/i,
    weight: 1,
  },
  { form: /(^|\/)(tests?|__tests__|specs?|e2e|testdata)\/|[._-](test|spec)\.[a-z]+$|_test\.(go|py|rb)$/i, weight: 4 },
  { form: /(^|\/)(docs?|documentation)\/|\.(md|mdx|rst|adoc|txt)$/i, weight: 2 },
  {
    form: /(^|\/)[^/]*(auth|login|session|passw|permission|rbac|oauth|jwt|crypto|secret|token)[^/]*(\/|$)/i,
    weight: 10,
  },
  {
    form: /(^|\/)\.(github|gitea|forgejo)\/|(^|\/)(Docker|Container|Make)file|(^|\/)(deploy|infra|charts?|k8s|terraform)\/|\.tf$/i,
    weight: 9,
  },
  { form: /(^|\/)migrations?\/|\.(sql|proto|graphql|prisma)$|(^|\/)(openapi|swagger)[^/]*$/i, weight: 9 },
  {
    form: /\.(c|cc|cpp|cs|dart|exs?|go|h|hpp|java|[cm]?jsx?|kts?|lua|m|php|pl|py|rb|rs|scala|sh|swift|[cm]?tsx?|vue|svelte)$/i,
    weight: 7,
  },
  { form: /./, weight: 5 },
];

/** About two hundred new lines add one point of weight. */
const SIZE_WEIGHT = 1 / 8;

/** Every batch of a review classifies and ranks all files of the change again, several times. */
const KINDS = new WeakMap<object, GeneratedKind | false>();
const SCORES = new WeakMap<DiffFile, number>();

export function classifyGenerated(path: string): GeneratedKind | undefined {
  return GENERATED_PATTERNS.find(([, form]) => form.test(path))?.[0];
}

/** Like `classifyGenerated`, with the marks of the base. A file that the repository or the general names is source. */
export function classifyUnnamed(file: Pick<DiffFile, 'path' | 'isNamed' | 'isMarked'>): GeneratedKind | undefined {
  if (file.isNamed) return undefined;
  return file.isMarked
    ? 'generated'
    : KINDS.getOrInsertComputed(file, () => classifyGenerated(file.path) ?? false) || undefined;
}

/** A part of a path for which it counts as generated, such as `vendor`, `package-lock` or `.min`. */
export interface GeneratedMark {
  readonly kind: GeneratedKind;
  readonly text: string;
  /** The path with other letters in place of this part. */
  readonly unmarked: string;
}

/** Yields every reason for which a path counts as generated. */
export function* findGeneratedMarks(path: string): Generator<GeneratedMark> {
  let rest = path;
  for (const [kind, form] of GENERATED_PATTERNS) {
    for (let match = form.exec(rest); match !== null; match = form.exec(rest)) {
      const [start, end] = match.indices?.groups?.mark ?? locateLastName(match);
      const text = path.slice(start, end);
      const unmark = (each: string) => each.slice(0, start) + text.replace(/[a-z]/gi, 'x') + each.slice(end);
      yield { kind, text, unmarked: unmark(path) };
      rest = unmark(rest);
    }
  }
}

/** Without an extension that source files have too. */
function locateLastName({ 0: text, index }: RegExpExecArray): readonly [number, number] {
  const stem = text.replace(/(\/|\.(json|yaml|js|ts|css|go|py))$/, '');
  return [index + stem.lastIndexOf('/') + 1, index + stem.length];
}

/** Returns the directory of installed packages that contains a file, with a final slash. */
export function findPackageDirectory(path: string): string | undefined {
  const match = PACKAGE_DIRECTORY.exec(path);
  return match === null ? undefined : path.slice(0, match.index + match[0].length);
}

/**
 * Sorts the most relevant files first: by kind, then by size of the change, then by name. Every node gets the same
 * order.
 */
export function rankFiles<T extends DiffFile>(files: readonly T[]): readonly T[] {
  const scored = files.map((file) => ({ file, score: SCORES.getOrInsertComputed(file, scoreFile) }));
  scored.sort((a, b) => b.score - a.score || (a.file.path < b.file.path ? -1 : 1));
  return scored.map(({ file }) => file);
}

function scoreFile(file: DiffFile): number {
  const { path, additions, deletions } = file;
  const weight =
    classifyUnnamed(file) === undefined ? (KIND_WEIGHTS.find(({ form }) => form.test(path))?.weight ?? 0) : 0;
  // New lines are what a review judges; the more there are, the less each counts.
  return weight + Math.log2(1 + additions + deletions / 4) * SIZE_WEIGHT;
}
