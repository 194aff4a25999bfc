import type { LineSpan } from '#roles/text/diff/hunks.ts';

/** Recognises definitions by their first line and their extent by indentation, which needs no grammar to be loaded. */

export interface Definition {
  readonly name: string;
  /** `value`: a constant or variable that other files can use. */
  readonly kind: 'function' | 'type' | 'value';
}

export interface Language {
  /** Selects the rules for imports and for the visibility of names. */
  readonly family: 'javascript' | 'python' | 'go' | 'rust' | 'other';
  /** Extensions of files that can use each other's definitions. */
  readonly extensions: readonly string[];
  /** The first that matches a line counts; its group is the name. */
  readonly forms: readonly (readonly [Definition['kind'], RegExp])[];
  /** Matches the first line of a definition that other files cannot use. */
  readonly local?: RegExp;
}

const LANGUAGES: readonly Language[] = [
  {
    family: 'javascript',
    extensions: ['ts', 'tsx', 'mts', 'cts', 'js', 'jsx', 'mjs', 'cjs', 'vue', 'svelte', 'es6'],
    forms: [
      ['function', /^\s*(?:(?:export|default|declare|async) )*function\b[ *]*([\w$]+)/],
      ['type', /^\s*(?:(?:export|default|declare|abstract|const) )*(?:class|interface|enum) ([\w$]+)/],
      ['type', /^(?:export )?type ([\w$]+)(?:<| =)/],
      [
        'function',
        /^\s*(?:export )?(?:const|let|var) ([\w$]+)(?:: [^=]+)? = (?:async )?(?:function\b|(?:<[^(]*>)?\((?:\{?$|.*=>)|[\w$]+ =>)/,
      ],
      ['function', /^\s*(?:[\w$]+\.)*(?:exports|prototype)\.([\w$]+) = /],
      ['value', /^(?:export )?(?:const|let|var) ([\w$]+)/],
      ['function', /^\s+(?:(?:public|private|protected|static|override|async|get|set) )+\*?(#?[\w$]+)(?:<.*>)?\(/],
      ['function', /^\s+\*?(#?[\w$]+)(?:<.*>)?\((?![^)]*\bfunction\b)(?:[^'"`]*| *\w+[^()]*)\)(?:: .+)? \{$/],
      [
        'function',
        /^\s+(?:(?:public|private|protected|static|readonly) )*(#?[\w$]+)(?: =|:) (?:async )?(?:function\b|\(.*=> \{$)/,
      ],
    ],
    local: /^\s*(?:private |(?:(?:static|async|readonly) )*#)|^\s+(?:const|let|var) /,
  },
  {
    family: 'python',
    extensions: ['py', 'pyi'],
    forms: [
      ['function', /^\s*(?:async )?def (\w+)/],
      ['type', /^\s*class (\w+)/],
      ['value', /^([A-Za-z]\w*)(?:: [^=]+)? = /],
    ],
  },
  {
    family: 'go',
    extensions: ['go'],
    forms: [
      ['function', /^func (?:\([^)]*\) )?(\w+)/],
      ['type', /^type (\w+)/],
      ['value', /^(?:var|const) (\w+)/],
    ],
  },
  {
    family: 'other',
    extensions: ['rb', 'rake', 'erb', 'haml', 'slim'],
    forms: [
      ['function', /^\s*(?:(?:private|protected) )?def (?:self\.)?(\w+)/],
      ['type', /^\s*(?:class|module) (?:\w+::)*([A-Z]\w*)/],
      ['value', /^\s*([A-Z]\w*) = /],
    ],
  },
  {
    family: 'rust',
    extensions: ['rs'],
    forms: [
      ['function', /^\s*(?:(?:pub(?:\([^)]*\))?|default|const|async|unsafe|extern(?: "\w+")?) )*fn (\w+)/],
      ['type', /^\s*(?:pub(?:\([^)]*\))? )?(?:struct|enum|trait|union|type) (\w+)/],
      ['value', /^\s*pub(?:\([^)]*\))? (?:const|static) (?:mut )?(\w+)/],
    ],
  },
  ...[
    ['java', 'kt', 'kts', 'scala', 'groovy'],
    ['c', 'h', 'cc', 'cpp', 'cxx', 'hh', 'hpp', 'm', 'mm'],
    ['cs'],
    ['php'],
    ['swift'],
    ['dart'],
  ].map(
    (extensions): Language => ({
      family: 'other',
      extensions,
      forms: [
        [
          'type',
          /^\s*(?:[a-z]+ )*(?:class|interface|enum|struct|record|trait|object|protocol) (\w+)(?: *$| *[{:<(]| (?:extends|implements|final)\b)/,
        ],
        ['function', /^\s*(?:[a-z]+ )*(?:fun|func|function|def) (?:<[^>]*> )?(?:\w+\.)?(\w+)/],
        ['value', /^(?:#define |\s*public (?:static final|const) \S+ )(\w+)/],
        // A type, a name and a parenthesis: a call has no type before it.
        [
          'function',
          /^\s*(?!(?:return|new|throw|else|await|yield|case|goto|assert|delete|try|if|for|while)\b)(?:[\w<[][\w.:<>[\],?*&]* +|\? ){1,10}[*&]*(?:\w+::)*(\w+) ?\((?:[^;]*|.*\{.*\})$/,
        ],
        ['function', /^(?:\w+::)*([a-z_]\w*)\([^;]*$/],
      ],
      local: /^\s*private /,
    }),
  ),
];

/** Statements that look like the definition of a method. */
const KEYWORDS: ReadonlySet<string> = new Set([
  'if',
  'for',
  'foreach',
  'while',
  'switch',
  'catch',
  'with',
  'function',
  'return',
  'synchronized',
  'using',
]);
/** Longer lines are data, and would make the patterns slow. */
const MAX_LINE_CHARS = 300;
/** How far to search for the start or the end of a definition. */
const MAX_SEARCH_LINES = 1_000;
const MAX_SIGNATURE_LINES = 12;
/** Blank lines, comments, directives and labels: their indentation means nothing. */
const OUTSIDE_STRUCTURE = /^\s*(?:$|\/\/|\/\*|\*(?: |\/|$)|#(?: |$|if|el|endif))|^\w+:\s*$/;
/** Continues what an earlier line with the same indentation began, such as a long list of parameters. */
const CONTINUATION = /^\s*(?:[)\]{>]|\}.*[{(:,]\s*$|(?:where|rescue|ensure)\b)/;
const CLOSING = /^\s*(?:[)\]}]|end\b)/;
/** The end of a line that opens a function without a name. */
const CALLBACK = /(?:(?:=>|->) *[{(]?|\bfunc(?:tion)?\b.*\{|\bdo(?: \|.*\|)?)$/;
/** The end of a line that opens a block at the top level. */
const OPENING = /[{[(:=]\s*$/;
const HEREDOC = /<<[-~<]?['"]?[A-Z]/;
const MAX_STRING_LINES = 200;

export function detectLanguage(path: string): Language | undefined {
  const extension = path.slice(path.lastIndexOf('.') + 1);
  return LANGUAGES.find(({ extensions }) => extensions.includes(extension));
}

export function parseDefinition(line: string, { forms }: Language): Definition | undefined {
  const start = line.slice(0, MAX_LINE_CHARS).trimEnd();
  for (const [kind, form] of forms) {
    const name = form.exec(start)?.[1];
    if (name !== undefined && !KEYWORDS.has(name)) return { name, kind };
  }
  return undefined;
}

export interface PlacedDefinition extends Definition {
  /** Index of its first line. */
  readonly start: number;
  /** Whether the queried line is part of its parameter list. */
  readonly isInSignature: boolean;
}

/** Returns the definitions around a line that has, or had, the index `at`; the innermost first. */
export function findEnclosing(
  lines: readonly string[],
  at: number,
  text: string,
  language: Language,
): PlacedDefinition[] {
  return listBlockStarts(lines, at, text).flatMap((start, depth) => {
    const definition = parseDefinitionAt(lines, start, language);
    if (definition === undefined) return [];
    // Only the parameters of a definition can lie directly between it and the line.
    const isInSignature = depth === 0 && /(?:\(\{?|,)$/.test(lines[start]?.trimEnd() ?? '');
    return [{ ...definition, start, isInSignature: isInSignature && definition.kind === 'function' }];
  });
}

/** The class, object or function to which a definition belongs. */
export interface Owner {
  /** Empty if it is unknown. */
  readonly name: string;
  /** False for a function, an object or a callback, whose definitions can be used without a qualifier. */
  readonly isType: boolean;
}

/** A receiver of Go, a prototype of JavaScript, or the class before a method of C++. */
const OWNER_IN_LINE = /^func \((?:\w+ )?\*?(\w+)|(\w+)\.prototype\.|^[^(=]*\b([A-Z]\w*)::\w+ ?\(/;
const IMPLEMENTATION = /^\s*(?:(?:unsafe )?impl(?:<.*?>)?(?: .* for)?|extension) (?:\w+::)*(\w+)/;

/** Returns undefined if the definition at the index `start` is at the top level, or only in a namespace. */
export function findOwner(lines: readonly string[], start: number, language: Language): Owner | undefined {
  const readLine = (index: number) => (lines[index] ?? '').slice(0, MAX_LINE_CHARS);
  const inLine = OWNER_IN_LINE.exec(readLine(start))?.slice(1).find(Boolean);
  if (inLine !== undefined) return { name: inLine, isType: true };
  const blocks = listBlockStarts(lines, start, readLine(start));
  for (const block of blocks) {
    const implemented = IMPLEMENTATION.exec(readLine(block))?.[1];
    if (implemented !== undefined) return { name: implemented, isType: true };
    const definition = parseDefinitionAt(lines, block, language);
    if (definition !== undefined) return { name: definition.name, isType: definition.kind === 'type' };
  }
  // The class may start too far above.
  if (measureIndent(readLine(blocks.at(-1) ?? start)) > 0) return { name: '', isType: true };
  const isNested = language.family === 'javascript' && measureIndent(readLine(start)) > 0;
  return isNested && !readLine(start).includes('exports.') ? { name: '', isType: false } : undefined;
}

export interface FunctionSpan extends LineSpan {
  /** Index of the line after its signature. */
  readonly bodyStart: number;
  readonly isNamed: boolean;
  /** A `do` block, which outside a function groups declarations. */
  readonly isBlock: boolean;
}

/**
 * Returns the functions and callbacks that contain a line, which has or had the index `at`; the innermost first. Returns
 * undefined if the indentation does not show them.
 */
export function findFunctions(
  lines: readonly string[],
  at: number,
  text: string,
  language: Language,
): FunctionSpan[] | undefined {
  const blocks = listBlockStarts(lines, at, text);
  const functions = [...(lines[at] === text ? [at] : []), ...blocks].flatMap((start) => {
    const isNamed = parseDefinitionAt(lines, start, language)?.kind === 'function';
    if (!isNamed && !CALLBACK.test((lines[start] ?? '').slice(0, MAX_LINE_CHARS).trimEnd())) return [];
    const isBlock = !isNamed && /\bdo(?: \|.*\|)?\s*$/.test((lines[start] ?? '').slice(0, MAX_LINE_CHARS));
    return [{ start, end: findEnd(lines, start), bodyStart: findBodyStart(lines, start), isNamed, isBlock }];
  });
  if (functions.length > 0) return functions;
  const top = blocks.at(-1);
  // A line of a multi-line string can look like the top level.
  const isTopReached =
    measureIndent(lines[top ?? -1] ?? text) === 0 &&
    (top === undefined || OPENING.test(lines[top] ?? '') || parseDefinitionAt(lines, top, language) !== undefined) &&
    !endsInString(lines.slice(Math.max(0, (top ?? at) - MAX_STRING_LINES), top ?? at), false);
  // A block with parameters may be a function in a form that is not recognised.
  const isUnclear = (start: number) => lines[start]?.includes(')') && !parseDefinitionAt(lines, start, language);
  return isTopReached && !blocks.some(isUnclear) ? [] : undefined;
}

/** @param isSuspect also counts the forms that often occur without opening a string */
function endsInString(lines: readonly string[], isSuspect: boolean): boolean {
  const code = lines.filter(isCode).join('\n');
  const isOpen = (quote: string) => code.split(quote).length % 2 === 0;
  return ['`', '"""', "'''"].some(isOpen) || (isSuspect && (isOpen('"') || HEREDOC.test(code)));
}

/** Returns the indexes of the lines that open the blocks around a line; the innermost first. */
function listBlockStarts(lines: readonly string[], at: number, text: string): number[] {
  const starts: number[] = [];
  const toLimit = (line: string) => measureIndent(line) + (CONTINUATION.test(line) ? 1 : 0);
  let limit = toLimit(text) + (/^\s*(?:\}|end\b)/.test(text) ? 1 : 0);
  for (let index = at - 1; index >= Math.max(0, at - MAX_SEARCH_LINES) && limit > 0; index -= 1) {
    const line = lines[index] ?? '';
    if (measureIndent(line) >= limit || OUTSIDE_STRUCTURE.test(line)) continue;
    starts.push(index);
    limit = toLimit(line);
  }
  return starts;
}

/** Also recognises a method whose parameters are on the following lines. */
export function parseDefinitionAt(lines: readonly string[], start: number, language: Language): Definition | undefined {
  return parseDefinition(lines[start] ?? '', language) ?? parseWrappedMethod(lines, start, language);
}

/** A signature continues while its lines end with an open bracket or a comma, or the next line closes the list. */
function findBodyStart(lines: readonly string[], start: number): number {
  const signature = lines.slice(start, start + MAX_SIGNATURE_LINES);
  const last = signature.findIndex(
    (line, index) => !/(?:\(\{?|,)$/.test(line.trimEnd()) && !CONTINUATION.test(signature[index + 1] ?? ''),
  );
  return start + (last < 0 ? signature.length : last + 1);
}

/** `name(` alone may start a call or a method definition: the line with the closing parenthesis decides. */
function parseWrappedMethod(lines: readonly string[], start: number, language: Language): Definition | undefined {
  const first = (lines[start] ?? '').trimEnd();
  if (!first.endsWith('(')) return undefined;
  const closing = lines.slice(start + 1, start + 30).find((line) => measureIndent(line) <= measureIndent(first));
  return closing === undefined ? undefined : parseDefinition(first + closing.trim(), language);
}

/**
 * Returns the index after the last line of the definition at `start`; infinity if that is too far to search, or
 * if a multi-line string hides it.
 */
export function findEnd(lines: readonly string[], start: number): number {
  const indent = measureIndent(lines[start] ?? '');
  let last = start;
  for (let index = start + 1; index < lines.length; index += 1) {
    if (index > start + MAX_SEARCH_LINES) return Number.POSITIVE_INFINITY;
    const line = lines[index] ?? '';
    if (OUTSIDE_STRUCTURE.test(line)) continue;
    const isInside = measureIndent(line) > indent || CONTINUATION.test(line);
    if (isInside || (measureIndent(line) === indent && CLOSING.test(line))) last = index;
    if (!isInside) break;
  }
  const isClosed = measureIndent(lines[last] ?? '') === indent && CLOSING.test(lines[last] ?? '');
  return endsInString(lines.slice(start, last + 1), !isClosed) ? Number.POSITIVE_INFINITY : last + 1;
}

/** Whether a line is neither blank nor a comment. */
export function isCode(line: string): boolean {
  return !OUTSIDE_STRUCTURE.test(line);
}

function measureIndent(line: string): number {
  return line.search(/[^ \t]|$/);
}
