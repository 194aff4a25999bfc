import { isTestPath } from '#agents/repository/code/changed-names.ts';
import { classifyGenerated } from '#roles/text/diff/rank.ts';

const NOT_SOURCE = [
  // Tests and their data.
  /(^|\/)(\w+[_-]tests|__mocks__|mocks?|fixtures?|testing|benches|benchmarks?|cassettes)\/|(^|\/)(conftest\.py|tests?\.rs)$|_tests\.\w+$|\.(stories\.\w+|ambr|golden)$/,
  // Documentation, translations and images.
  /(^|\/)(docs?|documentation|examples?|changelog\.d|\.changeset|locales?)\/|\.(mdx?|rst|adoc|pot?|svg)$|\.txt$|(^|\/)(LICEN[CS]E|NOTICE|AUTHORS|CHANGE(LOG|S)|README|VERSION|CODEOWNERS)$|\.example$/,
  /(^|\/)(i18n|l10n|langs?|translations?)\/(.*\.(json|ya?ml|toml|xml|properties)$|[a-z]{2}([_-][A-Z]\w+)?(\/.*)?\.(php|[jt]s)$)|[Mm]essages(_\w+)?\.properties$|\/strings\.xml$|\.(xlf|xliff|arb|resx|(xc)?strings)$/,
  // CI and the settings of tools.
  /^\.[^/]+\/|(^|\/)(\.[^/]+|Jenkinsfile|azure-pipelines\.ya?ml|renovate\.json5?|tsconfig[^/]*\.json)$/,
  // Dependencies.
  /(^|\/)(package\.json|go\.mod|Cargo\.toml|pyproject\.toml|Pipfile|Gemfile|composer\.json|pom\.xml|[^/]+\.lock)$/,
  // Build and packaging.
  /(^|\/)((GNU)?[Mm]akefile|[Jj]ustfile|Taskfile\.ya?ml|Rakefile|CMakeLists\.txt|meson\.build|configure\.ac|(BUILD|WORKSPACE)(\.bazel)?|(Docker|Container)file(\.\w+)?|PKGBUILD|APKBUILD|snapcraft\.yaml|setup\.(py|cfg)|MANIFEST\.in)$/,
  /\.(nix|mk|cmake|bzl|gradle(\.kts)?|gemspec|csproj)$|^(debian|packaging|nix)\//,
  /[._](gen|generated)\.\w+$|(^|\/)zz_generated/,
];
/** A list of programming languages would never be complete. */
const DATA_FILE = /\.(json[5cl]?|(nd|geo)json|ya?ml|toml|xml|plist|ini|cfg|conf|env|properties|[ct]sv|dat|log|pem)$/i;
/** The product's own version, which many teams raise with each change. `MIN_VERSION` is behaviour. */
const VERSION_LINE =
  /^(\w+ ){0,4}(define\()?["'$@<]?_*((app|assets?|build|cache|plugin)[_.-]?)?version(_?(name|code))?_*["']?(: &?\w+)?(>|\s*(=>|:=|[:=, ]) ?)["']?v?\d+\.\d[\w.+-]*(["');,]*|<\/\w+>)$/i;
/** `#` and `*` need a space: `#include`, `#field` and `*pointer` are code. */
const COMMENT = /^(\/\/|\/\*|\*\/|\*( |$)|#( |$)|-- |<!--|"""|''')/;
const IMPORT =
  /^(import\b|from \S+ import\b|(pub )?use [\w:]+(::\{.*|;)$|using [\w.]+;|#include\b|(\w+ )?"[\w.-]+(\/[\w.-]+)*"$)/;
const STRUCTURE = /^[^\p{L}\p{N}]*(else|end|try|fi|done)?[^\p{L}\p{N}]*$/u;

/** Whether a bug in this file is a bug of the product. */
export function isSourcePath(path: string): boolean {
  return classifyGenerated(path) === undefined && !isTestPath(path) && !NOT_SOURCE.some((form) => form.test(path));
}

/** Whether a file holds settings or data, and so no logic. */
export function isDataPath(path: string): boolean {
  return DATA_FILE.test(path);
}

/** Whether a line is not blank, a comment or a version number. */
export function isCode(line: string): boolean {
  return line.trim() !== '' && !COMMENT.test(line.trim()) && !VERSION_LINE.test(line.trim());
}

/** Whether a line can hold a bug, unlike an import or a closing bracket, whose author says little. */
export function isStatement(line: string): boolean {
  return isCode(line) && !IMPORT.test(line.trim()) && !STRUCTURE.test(line.trim());
}

/** Returns code without everything that a formatter changes. */
export function stripFormatting(lines: readonly string[]): string {
  return lines
    .filter(isCode)
    .map((line) => line.replace(/\s(\/\/|#) [^'"`]*$/, ''))
    .join('')
    .replaceAll(/[\s;]|,(?=\s*[)\]}])/g, '')
    .replaceAll("'", '"');
}
