/** A construct that has one replacement, or a word that the glossary of CONTRIBUTING.md replaces. */
export interface Idiom {
  /** Is matched against the text of each file. */
  readonly pattern: RegExp;
  readonly fix: string;
  /** Prefixes of the paths that may contain it. */
  readonly except?: readonly string[];
  /** Whether a `legacy.ts` may contain it, because it reads what releases wrote. */
  readonly isLegacy?: true;
}

const COMMENT_START = String.raw`^ *(?://|/?\*)`;

export const IDIOMS: readonly Idiom[] = [
  {
    pattern:
      /const \[oldest\b[^\]]*\] = [\w.#]+\.keys\(\)|\.keys\(\)\.next\(\)|\.size >=? MAX_\w+\) [\w.#]+\.clear\(\)/g,
    fix: 'use BoundedMap of lib/bounded-map.ts, or lru-cache for a limit in bytes',
    // It looks up every identifier of a repository, which is measurably slower with eviction.
    except: ['daemon/adapters/git/retrieval/file-index.ts'],
  },
  { pattern: /\* 2 \*\* [a-zA-Z(]/g, fix: 'use exponentialBackoff of lib/backoff.ts', except: ['lib/backoff.ts'] },
  {
    pattern: /try \{\s+return JSON\.parse\([^\n]*\);\s+\} catch \{/g,
    fix: 'use parseJson of lib/json.ts',
    except: ['lib/json.ts'],
  },
  {
    pattern: /\.(?:split|lastIndexOf)\('#'\)/g,
    fix: 'use parseIssueSubject of protocols/repositories/subject-name.ts',
    // Its stored keys must stay the same for subjects that are not issues.
    except: ['roles/replica/tables/usage.ts'],
  },
  { pattern: /\.slice\(0, [^\n`]*\}…`/g, fix: 'use truncate of lib/truncate.ts', except: ['lib/truncate.ts'] },
  { pattern: /=== 1 \? '' : 's'|!== 1 \? 's' : ''|> 1 \? 's' : ''/g, fix: 'use plural of lib/plural.ts' },
  { pattern: /startsWith\('data:'\)/g, fix: 'parse server-sent events with eventsource-parser' },
  {
    pattern: /\bredact\?:|\b(?:redact|Redact) = maskSecrets|\?\? maskSecrets/g,
    fix: "make redact required: a fallback silently stops masking the node's own secrets",
  },
  {
    pattern: /[=!]== (?:'[a-z-]+-general'|DEVELOPER\b)|\.includes\((?:'[a-z-]+-general'|DEVELOPER)\)/g,
    fix: 'test a trait with hasTrait of protocols/generals.ts',
  },
  {
    pattern: /\.\.\.\(([\w.?#]+) !== undefined && \{ (?:\w+: )?\1 \}\)|\.exactOptional\(\)/g,
    fix: 'let the property be undefined, or use omitUndefined of lib/omit-undefined.ts',
  },
  {
    pattern: /\b(?:fix|problem|degraded|summary)\??\.(?:includes|startsWith|endsWith|match)\(['"`/][^\n]*?\w \w/g,
    fix: 'compare a code or a field, not a sentence; what releases wrote is parsed in a legacy.ts',
    // They read messages of age and git, which have no codes.
    except: ['daemon/adapters/backup/age.ts', 'daemon/adapters/git/reader/grep.ts'],
    isLegacy: true,
  },
  {
    pattern: /\bcompat:(?! \d+\.\d+\.\d+\b)/g,
    fix: 'name the newest version that needs the code: `// compat: VERSION`',
  },
  {
    pattern: new RegExp(`${COMMENT_START}(?!.*compat:).*\\b(?:older|earlier) builds?\\b`, 'gim'),
    fix: 'mark code for older versions with `// compat: VERSION`',
  },
  {
    pattern:
      /(?<![\w-])(?:mend(?:s|ed)?|owed(?!')|anew|house rules|(?:is|are|was|were) told|under way|goes on|switch(?:es|ed)? (?:on|off))(?![\w-])/gi,
    fix: 'use the term of the glossary in CONTRIBUTING.md',
    isLegacy: true,
  },
];

/** Returns a message for each place in a file that has one of the idioms. */
export function findIdioms(file: string, text: string): string[] {
  const applies = ({ except = [], isLegacy }: Idiom) =>
    !except.some((path) => file.startsWith(path)) && !(isLegacy && file.endsWith('/legacy.ts'));
  return IDIOMS.filter(applies).flatMap(({ pattern, fix }) =>
    [...text.matchAll(pattern)].map(({ index }) => `${file}:${text.slice(0, index).split('\n').length} ${fix}`),
  );
}
