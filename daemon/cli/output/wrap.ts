/** Breaks a text at spaces into lines of at most `width` characters; a longer word gets its own line. */
export function wrap(text: string, width: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(' ').filter(Boolean)) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= width) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}

/** Wraps a text after a mark, with a hanging indent of the mark's length. */
export function wrapHanging(mark: string, markLength: number, text: string, width: number): string[] {
  const lines = wrap(text, Math.max(30, width - markLength));
  return lines.map((line, i) => (i === 0 ? mark : ' '.repeat(markLength)) + line);
}
