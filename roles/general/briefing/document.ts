import { truncateGraphemes } from '../../../lib/truncate.ts';
import { formatUnreadNote, mayBeUnintended } from '../../text/markdown/removals.ts';
import { cleanMarkdown } from '../../text/markdown/untrusted.ts';
import { fenceUntrusted } from '../prompts/fence.ts';

/** One text of a briefing. */
export interface BriefingDocument {
  /** Trusted sentence that says what the text is. Neighbours with the same heading share it. */
  readonly heading: string;
  /** Name of its fence. */
  readonly label: string;
  /** Sanitized and masked. Its first line says where it is from. */
  readonly text: string;
  /** Set if somebody without a say wrote it. */
  readonly isByStranger?: boolean;
}

export interface LoadedDocuments {
  readonly documents: readonly BriefingDocument[];
  /** Sentences for people about what was cut or left out. */
  readonly caveats: readonly string[];
}

/** Less of a text than this says nothing. */
const MIN_DOCUMENT_CHARS = 300;
/** The two marks of a fence, and a note that the text is cut. */
const FRAME_CHARS = 120;

/**
 * Fences documents within a limit. Long ones are cut first; if even their beginnings do not fit, the last ones are left
 * out. The model is told of both.
 * @param documents the most important first
 */
export function formatDocuments(documents: readonly BriefingDocument[], maxChars: number): string {
  const kept = [...documents];
  while (kept.length > 0 && measure(kept, MIN_DOCUMENT_CHARS) > maxChars) kept.pop();
  let limit = Math.max(MIN_DOCUMENT_CHARS, ...kept.map(({ text }) => text.length));
  while (kept.length > 0 && measure(kept, limit) > maxChars)
    limit = Math.max(MIN_DOCUMENT_CHARS, Math.floor(limit * 0.9));
  const blocks = kept.map(({ heading, label, text }, i) => {
    const fenced = fenceUntrusted(label, cutText(text, limit));
    return heading === kept[i - 1]?.heading ? fenced : `${heading}\n${fenced}`;
  });
  const omitted = [...new Set(documents.slice(kept.length).map(({ label }) => label.toLowerCase()))];
  return [...blocks, ...(omitted.length === 0 ? [] : [`There was no room for all ${omitted.join(', ')}.`])].join(
    '\n\n',
  );
}

/** Whether `formatDocuments` shows them whole. */
export function fitWhole(documents: readonly BriefingDocument[], maxChars: number): boolean {
  return documents.length === 0 || measure(documents, Number.POSITIVE_INFINITY) <= maxChars;
}

/** Cuts at the end of a line where possible, and says so. */
export function cutText(text: string, maxChars: number): string {
  if (text.length <= maxChars) return text;
  const lineEnd = text.lastIndexOf('\n', maxChars);
  const start = lineEnd > maxChars / 2 ? text.slice(0, lineEnd) : truncateGraphemes(text, maxChars);
  return `${start}\n[The rest is cut.]`;
}

/** Says what is removed from Markdown, unless that is only what templates and screenshots leave in most texts. */
export function describeLostText(source: string, markdown: string, repository: string): readonly string[] {
  const { removed } = cleanMarkdown(markdown, repository);
  return mayBeUnintended(removed) ? [formatUnreadNote(source, removed)] : [];
}

function measure(documents: readonly BriefingDocument[], limit: number): number {
  const headings = new Set(documents.map(({ heading }) => heading));
  const sizes = [
    ...documents.map(({ text }) => Math.min(text.length, limit) + FRAME_CHARS),
    ...[...headings].map(({ length }) => length),
  ];
  return sizes.reduce((sum, size) => sum + size, 0);
}
