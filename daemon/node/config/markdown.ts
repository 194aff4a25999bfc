/** A code span, a page of the manual, a URL, a flag, a variable or braces, or a character that Markdown would interpret. */
const TOKEN =
  /(`[^`]*`)|\bdocs\/([\w/-]+\.md(?:#[\w-]+)?)|(https?:\/\/[^\s,;)]*[^\s,;).]|(?<![\w-])--[a-z][a-z-]*|\$[A-Z_]+|\{[^{}`]*\})|[*<]/g;

/** Converts a text for the terminal to Markdown for a page in docs/. */
export function toMarkdown(text: string): string {
  return text.replaceAll(TOKEN, (match, span?: string, page?: string, literal?: string) => {
    if (page !== undefined) return `[${page}](${page})`;
    if (literal !== undefined) return inlineCode(literal);
    return span ?? `\\${match}`;
  });
}

export function renderTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const lines = [head, head.map(() => '---'), ...rows];
  return lines.map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`).join('\n');
}

export function inlineCode(text: string): string {
  return `\`${text}\``;
}
