import { detectLanguages } from '#roles/text/diff/language.ts';
import type { RepositoryFacts } from '../../repository/testing/facts.ts';

/** How a repository's code is written, as far as its files show: one line per convention, for the prompt. */
export interface Conventions {
  readonly languages: readonly string[];
  /** Path patterns of test files, most common first, e.g. `test/unit/….test.ts`. */
  readonly testPatterns: readonly string[];
  /** `beside`: next to the code · `apart`: in a separate directory; absent if there are no tests. */
  readonly testsLie?: 'beside' | 'apart';
  readonly lines: readonly string[];
}

const MAX_PATTERNS = 4;
const TEST_NAME =
  /(^|\/)(test_[^/]+\.py|tests\.py|tests\/[^/]+\.rs|[^/]*[._-](?:test|tests|spec)\.[^/.]+|[^/]+(?:Test|Tests|Spec)\.(?:java|kt|cs|php|scala|swift))$/;
const TEST_FOLDER = /(^|\/)(tests?|__tests__|specs?)\//;

/**
 * Derives the conventions of a repository.
 * @param samples source files that show the code style
 */
export function inferConventions(
  facts: RepositoryFacts,
  samples: readonly { readonly path: string; readonly text: string }[],
): Conventions {
  const tests = facts.paths.filter((path) => TEST_NAME.test(path));
  const apart = tests.filter((path) => TEST_FOLDER.test(path)).length;
  return {
    languages: detectLanguages(facts.paths),
    testPatterns: sortByFrequency(tests.map(toTestPattern)).slice(0, MAX_PATTERNS),
    ...(tests.length > 0 && { testsLie: apart * 2 >= tests.length ? ('apart' as const) : ('beside' as const) }),
    lines: [...describeVersions(facts), ...describeFormatters(facts), ...describeStyle(samples)],
  };
}

/** `test/unit/a/b.test.ts` → `test/unit/….test.ts`: two directory levels are specific enough. */
function toTestPattern(path: string): string {
  const folders = path.split('/').slice(0, -1);
  const [topFolders, hasMore] = [folders.slice(0, 2), folders.length > 2];
  const name = path.slice(path.lastIndexOf('/') + 1);
  const shape = /^test_/.test(name)
    ? 'test_….py'
    : `…${/(?:[._-](?:tests?|spec)|Tests?|Spec)\.[^.]+$/.exec(name)?.[0] ?? ''}`;
  return [...topFolders, ...(hasMore ? ['…'] : []), shape].join('/');
}

function sortByFrequency(values: readonly string[]): string[] {
  return countByFrequency(values.toSorted()).map(({ value }) => value);
}

/** Where manifests name the language version. */
const VERSIONS: readonly (readonly [manifest: RegExp, language: string, version: RegExp])[] = [
  [/(?:^|\/)go\.mod$/, 'Go', /^go (\d[\w.]*)$/m],
  [/(?:^|\/)package\.json$/, 'Node', /"node"\s*:\s*"([^"\n]{1,40})"/],
  [/(?:^|\/)pyproject\.toml$/, 'Python', /^requires-python\s*=\s*["']([^"'\n]{1,40})["']/m],
  [/(?:^|\/)Cargo\.toml$/, 'Rust', /^rust-version\s*=\s*"([^"\n]{1,40})"/m],
];
const MAX_VERSIONS = 6;

function describeVersions(facts: RepositoryFacts): string[] {
  const lines = facts.paths.flatMap((path) =>
    VERSIONS.flatMap(([manifest, language, version]) => {
      const found = manifest.test(path) ? version.exec(facts.text(path) ?? '')?.[1] : undefined;
      return found === undefined ? [] : [`${path} targets ${language} ${found}.`];
    }),
  );
  return lines.slice(0, MAX_VERSIONS);
}

const FORMATTERS = [
  ['biome.json', 'Biome'],
  ['.prettierrc', 'Prettier'],
  ['.prettierrc.json', 'Prettier'],
  ['rustfmt.toml', 'rustfmt'],
  ['ruff.toml', 'Ruff'],
  ['.editorconfig', 'EditorConfig'],
] as const;
const MAX_SETTING_CHARS = 600;

function describeFormatters(facts: RepositoryFacts): string[] {
  return FORMATTERS.flatMap(([path, name]) => {
    const text = facts.text(path);
    return text === undefined ? [] : [`${name} formats the code, configured in ${path}: ${joinSettings(text)}`];
  });
}

/** Puts settings on one line, without comment lines. A semicolon replaces a line break that separates two settings. */
function joinSettings(text: string): string {
  const lines = text.split('\n').map((line) => line.trim());
  return lines
    .filter((line) => !/^(?:[#;]|\/\/|$)/.test(line))
    .join('\n')
    .replaceAll(/(?<![[{,:])\n(?![\]}])/g, '; ')
    .replaceAll(/\s+/g, ' ')
    .slice(0, MAX_SETTING_CHARS);
}

/** Describes the code style of the samples. A convention needs at least two thirds of them. */
function describeStyle(samples: readonly { readonly path: string; readonly text: string }[]): string[] {
  const indented = samples.flatMap(({ text }) => detectIndent(text) ?? []);
  const scripts = samples.filter(({ path }) => /\.[cm]?[jt]sx?$/.test(path)).map(({ text }) => text);
  return [
    ...describeMajority(indented, (indent) =>
      indent === '\t' ? 'Lines are indented with tabs.' : `Lines are indented with ${indent.length} spaces.`,
    ),
    ...describeMajority(
      scripts.map((text) => matchesMoreOften(text, /'[^'\n]*'/g, /"[^"\n]*"/g)),
      (first) => `Strings use ${first ? 'single' : 'double'} quotes.`,
    ),
    ...describeMajority(
      scripts.map((text) => matchesMoreOften(text, /;$/gm, /[^\s;{},(]$/gm)),
      (first) => `Statements end ${first ? 'with' : 'without'} a semicolon.`,
    ),
    ...describeMajority(
      scripts
        .filter((text) => /^import .* from '[^']*\.\//m.test(text) || /from ['"]\.\.?\//.test(text))
        .map(hasImportExtension),
      (has) => (has ? 'Relative imports include the file extension.' : 'Relative imports omit the file extension.'),
    ),
  ];
}

function describeMajority<T>(values: readonly T[], line: (value: T) => string): string[] {
  const [first] = countByFrequency(values);
  return first === undefined || first.count * 3 < values.length * 2 ? [] : [line(first.value)];
}

function countByFrequency<T>(values: readonly T[]): { readonly value: T; readonly count: number }[] {
  const groups = [...Map.groupBy(values, (value) => value)];
  return groups.map(([value, { length }]) => ({ value, count: length })).sort((a, b) => b.count - a.count);
}

function detectIndent(text: string): string | undefined {
  return /\n(\t| {2,8})\S/.exec(text)?.[1];
}

function matchesMoreOften(text: string, pattern: RegExp, other: RegExp): boolean {
  return (text.match(pattern)?.length ?? 0) >= (text.match(other)?.length ?? 0);
}

function hasImportExtension(text: string): boolean {
  return /from ['"]\.\.?\/[^'"]+\.[a-z]{2,3}['"]/.test(text);
}
