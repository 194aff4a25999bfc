import { sumBy } from '#lib/sum.ts';
import { truncateGraphemes } from '#lib/truncate.ts';
import type { PromptDocument } from '#roles/general/workflow/workflow.ts';
import { formatUnreadNote, mayBeUnintended } from '#roles/text/markdown/removals.ts';
import { cleanMarkdown } from '#roles/text/markdown/untrusted.ts';
import { fenceUntrusted } from '../../context/prompts/fence.ts';

/** One text of a briefing. */
export interface BriefingDocument extends PromptDocument {
  /** Set if the author is untrusted. */
  readonly isByStranger?: boolean;
  /** The changes that get the same text: all in the repository, or those of the same paths. Absent: only this one. */
  readonly sharedBy?: 'repository' | 'paths';
}

export interface LoadedDocuments {
  readonly documents: readonly BriefingDocument[];
  /** User-facing notes on what was truncated or omitted. */
  readonly caveats: readonly string[];
}

/** A shorter excerpt is useless. */
const MIN_DOCUMENT_CHARS = 300;
/** The two fence delimiters and the truncation note. */
const FRAME_CHARS = 120;

/**
 * Fences documents within a size limit. Long ones are truncated first; if that is not enough, the last ones are
 * omitted. The text reports both to the model.
 * @param documents the most important first
 * @param isSelected returns only these, in the size that they have among all
 */
export function formatDocuments(
  documents: readonly BriefingDocument[],
  maxChars: number,
  isSelected: (document: BriefingDocument) => boolean = () => true,
): string {
  const { kept, limit } = fitDocuments(documents, maxChars);
  const shown = kept.filter(isSelected);
  const blocks = shown.map(({ heading, label, text, shorten = truncateAtLine }, i) => {
    const fenced = fenceUntrusted(label, shorten(text, limit));
    return heading === shown[i - 1]?.heading ? fenced : `${heading}\n${fenced}`;
  });
  const dropped = documents.slice(kept.length).filter(isSelected);
  const omitted = [...new Set(dropped.map(({ label }) => label.toLowerCase()))];
  return [...blocks, ...(omitted.length === 0 ? [] : [`Omitted to fit the prompt: some ${omitted.join(', ')}.`])].join(
    '\n\n',
  );
}

/** Returns the documents that `formatDocuments` truncates or omits. */
export function listTruncated(documents: readonly BriefingDocument[], maxChars: number): readonly BriefingDocument[] {
  const { kept, limit } = fitDocuments(documents, maxChars);
  return documents.filter(({ text }, index) => index >= kept.length || text.length > limit);
}

/** Describes for people what `formatDocuments` does not show the model. */
export function listDocumentCaveats(documents: readonly PromptDocument[], maxChars: number): string[] {
  const truncated = listTruncated(documents, maxChars).map(({ label }) => formatTruncationCaveat(label));
  return [...new Set([...documents.flatMap(({ caveats = [] }) => caveats), ...truncated])];
}

export function formatTruncationCaveat(label: string): string {
  return `The text of the ${label.toLowerCase()} was truncated to fit into the prompt.`;
}

/** Returns how much of a document `formatDocuments` shows. */
export function countShownChars(
  document: BriefingDocument,
  documents: readonly BriefingDocument[],
  maxChars: number,
): number {
  const { kept, limit } = fitDocuments(documents, maxChars);
  return kept.includes(document) ? takeLines(document.text, limit).length : 0;
}

/** @returns `limit`, the characters that each of the kept documents may have */
function fitDocuments(documents: readonly BriefingDocument[], maxChars: number) {
  const kept = [...documents];
  while (kept.length > 0 && measure(kept, MIN_DOCUMENT_CHARS) > maxChars) kept.pop();
  let limit = Math.max(MIN_DOCUMENT_CHARS, ...kept.map(({ text }) => text.length));
  while (kept.length > 0 && measure(kept, limit) > maxChars)
    limit = Math.max(MIN_DOCUMENT_CHARS, Math.floor(limit * 0.9));
  return { kept, limit };
}

/** Truncates at a line end if possible, and appends a note. */
export function truncateAtLine(text: string, maxChars: number): string {
  return text.length <= maxChars ? text : `${takeLines(text, maxChars)}\n[The rest is truncated.]`;
}

function takeLines(text: string, maxChars: number): string {
  if (text.length <= maxChars) return text;
  const lineEnd = text.lastIndexOf('\n', maxChars);
  return lineEnd > maxChars / 2 ? text.slice(0, lineEnd) : truncateGraphemes(text, maxChars);
}

/** Describes hidden content that is removed from Markdown, except the usual leftovers of templates and screenshots. */
export function describeHiddenContent(source: string, markdown: string, repository: string): readonly string[] {
  const { removed } = cleanMarkdown(markdown, repository);
  return mayBeUnintended(removed) ? [formatUnreadNote(source, removed)] : [];
}

function measure(documents: readonly BriefingDocument[], limit: number): number {
  const headings = new Set(documents.map(({ heading }) => heading));
  const texts = sumBy(documents, ({ text }) => Math.min(text.length, limit) + FRAME_CHARS);
  return texts + sumBy([...headings], ({ length }) => length);
}
