import type { FileKind } from '#roles/ports/code/retrieval.ts';

const LOCK_FILES =
  /(^|\/)(package-lock\.json|npm-shrinkwrap\.json|yarn\.lock|pnpm-lock\.yaml|bun\.lockb?|deno\.lock|Cargo\.lock|Gemfile\.lock|poetry\.lock|uv\.lock|Pipfile\.lock|composer\.lock|mix\.lock|go\.sum|flake\.lock|packages\.lock\.json)$/;
const VENDORED = /(^|\/)(node_modules|vendor|third_party|third-party|bower_components|\.yarn|site-packages)\//;
const GENERATED =
  /(^|\/)(dist|coverage|__snapshots__|\.next)\/|\.(snap|map|pb\.go|pb\.ts|g\.dart|designer\.cs)$|_pb2(_grpc)?\.py$|(^|\/)CHANGELOG[^/]*$/i;
const MINIFIED = /[.-]min\.(js|css|mjs)$/;
const BINARY =
  /\.(png|jpe?g|gif|webp|avif|ico|bmp|tiff?|pdf|zip|gz|tgz|bz2|xz|zst|7z|jar|war|class|so|dylib|dll|exe|bin|wasm|woff2?|ttf|otf|eot|mp[34]|webm|ogg|wav|mov|sqlite3?|db|pyc|o|a|keystore|p12|pfx|der|gguf|parquet)$/i;

/** True if a file with this path is never worth indexing. */
export function isExcludedByName(path: string): boolean {
  return [LOCK_FILES, VENDORED, GENERATED, MINIFIED, BINARY].some((pattern) => pattern.test(path));
}

/** Marks that tools write in the first lines of generated files: https://go.dev/s/generatedcode, or `@generated`. */
const GENERATED_MARKER = /(?:^|\n)\W{0,8}(?:Code generated .* DO NOT EDIT\.|@generated\b)/;
const HEAD_CHARS = 1_000;
/** Average characters per line. Prose without line breaks stays far below. */
const MINIFIED_LINE_CHARS = 1_000;

/** True if the text is binary, generated or minified. */
export function isExcludedByText(text: string): boolean {
  if (text.includes('\0') || GENERATED_MARKER.test(text.slice(0, HEAD_CHARS))) return true;
  const lines = text.split('\n').length;
  return text.length / lines > MINIFIED_LINE_CHARS;
}

const DOCUMENT = /\.(md|mdx|markdown|rst|txt|adoc|org|html?)$|(^|\/)(README|LICENSE|NOTICE|AUTHORS|CONTRIBUTING)$/i;
const SETTINGS =
  /\.(json|jsonc|json5|ya?ml|toml|ini|cfg|conf|properties|xml|csv|env|editorconfig|lock|plist)$|(^|\/)(\.[^/]+|Dockerfile|LICENSE)$/i;
const TEST =
  /(^|\/)(tests?|__tests__|spec|specs|e2e|testdata|fixtures)\/|(^|\/)test_[^/]+\.py$|(^|\/)[^/]+[._-](test|tests|spec)\.[^/.]+$|(^|\/)[^/]+(Test|Tests|Spec|IT)\.(java|kt|cs|php|scala|swift)$/;

export function classifyFile(path: string): FileKind {
  if (DOCUMENT.test(path)) return 'document';
  if (SETTINGS.test(path)) return 'settings';
  return TEST.test(path) ? 'test' : 'code';
}
