import type { ChangedFile } from '../../../ports/forge/forge.ts';
import { classifyPath } from '../paths.ts';
import type { FactRule, LineFinding, NewLine } from './change.ts';

/** Finds effects of new code that its readers may overlook. */
export const findCodeFacts: FactRule = ({ files }, lines) =>
  files.flatMap((file) => {
    if (!classifyPath(file.path).has('code')) return [];
    const added = lines.of(file);
    return [...findTlsBypass(file, added), ...findBidiControls(file, added)];
  });

/** Each pattern alone turns certificate checks off, in the language of its file. */
const TLS_BYPASS_PATTERNS: readonly (readonly [files: RegExp, form: RegExp])[] = [
  [/\.[cm]?[jt]sx?$/, /^[^/*]*\brejectUnauthorized\s*:\s*false\b/],
  [/\.[cm]?[jt]sx?$/, /^\s*process\.env(?:\.|\[['"])NODE_TLS_REJECT_UNAUTHORIZED(?:['"]\])?\s*=\s*['"]?0/],
  [/\.go$/, /^[^/]*\bInsecureSkipVerify\s*[:=]\s*true\b/],
  [/\.py$/, /^[^#]*\b(?:requests|httpx)\.\w+\([^#]*\bverify\s*=\s*False\b/],
];

function findTlsBypass({ path }: ChangedFile, added: readonly NewLine[]): LineFinding[] {
  const patterns = TLS_BYPASS_PATTERNS.filter(([files]) => files.test(path)).map(([, pattern]) => pattern);
  const found = added.find(({ text }) => patterns.some((pattern) => pattern.test(text)));
  if (found === undefined) return [];
  const detail =
    'Anybody on the network path can impersonate the server. Trust the one certificate that is meant instead.';
  return [{ severity: 'medium', title: 'Certificates are not checked here', detail, where: path, line: found.line }];
}

/** https://trojansource.codes: these characters change the order in which a line is displayed, but not executed. */
const BIDI_CONTROL = /[\u202A-\u202E\u2066-\u2069]/;

function findBidiControls({ path }: ChangedFile, added: readonly NewLine[]): LineFinding[] {
  const found = added.find(({ text }) => BIDI_CONTROL.test(text));
  if (found === undefined) return [];
  const detail =
    'It contains characters that change the direction of text. Write them as escapes, like `\\u202e`, or remove them.';
  return [
    {
      severity: 'high',
      title: 'This line runs in another order than it is shown',
      detail,
      where: path,
      line: found.line,
    },
  ];
}
