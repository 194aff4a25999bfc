import { createPrivateKey } from 'node:crypto';
import { NUL_PROBLEM, REPLACEMENT_CHARACTER } from '#protocols/settings/text.ts';

/**
 * How a secret is used. `text`: any visible text. `password`: text that admits whoever knows it to this node. `token`:
 * sent in an HTTP header, so ASCII only. `private-key`: a PEM key.
 */
export type SecretForm = 'text' | 'password' | 'token' | 'private-key';

export type SecretText = { readonly value: string } | { readonly problem: string };

const PEM = /-----BEGIN [A-Z0-9 ]+-----([\s\S]*)-----END [A-Z0-9 ]+-----/;
/** `OPENAI_API_KEY=…`, `apiKey: …`. A base64 secret may end in `=`, but nothing follows it. */
const ASSIGNMENTS = [
  /^(export\s+|set\s+|\$env:)?[A-Z][A-Z0-9]+(_[A-Z0-9]+)+\s*=\s*[^=\s]/,
  /^(export\s+|set\s+|\$env:)?\w*(key|token|secret|password)\s*(=\s*[^=\s]|:\s+\S)/i,
];
const QUOTED = /^("[^"]*"|'[^']*'|`[^`]*`|[“„”][^“„”]*[“”]|‘[^‘’]*’|«[^«»]*»)$/;
/** Control and format characters, unusual spaces, and bytes that were not text. */
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]|(?! )\p{Zs}/u;

/**
 * Extracts the secret from the text of a file or variable. Strips what cannot be part of it, and reports any other
 * problem without echoing the text.
 */
export function readSecretText(text: string, form: SecretForm = 'text'): SecretText {
  if (text.includes('\0') && !PEM.test(text)) return { problem: `it ${NUL_PROBLEM}` };
  if (form === 'private-key') return extractPrivateKey(text);
  const value = text.trim();
  if (value === '') return { problem: 'it is empty' };
  if (value.startsWith('-----BEGIN ') && PEM.test(value))
    return form === 'token' ? { problem: 'it is a PEM key instead of a token' } : { value };
  const problem = findProblem(value, form);
  return problem === undefined ? { value } : { problem };
}

/** Restores the line breaks of a key that was put on one line, with a literal `\n` or with spaces. */
function extractPrivateKey(text: string): SecretText {
  const [pem, body = ''] = PEM.exec(text) ?? [];
  if (pem === undefined) return { problem: 'it contains no PEM key (-----BEGIN … to -----END …)' };
  const lines = body.split(/(?:\s|\\r|\\n)+/).filter((line) => line !== '');
  const value = [pem.slice(0, pem.indexOf('-----', 5) + 5), ...lines, pem.slice(pem.lastIndexOf('-----END'))].join(
    '\n',
  );
  try {
    createPrivateKey(value);
    return { value };
  } catch {
    return { problem: 'its PEM key is unusable: truncated, protected by a passphrase, or not a private key' };
  }
}

function findProblem(value: string, form: SecretForm): string | undefined {
  const lines = value.split(/\r\n|\r|\n/);
  if (lines.length > 1)
    return `it has ${lines.length} lines${describeLines(lines)}; keep only the secret itself, on one line`;
  if (isAssignment(value)) return 'it looks like NAME=VALUE; keep only the value';
  if (QUOTED.test(value)) return 'it is in quotes; remove them';
  if (value.startsWith('# ')) return 'it is a comment; write the secret instead';
  if (/^\$\{\w+\}$/.test(value)) return 'it is a variable that was not substituted; write the secret instead';
  if (value.includes(REPLACEMENT_CHARACTER)) return 'it is neither UTF-8 nor UTF-16; save it as UTF-8';
  const invisible = INVISIBLE.exec(value);
  if (invisible !== null) return `character ${invisible.index + 1} is invisible; copy the secret again`;
  if (form !== 'token') return undefined;
  if (/^(bearer|token) /i.test(value)) return 'it begins with an authorization scheme; keep only the token itself';
  const nonAscii = value.search(/[^ -~]/);
  return nonAscii === -1
    ? undefined
    : `character ${nonAscii + 1} is not ASCII, which no token contains; copy the secret again`;
}

function describeLines(lines: readonly string[]): string {
  if (lines.some(isAssignment)) return ', like an .env file';
  return lines.some((line) => line.startsWith('#')) ? ', including a comment' : '';
}

function isAssignment(line: string): boolean {
  return ASSIGNMENTS.some((form) => form.test(line));
}
