import type { ReviewBody } from '#protocols/effects/effect-bodies.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { findCommentableLines } from '#roles/text/diff/lines.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderBlocks, renderCode, renderInline } from '../../context/markdown/outgoing.ts';

/** A remark on a line in the new version of a file. */
interface LineRemark {
  readonly path: string;
  readonly line: number;
  readonly text: string;
}

/** More than people would read. */
const MAX_REMARKS = 20;

export interface ReviewBodyOptions {
  /** Trusted Markdown. */
  readonly head: string;
  readonly remarks: readonly LineRemark[];
  /** Files of the change; if undefined, all remarks go into the text. */
  readonly files?: readonly ChangedFile[];
  /** The reviewed head. */
  readonly sha: string;
  /** Trusted Markdown. */
  readonly footer: string;
  /** Passed on only by nodes that may give verdicts (`effects.reviews: verdicts`). Default: a comment. */
  readonly verdict?: 'comment' | 'request-changes';
  readonly redact: Redact;
}

/**
 * Returns the body of a review, which never approves: that is for people. Remarks on lines that are not in the diff go
 * into the text, because GitHub refuses them as comments.
 */
export function buildToolReviewBody({
  head,
  remarks,
  files = [],
  sha,
  footer,
  verdict = 'comment',
  redact,
}: ReviewBodyOptions): ReviewBody {
  const lines = new Map(files.map(({ path, patch }) => [path, findCommentableLines(patch ?? '')]));
  const isOnDiff = ({ path, line }: LineRemark) => lines.get(path)?.has(line) === true;
  const inline = remarks.filter(isOnDiff).slice(0, MAX_REMARKS);
  const outsideDiff = remarks.filter((remark) => !inline.includes(remark));
  const listItems = outsideDiff.map(
    ({ path, line, text }) => `- ${renderCode(`${path}:${line}`, redact)} ${renderInline(text, redact)}`,
  );
  return {
    sha,
    verdict,
    text: [head, listItems.join('\n'), footer].filter((part) => part !== '').join('\n\n'),
    comments: inline.map(({ path, line, text }) => ({ path, line, text: renderBlocks(text, redact) })),
  };
}
