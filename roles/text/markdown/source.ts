import { normalizeNewlines } from '#protocols/settings/text.ts';
import { type CleanResult, cleanPlain } from './untrusted.ts';

const CODE = /```[\s\S]*?(?:```|$)|`[^`\n]*`/g;
const CODE_OR_COMMENT = new RegExp(`${CODE.source}|<!--[\\s\\S]*?(?:(-->)|$)`, 'g');

/**
 * Cleans Markdown that people read as source, such as rules for agents: a tag is text there. Only invisible characters
 * and what is commented out are removed.
 */
export function cleanSource(markdown: string): CleanResult {
  let comment = 0;
  const text = normalizeNewlines(markdown).replaceAll(CODE_OR_COMMENT, (match, end?: string) => {
    if (end === undefined) return match;
    comment += 1;
    return '';
  });
  const { value, removed } = cleanPlain(text.trim());
  return { value, removed: { ...removed, ...(comment > 0 && { comment }) } };
}

export function stripCode(markdown: string): string {
  return markdown.replaceAll(CODE, '');
}
