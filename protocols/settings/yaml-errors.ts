import type { ErrorCode, YAMLError } from 'yaml';

/** Replaces those messages of the `yaml` package that quote the text, which may be a secret. */
const MESSAGES: Partial<Record<ErrorCode, string>> = {
  BAD_ALIAS: 'has a value that starts with *: quote it',
  BAD_DIRECTIVE: 'starts with %, which YAML reads as a directive: quote it',
  BAD_DQ_ESCAPE: 'has a \\ in double quotes that is not a valid escape in YAML: use single quotes',
  BAD_SCALAR_START: 'has a value that starts with a reserved YAML character: quote it',
  BLOCK_AS_IMPLICIT_KEY:
    'is not valid YAML: quote a value that contains ": ", and check the indentation of the next line',
  MULTIPLE_DOCS: 'starts a second YAML document: remove the ---',
  TAB_AS_INDENT: 'is indented with a tab: use spaces',
  TAG_RESOLVE_FAILED: 'has a value that starts with !, which YAML reads as a tag: quote it',
  UNEXPECTED_TOKEN: 'is not valid YAML: quote values that contain quotes, brackets, commas or #',
};

/** Matches `host:127.0.0.1` on a line of its own, but not a URL like http://… */
const NO_SPACE = /^\s*(?:- +)*([A-Za-z]\w*):[^\s/]/;

/** Matches a value like a cron expression or a glob, whose `*` is not followed by the name of an anchor. */
const BARE_STAR = /(?:^\s*(?:- +)*|:\s+|[[,]\s*)\*(?!\w)/;

/** Describes the problem of a line without repeating its value. @param line its text */
export function describeYamlError({ code, message }: YAMLError, line: string): string {
  if (line.startsWith('```')) return 'is a Markdown code fence: remove it';
  if (/(?! )\p{Zs}/u.test(line)) return 'has a no-break space: use a plain one';
  const key = code === 'TAB_AS_INDENT' ? undefined : NO_SPACE.exec(line)?.[1];
  if (key !== undefined) return describeMissingSpace(key);
  const cause =
    code !== 'TAB_AS_INDENT' && BARE_STAR.test(line.replaceAll(/"[^"]*"|'[^']*'/g, '""')) ? 'BAD_ALIAS' : code;
  return MESSAGES[cause] ?? `is not valid YAML: ${firstLine(message)}`;
}

export function describeMissingSpace(name: string): string {
  return `needs a space after "${name}:"`;
}

function firstLine(text: string): string {
  return text.split('\n', 1)[0]?.replace(/ at line \d+, column \d+:?$/, '') ?? text;
}
