import { replaceLongWords } from '#protocols/secrets/long-words.ts';
import { PRIVATE_KEY_KIND, replacePrivateKeys } from '#protocols/secrets/private-keys.ts';
import { EXAMPLE_KINDS } from '#protocols/secrets/secret-patterns.ts';
import { parseDiffLines } from '#roles/text/diff/lines.ts';
import { detectSecretKinds } from '#roles/text/secrets/redact.ts';
import { classifyPath } from '../paths.ts';
import type { FactRule, LineFinding, NewLine } from './change.ts';

const KEY_HEADER = /-----BEGIN |Private-Lines: /;
const KEY_DATA = /[A-Za-z0-9+/]{40,}/g;
/** What people write into a token that is not real. Elsewhere in the line, it says nothing about the token. */
const PLACEHOLDER = /example|sample|dummy|fake|placeholder|changeme|your[-_]|x{6}|0{8}|1234567|\.\.\./i;

/** Finds hardcoded secrets in new lines. */
export const findSecretFacts: FactRule = ({ files }, lines) =>
  files.flatMap((file): LineFinding[] => {
    const kinds = classifyPath(file.path, file.isNamed);
    // Examples in these files look like secrets.
    if (kinds.has('test') || kinds.has('docs') || kinds.has('lock') || kinds.has('generated')) return [];
    const added = lines.of(file);
    const keys = findPrivateKeys(file.patch ?? '', added);
    const others = added.flatMap((line) => {
      const [kind] = keys.has(line.line) ? [] : detectSecrets(line);
      return kind === undefined ? [] : [toSecretFact(kind, file.path, line.line)];
    });
    return [...[...keys].map((line) => toSecretFact(PRIVATE_KEY_KIND, file.path, line)), ...others];
  });

/** Returns the first line of each key that has data in a new line. The header of a replaced key is not new. */
function findPrivateKeys(patch: string, added: readonly NewLine[]): ReadonlySet<number> {
  const headers = new Set<number>();
  if (!KEY_HEADER.test(patch)) return headers;
  const rows = parseDiffLines(patch).flatMap(({ text, line }) =>
    line === undefined ? [] : { text: text.slice(1), line },
  );
  const masked = replacePrivateKeys(rows.map(({ text }) => text).join('\n'), () => '[key]').split('\n');
  const newLines = new Set(added.map(({ line }) => line));
  let header: number | undefined;
  for (const [index, { text, line }] of rows.entries()) {
    if (KEY_HEADER.test(text)) header = line;
    const rest = masked[index] ?? text;
    const hasData = rest !== text && text.match(KEY_DATA)?.some((data) => !rest.includes(data));
    if (hasData && newLines.has(line)) headers.add(header ?? line);
  }
  return headers;
}

/** Cheap prefilter: every secret contains one, and most lines do not. */
const LONG_TOKEN = /[\w+/=.~-]{16}/;

function detectSecrets({ text }: NewLine): readonly string[] {
  if (!LONG_TOKEN.test(text) || !/\d/.test(text)) return [];
  const withoutShortened = replaceLongWords(text, (word) => (word.endsWith('...') ? 'x' : word));
  const kinds = detectSecretKinds(withoutShortened, (secret) => PLACEHOLDER.test(secret));
  return kinds.filter((kind) => !EXAMPLE_KINDS.has(kind));
}

function toSecretFact(kind: string, where: string, line: number): LineFinding {
  const detail =
    'Anybody who can read the repository can use it, and it stays in the git history. Revoke it, then remove it from the code.';
  return { severity: 'high', title: `Hardcoded secret that looks like ${kind}`, detail, where, line };
}
