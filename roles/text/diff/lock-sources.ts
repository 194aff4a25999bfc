import { parseJson } from '#lib/json.ts';
import { type Address, findAddresses, PUBLIC_REGISTRIES } from './package-addresses.ts';

/** How a lock file divides into the entries of its packages. */
interface LockFormat {
  readonly file: RegExp;
  /** Matches where an entry starts or ends. */
  readonly boundary: RegExp;
  /** Its first group is the name of the entry's package. */
  readonly name?: RegExp;
  /** Fields that no installer fetches from, such as a link for donations. */
  readonly ignored?: RegExp;
}

const FORMATS: readonly LockFormat[] = [
  {
    file: /^(package-lock\.json|npm-shrinkwrap\.json|Pipfile\.lock)$/,
    boundary: /^(?=(?: {4})+(?:".*": \{|\},?)$)/m,
    name: /^(?:(?: {4})+"(?:.*node_modules\/)?(?=.*": \{$)| {6}"name": ")([^"]*)/gm,
    ignored: /^((?: {4})+ {2})"(?:funding|deprecated|license|bin|engines)": .*(?:\n\1 .*)*/gm,
  },
  {
    file: /^composer\.lock$/,
    boundary: /^(?= {0,4}\S)/m,
    name: /^ {6}"name": "(.*)"/gm,
    ignored: /^( {6}(?="(?!(?:name|source|dist)"))| {2}(?="_readme")).*(?:\n\1 .*)*/gm,
  },
  {
    file: /^(Cargo|poetry|uv|pdm)\.lock$/,
    boundary: /^(?=\[\[package\]\]$)/m,
    name: /^[ \t]*["']?name["']? *= *["'](.*)["']/gm,
    ignored: /^(?:#|(?:description|summary) = "(?!"")| "[\w-]+ \d\S* \(\S+\)",$|"checksum ).*/gm,
  },
  {
    file: /^yarn\.lock$/,
    boundary: /^(?=\S)/m,
    name: /(?:^|, )"?(@?[^\s@"]+)@(?=.*:$)/gm,
    ignored: /^#.*|^ {2}bin:(?:\n {4}.*)*/gm,
  },
  {
    file: /^pnpm-lock\.yaml$/,
    boundary: /^(?= {0,2}\S)/m,
    name: /^ {2}'?\/?((?:@[^\s/]+\/)?[^\s/@]+)[@/].*:(?: \{\})?$/gm,
    ignored: /^ {4}deprecated: .*(?:\n(?: {5}.*)?$)*/gm,
  },
  { file: /^Gemfile\.lock$/, boundary: /^(?=\S)/m },
  // These have only versions and checksums. Their manifests say where packages come from.
  { file: /^(go\.sum|gradle\.lockfile)$/, boundary: /^(?=\S)/m, ignored: /.+/g },
];

/**
 * - usual: each package comes from where it came before, or is new and comes under its own name from a known registry
 * - foreign: a package comes from another host, or from the address of another package
 * - unclear: the rule cannot tell
 */
export type LockVerdict = { readonly is: 'usual' | 'unclear' } | { readonly is: 'foreign'; readonly address: string };

/** Escapes, strings of several lines, and YAML's anchors, aliases and tags. They could hide an address. */
const UNUSUAL_SYNTAX = /\\[^"]|\\$|"""|'''|(?:^|[:,[{-]) +[&*!][\w!]|: [>|]|^\s*\? /;

/** An alias for a second version of a package, such as `string-width-cjs` or `react-18`. It cannot pose as another one. */
const VERSION_ALIAS = /^(.+)-(?:cjs|esm|v?\d+)$/;
/** A dependency up to its version, if that starts with the name of a package: `"ALIAS": "npm:NAME@`, in any format. */
const ALIASED_DEPENDENCY = /^( +["']?([\w@/.-]+)["']?:? ["']?)(?:npm:|\/)?(@?[\w/.-]+)@/gm;
/** The same in the heading of an entry of Yarn. */
const ALIASED_ENTRY = /(?<=^"|, "?)([\w@/.-]+)@npm:(@?[\w/.-]+)@/gm;

/** Some patterns take quadratic time, and the text is untrusted. */
const LONG_LINE = /^(.{1000}).+/gm;

export function isKnownLockFile(path: string): boolean {
  return findFormat(path) !== undefined;
}

/** Judges where the packages of a lock file come from after a change. */
export function judgeLockFile(path: string, before: string, after: string): LockVerdict {
  const format = findFormat(path);
  if (format === undefined) return { is: 'unclear' };
  const [oldText, newText] = [normalize(before, format), normalize(after, format)];
  const earlier = readAddresses(oldText, format);
  const origins = new Set([...earlier.values()].flat().map(({ origin }) => origin)).union(PUBLIC_REGISTRIES);
  const oldLines = new Set(oldText.split('\n'));
  let isUnclear = newText.split('\n').some((line) => !oldLines.has(line) && UNUSUAL_SYNTAX.test(line));
  for (const [name, addresses] of readAddresses(newText, format, earlier)) {
    // An alias installs another package even without an address.
    isUnclear ||= name.includes(' ') && !earlier.has(name);
    for (const address of addresses) {
      const is = judgeAddress(address, name, earlier.get(name), origins);
      if (is === 'foreign') return { is, address: address.text };
      isUnclear ||= is === 'unclear';
    }
  }
  return { is: isUnclear ? 'unclear' : 'usual' };
}

function findFormat(path: string): LockFormat | undefined {
  return FORMATS.find(({ file }) => file.test(path.slice(path.lastIndexOf('/') + 1)));
}

/** JSON is formatted again, so that its indentation shows its structure, and no escape hides an address. */
function normalize(text: string, { ignored }: LockFormat): string {
  const json = parseJson(text);
  const lines = json === undefined ? text.replaceAll('\r\n', '\n') : JSON.stringify(json, null, 2);
  // Each becomes a backslash, which is unusual: what only a pattern takes for the end of a line, and a long line's rest.
  const plain = lines.replace(/[\r\u2028\u2029]/g, '\\').replace(LONG_LINE, '$1\\');
  return ignored === undefined ? plain : plain.replace(ignored, '');
}

/**
 * Returns the addresses of each package.
 * @param taken names of earlier packages, which no alias may replace
 */
function readAddresses(
  text: string,
  format: LockFormat,
  taken: Pick<ReadonlySet<string>, 'has'> = new Set(),
): ReadonlyMap<string, readonly Address[]> {
  const addresses = new Map<string, Address[]>();
  const findAliasTarget = (name: string) => (taken.has(name) ? undefined : VERSION_ALIAS.exec(name)?.[1]);
  const plain = text
    .replace(ALIASED_DEPENDENCY, (all, key: string, alias: string, name: string) =>
      findAliasTarget(alias) === name ? key : all,
    )
    .replace(ALIASED_ENTRY, (all, alias: string, name: string) => (findAliasTarget(alias) === name ? `${name}@` : all));
  for (const entry of plain.split(format.boundary)) {
    const listed = [...(format.name ? entry.matchAll(format.name) : [])].map(([, name = '']) => name);
    const resolveAlias = (name: string) => {
      const target = findAliasTarget(name);
      return target !== undefined && (listed.includes(target) || entry.includes(`npm:${target}@`)) ? target : name;
    };
    // An entry with several names matches no package's address.
    const names = new Set(listed.map(resolveAlias));
    const own = addresses.getOrInsertComputed([...names].join(' '), () => []);
    for (const address of findAddresses(entry)) own.push(address);
  }
  return addresses;
}

/**
 * @param earlier the package's addresses before the change; undefined if the package is new
 * @param origins those of all packages before the change, and the public registries
 */
function judgeAddress(
  address: Address,
  name: string,
  earlier: readonly Address[] | undefined,
  origins: ReadonlySet<string>,
): LockVerdict['is'] {
  const { origin, host } = address;
  if (earlier?.some((each) => each.origin === origin && each.name === address.name)) return 'usual';
  if (address.name !== undefined && address.name !== (address.spell?.(name) ?? name)) return 'foreign';
  if (address.isLocal) return 'unclear';
  // Even a public registry is foreign to a package that came from a private one.
  if (earlier !== undefined && earlier.length > 0) return 'foreign';
  if (origins.has(origin)) return 'usual';
  // The URL of a git repository need not contain the name of its package.
  const isHostKnown = host !== undefined && origins.values().some((each) => URL.parse(each)?.host === host);
  return earlier === undefined && isHostKnown ? 'unclear' : 'foreign';
}
