import type { Literal, Syntax } from '#roles/ports/code/syntax.ts';
import { parseDiffLines } from '#roles/text/diff/lines.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { type Redact, splitAtMasks } from '#roles/text/secrets/redact.ts';

export type FileTexts = { readonly content?: string; readonly patch?: string };

/** Cleans and masks a changed file, so that a program stays valid and the patch shows the same lines as the content. */
export async function maskFile(path: string, file: FileTexts, redact: Redact, syntax?: Syntax): Promise<FileTexts> {
  const [text = '', patch = ''] = [file.content, file.patch].map((each) => each && cleanPlain(each).value);
  const masked = redact(text);
  const literals = masked === text ? undefined : await syntax?.findLiterals(path, text);
  const content = literals === undefined ? masked : confineMasks(text, masked, literals, redact);
  const [lines, maskedLines, maskedRows] = [text.split('\n'), content.split('\n'), redact(patch).split('\n')];
  const rows = parseDiffLines(patch).map(({ text: row, line = 0 }, index) => {
    const [sign, maskedRow = ''] = [row.charAt(0), maskedRows[index]];
    if (row !== '' && row.slice(1) === lines[line - 1]) return sign + maskedLines[line - 1];
    // A mask may have taken the sign for the first character of a token.
    return maskedRow.startsWith(sign) ? maskedRow : sign + maskedRow;
  });
  return { content: file.content && content, patch: file.patch && rows.join('\n') };
}

/** A program holds its secrets in literals and comments, so masks apply only there, and the code around them returns. */
function confineMasks(text: string, masked: string, literals: readonly Literal[], redact: Redact): string {
  // One letter for each character: code, number or text.
  const kinds = Buffer.alloc(text.length, 'c');
  for (const { from, to, isNumber } of literals) kinds.fill(isNumber ? 'n' : 't', from, to);
  const code = text.replace(/\w+/g, (word, at: number) => (kinds.toString('latin1', at, at + 1) === 'c' ? word : ''));
  // A string may name a class of the file, as in Python's `__all__` or in a type annotation.
  const classes = new Set(code.match(/\b[A-Z]\w*[A-Z][a-z]\w*/g));

  const [first = '', ...parts] = splitAtMasks(masked);
  let [result, from, maskAt] = [first, first.length, first.length];
  for (const [index, part] of parts.entries()) {
    const to = index === parts.length - 1 ? text.length - part.length : text.indexOf(part, from + 1);
    // One mask has replaced a part of another.
    if (to < from || !text.startsWith(part, to)) return masked;
    const [mask, value] = [masked.slice(maskAt, masked.indexOf(']', maskAt) + 1), text.slice(from, to)];
    // A token that lacks its quotes may parse as a name, and is a secret all the same.
    const isSecretAlone = redact(value) !== value;
    const confined = kinds.toString('latin1', from, to).replace(/c+|n+|t+/g, (run, at: number) => {
      const piece = value.slice(at, at + run.length);
      if (run[0] === 'c') return isSecretAlone ? piece.replace(/\w+/g, 'masked') : piece;
      // A backslash at the end escapes what follows.
      return run[0] === 'n' ? '0' : piece.replace(/^.*[^\\]/s, mask);
    });
    result += (classes.has(value) && !isSecretAlone ? value : confined) + part;
    [from, maskAt] = [to + part.length, maskAt + mask.length + part.length];
  }
  return result;
}
