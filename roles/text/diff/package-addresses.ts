/** A place from which a lock file has a package fetched. */
export interface Address {
  readonly text: string;
  /** The registry, or else the address without its versions and hashes. */
  readonly origin: string;
  readonly host?: string;
  /** The package that the registry serves at this address. */
  readonly name?: string;
  /** Returns a package's name as the registry spells it. */
  readonly spell?: (name: string) => string;
  /** It is a path in the repository. */
  readonly isLocal?: boolean;
}

const NPM = 'https://registry.npmjs.org';
const CRATES = 'registry+https://github.com/rust-lang/crates.io-index';
const PYPI = 'https://pypi.org/simple';
const RUBYGEMS = 'https://rubygems.org';
export const PUBLIC_REGISTRIES: ReadonlySet<string> = new Set([NPM, CRATES, PYPI, RUBYGEMS]);

/** Other names of the public registries. */
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['https://registry.yarnpkg.com', NPM],
  ['sparse+https://index.crates.io', CRATES],
  ['https://pypi.python.org/simple', PYPI],
  ['https://files.pythonhosted.org/packages', PYPI],
]);

const NPM_NAME = String.raw`(?<name>(?:@\w[\w.-]*/)?(?<base>\w[\w.-]*))`;
const VERSION = String.raw`\d[\w.+-]*`;
const NPM_TARBALL = new RegExp(
  String.raw`^(?<registry>https?://[^?#]+?)/${NPM_NAME}/-/(?:@[\w.-]+/)?\k<base>-${VERSION}\.tgz(?:#\w+)?$`,
);
/** `NAME@npm:VERSION` of Yarn, `npm:NAME@RANGE` of an alias, and `NAME@VERSION` or `/NAME/VERSION` of pnpm. */
const NPM_REFERENCES = [
  new RegExp(`^${NPM_NAME}@npm:${VERSION}$`),
  // Yarn patches a few packages by itself.
  new RegExp(String.raw`^${NPM_NAME}@patch:\k<name>@npm%3A${VERSION}#(?:optional!|~)?builtin<compat/\w+>::[\w.=&+-]*$`),
  new RegExp(`^npm:${NPM_NAME}@[^:/]*$`),
  new RegExp(`^(?:/|(?=.+@))${NPM_NAME}[@/]${VERSION}(?:[(_][^:]*)?$`),
];
/** A wheel's name has no dash before the version, and that of an archive has none after it. */
const PYTHON_FILE =
  /^(?<registry>https:\/\/[^?#]+?)(?:\/[\da-f]+)*\/(?:(?<wheel>[\w.]+)-\d[\w.+!%-]*\.whl|(?<archive>[\w.-]+)-\d[\w.+!]*\.(?:tar\.gz|zip))$/;

/** Keys whose value says where a package comes from, whatever it looks like. */
const SOURCE_KEY = /^(?:resolved|resolution|tarball|repo|remote|registry|source|url|git|path|directory|editable)$/;
/** A URL, `git@HOST:PATH`, or a protocol of a package manager. */
const ADDRESS =
  /:\/\/|^[\w.-]+@[\w.-]+:|^(?:https?|git|github|gitlab|bitbucket|gist|file|link|portal|patch|exec|jsr):.|^npm:.+@/i;
/** In place of a version: `OWNER/NAME` of a repository, a path, or `NAME@VERSION` of another package. */
const SHORT_ADDRESS = /^(?!sha\d+-)[@/.]*[\w.-]+[@/][\w.]/;
/** A quoted or a bare word, and whether it is a key. */
const WORD = /(?:"((?:[^"\\]|\\.)*)"|'([^']*)'|([^\s"',=[\]{}]*[^\s"',=[\]{}:]))(:(?!\S)|:(?=["'[{])| *= )?/g;

/** Finds the addresses in lines of JSON, YAML, TOML or a similar format. */
export function findAddresses(text: string): Address[] {
  return text.split('\n').flatMap((line) => {
    let key = '';
    return [...line.matchAll(WORD)].flatMap(([, double, single, bare, separator], index) => {
      const word = double ?? single ?? bare ?? '';
      // Yarn 1 writes nothing between a key and its value.
      const isKey = separator !== undefined || (index === 0 && line.startsWith(' ') && !word.includes('://'));
      const isFound = !isKey && isAddress(word, key);
      key = isKey ? word : '';
      return isFound ? parseAddress(word) : [];
    });
  });
}

function isAddress(word: string, key: string): boolean {
  // A dependency may be named like such a key, and is then followed by its version.
  if (SOURCE_KEY.test(key)) return !/^(?:npm:)?[\d^~<>=*(][^/:@]*$/.test(word);
  return ADDRESS.test(word) || (!['', '-', 'name', 'checksum'].includes(key) && SHORT_ADDRESS.test(word));
}

function parseAddress(text: string): Address {
  const host = URL.parse(text.replace(/^\w+\+/, ''))?.host || undefined;
  const toOrigin = (registry: string) => SYNONYMS.get(registry) ?? registry;
  const npm = [NPM_TARBALL, ...NPM_REFERENCES].map((form) => form.exec(text)?.groups).find(Boolean);
  if (npm !== undefined) return { text, origin: toOrigin(npm.registry ?? NPM), name: npm.name };
  const { registry, wheel, archive } = PYTHON_FILE.exec(text)?.groups ?? {};
  if (registry !== undefined)
    return { text, origin: toOrigin(registry), name: spellForPython(wheel ?? archive ?? ''), spell: spellForPython };
  const isLocal = /^(?:[^:]+@)?(?:file|link|portal|workspace):|^[^:]*$/.test(text);
  return { text, origin: toOrigin(withoutVersions(text).replace(/\/$/, '')), host, isLocal };
}

/** https://packaging.python.org/en/latest/specifications/name-normalization/ */
function spellForPython(name: string): string {
  return name.toLowerCase().replace(/[-_.]+/g, '-');
}

/** The host and the first directory, which names an owner on a forge, stay as they are. */
function withoutVersions(address: string): string {
  const [start = ''] = /^.*?\/\/[^/]*\/[^/]*|^[^#]*?(?=#|@npm%3A)/.exec(address) ?? [address];
  return start + address.slice(start.length).replace(/\b[\da-f]{40}\b|(?<=[#=])[\da-f]{6,}\b|\d+(?:\.\d+)+/g, '0');
}
