/** Sanitizes a model's text for commit messages, titles and descriptions (T7). Every visible character stays. */

import { parseRepositoryName } from '#protocols/repositories/repository-name.ts';
import { findCodeBlocks, splitLines } from '#roles/text/markdown/code.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { defuse, restorePackageNames, ZERO_WIDTH_SPACE } from './active-syntax.ts';
import { renderBlocks } from './outgoing.ts';

/** Removes hidden characters and masks secrets, in this order, because such a character can split a secret. */
export function cleanText(text: string, redact: Redact): string {
  return redact(cleanPlain(text).value).trim();
}

/** Returns `cleanText` on one line. */
export function cleanLine(text: string, redact: Redact): string {
  return cleanText(text, redact).replaceAll(/\s+/g, ' ');
}

/** Defuses a clean commit message or title for a repository. Backticks do not make code there. Truncate it first. */
export function defusePlain(text: string, repository: string): string {
  const lines = splitLines(text);
  const blocks = findCodeBlocks(lines);
  const isCode = (line: number) => blocks.some(({ from, to }) => from <= line && line < to);
  const defused = lines.map((line, at) => (isCode(at) ? line : defuse(line, 'plain'))).join('\n');
  const restored = restorePackageNames(defused, parseRepositoryName(repository).owner);
  // `withTrailer` would delete an HTML comment, and join the text around it.
  return defuse(restored, 'commit').replaceAll('<!--', `<${ZERO_WIDTH_SPACE}!--`);
}

/** Renders text for the description of a pull request, which becomes a commit message when that is squashed. */
export function renderDescription(text: string, redact: Redact): string {
  return defuse(renderBlocks(cleanPlain(text).value, redact), 'commit');
}
