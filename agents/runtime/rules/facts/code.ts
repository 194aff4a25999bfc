import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { classifyPath } from '../paths.ts';
import type { FactRule, LineFinding, NewLine } from './change.ts';

/** Finds security problems in new code that reviewers easily overlook. */
export const findCodeFacts: FactRule = ({ files }, lines) =>
  files.flatMap((file) => {
    if (!classifyPath(file.path, file.isNamed).has('code')) return [];
    const added = lines.of(file);
    return [...findTlsBypass(file, added), ...findBidiControls(file, added)];
  });

/** Each pattern disables certificate verification in the language of its files. */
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
    'This allows man-in-the-middle attacks. Keep verification enabled, and trust the specific certificate or CA instead.';
  return [
    { severity: 'medium', title: 'TLS certificate verification is disabled', detail, where: path, line: found.line },
  ];
}

/** https://trojansource.codes: these characters change the order in which a line is displayed, but not executed. */
const BIDI_CONTROL = /[\u202A-\u202E\u2066-\u2069]/;

function findBidiControls({ path }: ChangedFile, added: readonly NewLine[]): LineFinding[] {
  const found = added.find(({ text }) => BIDI_CONTROL.test(text));
  if (found === undefined) return [];
  const detail =
    'These characters can make code look different from how it runs. Remove them, or write them as escapes such as `\\u202e`.';
  return [
    {
      severity: 'high',
      title: 'Bidirectional control characters (Trojan Source)',
      detail,
      where: path,
      line: found.line,
    },
  ];
}
