/** Finds the part of a Markdown text that the anchor of a URL or a title names. Lines are counted from 0. */
import { type Section, splitSections } from './sections.ts';

const LINE_ANCHOR = /^L(\d{1,7})(?:C\d{1,5})?(?:-L?\d{1,7}(?:C\d{1,5})?)?$/;
/** `<a name="disk">`, `<h2 id=disk>`, `## Disk {#disk}` */
const EXPLICIT_ID = /<[a-z][^<>]{0,200}?\s(?:name|id)=["']?([^\s"'<>]{1,200})|\{:? ?#([^\s{}]{1,200})[^{}]{0,100}\}/gi;
/** Parts of a heading that no forge puts into its anchor. */
const NOT_IN_ANCHOR = /\]\([^()]{0,500}\)|<[^<>]{0,500}>|\{:? ?#[^{}]{0,300}\}/g;
const MAX_HEADING_WORDS = 30;

/** Returns the line that an anchor names by its number, by an explicit id, or by a heading. */
export function findAnchorLine(markdown: string, anchor: string): number | undefined {
  const id = anchor.replace(/^user-content-/, '');
  if (id === '') return undefined;
  const lines = markdown.split('\n');
  const number = Number(LINE_ANCHOR.exec(id)?.[1]);
  if (number >= 1 && number <= lines.length) return number - 1;
  const explicit = lines.findIndex((line) =>
    line.matchAll(EXPLICIT_ID).some((match) => (match[1] ?? match[2])?.toLowerCase() === id.toLowerCase()),
  );
  if (explicit >= 0) return explicit;
  const sections = splitSections(markdown);
  // Forges derive anchors in different ways, so only letters and digits are compared.
  const listNamed = (name: string) => {
    const wanted = splitWords(name).join('');
    return wanted === '' ? [] : sections.filter(({ heading }) => splitWords(heading).join('') === wanted);
  };
  // The second heading of a name gets the suffix `-1`.
  const [, repeated = '', count = 0] = /^(.{1,500})-(\d{1,3})$/.exec(id) ?? [];
  return (listNamed(id)[0] ?? listNamed(repeated)[Number(count)])?.line;
}

/** Returns the line of the shortest heading that contains a title as whole words, such as `Alert: TITLE`. */
export function findTitleLine(markdown: string, title: string): number | undefined {
  const wanted = splitWords(title).join('');
  const headings = splitSections(markdown).map(({ heading, line }) => ({ words: splitWords(heading), line }));
  return headings
    .filter(({ words }) => hasRun(words.slice(0, MAX_HEADING_WORDS), wanted))
    .sort((a, b) => a.words.join('').length - b.words.join('').length)[0]?.line;
}

function splitWords(heading: string): string[] {
  return (
    heading
      .toLowerCase()
      .replaceAll(NOT_IN_ANCHOR, '')
      .match(/[\p{L}\p{N}]+/gu) ?? []
  );
}

/** Whether some consecutive words spell the wanted one. */
function hasRun(words: readonly string[], wanted: string): boolean {
  return words.some((_, start) => {
    let run = '';
    for (let at = start; at < words.length && run.length < wanted.length; at += 1) run += words[at];
    return run !== '' && run === wanted;
  });
}

/**
 * Separates the section of a line, with its subsections, from the rest of the text.
 * @param maxLeadChars if the line is further from its heading, the section starts at the line
 */
export function splitAtLine(markdown: string, line: number, maxLeadChars: number): { section: string; rest: string } {
  const lines = markdown.split('\n');
  // An anchor on a line of its own belongs to what follows it.
  const target = Math.max(
    line,
    lines.findIndex((text, at) => at >= line && text.trim() !== ''),
  );
  const sections = splitSections(markdown);
  const { line: heading = 0, level = 0 }: Partial<Section> = sections.findLast((each) => each.line <= target) ?? {};
  const from = lines.slice(heading, target).join('\n').length > maxLeadChars ? target : heading;
  const to = sections.find((each) => each.line > target && (each.level <= level || level === 0))?.line ?? lines.length;
  const section = lines.splice(from, to - from);
  return { section: section.join('\n').trim(), rest: lines.join('\n').trim() };
}
