import MarkdownIt from 'markdown-it';

export interface Section {
  /** Empty for the text before the first heading. */
  readonly heading: string;
  /** From 1; 0 for the text before the first heading. */
  readonly level: number;
  /** Index of its first line. */
  readonly line: number;
  /** From its heading to the next one of any level. */
  readonly text: string;
}

const PARSER = new MarkdownIt('commonmark').disable('inline');

/** Splits Markdown with LF line ends at its headings. Joined with line ends, the texts are the input. */
export function splitSections(markdown: string): Section[] {
  const lines = markdown.split('\n');
  const starts = PARSER.parse(markdown, {}).flatMap(({ type, tag, level, map }, index, tokens) =>
    type === 'heading_open' && level === 0 && map !== null
      ? [{ heading: tokens[index + 1]?.content ?? '', level: Number(tag.slice(1)), line: map[0] }]
      : [],
  );
  if (starts[0]?.line !== 0) starts.unshift({ heading: '', level: 0, line: 0 });
  return starts.map(({ heading, level, line }, index) => ({
    heading,
    level,
    line,
    text: lines.slice(line, starts[index + 1]?.line).join('\n'),
  }));
}
