import { plainSecrets } from '../../../text/secrets/redact.ts';
import { kindsOf } from '../paths.ts';
import type { Fact, NewLine, Rule } from './change.ts';

const KEY_BEGINS = /^\W*-----BEGIN (?:[A-Z0-9]+ )*PRIVATE KEY-----/;
const KEY_GOES_ON = /^\W*[A-Za-z0-9+/=]{40,}/;
/** Placeholders that people write instead of a secret. */
const PLACEHOLDER = /example|sample|dummy|fake|placeholder|changeme|your[-_]|x{6}|0{8}|1234567|<[^>]+>|\.\.\./i;

/** Finds secrets in new lines: from now on, everybody who can read the repository has them. */
export const secretFacts: Rule = ({ files }, lines) =>
  files.flatMap((file): Fact[] => {
    const kinds = kindsOf(file.path);
    // Examples in these files look like secrets.
    if (kinds.has('test') || kinds.has('docs') || kinds.has('lock') || kinds.has('generated')) return [];
    const added = lines.of(file);
    return added.flatMap((line, at) => {
      const [kind] = keyAt(added, at) ?? secretsIn(line);
      return kind === undefined ? [] : [secretFact(kind, file.path, line.line)];
    });
  });

function keyAt(added: readonly NewLine[], at: number): readonly string[] | undefined {
  const isKey = KEY_BEGINS.test(added[at]?.text ?? '') && KEY_GOES_ON.test(added[at + 1]?.text ?? '');
  return isKey ? ['a private key'] : undefined;
}

/** Every secret has one. Most lines do not, and need no closer look. */
const LONG_WORD = /[\w+/=.~-]{16}/;

function secretsIn({ text }: NewLine): readonly string[] {
  const isWorthIt = LONG_WORD.test(text) && /\d/.test(text) && !PLACEHOLDER.test(text);
  return isWorthIt ? plainSecrets(text, (same) => same) : [];
}

function secretFact(kind: string, where: string, line: number): Fact {
  const detail =
    'Anybody who can read the repository can use it, even after the line is gone. Revoke it, then remove it.';
  return { severity: 'high', title: `This line has the form of ${kind}`, detail, where, line };
}
