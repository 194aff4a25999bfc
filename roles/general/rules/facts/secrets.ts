import { detectBlockedSecrets } from '../../../text/secrets/redact.ts';
import { classifyPath } from '../paths.ts';
import type { FactRule, LineFinding, NewLine } from './change.ts';

const KEY_HEADER = /^\W*-----BEGIN (?:[A-Z0-9]+ )*PRIVATE KEY-----/;
const KEY_BODY = /^\W*[A-Za-z0-9+/=]{40,}/;
/** Placeholders that people write instead of a secret. */
const PLACEHOLDER = /example|sample|dummy|fake|placeholder|changeme|your[-_]|x{6}|0{8}|1234567|<[^>]+>|\.\.\./i;

/** Finds hardcoded secrets in new lines. */
export const findSecretFacts: FactRule = ({ files }, lines) =>
  files.flatMap((file): LineFinding[] => {
    const kinds = classifyPath(file.path);
    // Examples in these files look like secrets.
    if (kinds.has('test') || kinds.has('docs') || kinds.has('lock') || kinds.has('generated')) return [];
    const added = lines.of(file);
    return added.flatMap((line, index) => {
      const [kind] = detectPrivateKey(added, index) ?? detectSecrets(line);
      return kind === undefined ? [] : [toSecretFact(kind, file.path, line.line)];
    });
  });

function detectPrivateKey(added: readonly NewLine[], index: number): readonly string[] | undefined {
  const isKey = KEY_HEADER.test(added[index]?.text ?? '') && KEY_BODY.test(added[index + 1]?.text ?? '');
  return isKey ? ['a private key'] : undefined;
}

/** Cheap prefilter: every secret contains one, and most lines do not. */
const LONG_TOKEN = /[\w+/=.~-]{16}/;

function detectSecrets({ text }: NewLine): readonly string[] {
  const isCandidate = LONG_TOKEN.test(text) && /\d/.test(text) && !PLACEHOLDER.test(text);
  return isCandidate ? detectBlockedSecrets(text, (same) => same) : [];
}

function toSecretFact(kind: string, where: string, line: number): LineFinding {
  const detail =
    'Anybody who can read the repository can use it, and it stays in the git history. Revoke it, then remove it from the code.';
  return { severity: 'high', title: `Hardcoded secret that looks like ${kind}`, detail, where, line };
}
