import type { ReviewBody } from '../../../protocols/effect-bodies.ts';
import type { ChangedFile } from '../../ports/forge.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { commentableLines } from '../diff/lines.ts';
import { code, oneLine, plain } from '../markdown/outgoing.ts';

/** A remark on a line in the new version of a file. */
interface LineRemark {
  readonly path: string;
  readonly line: number;
  readonly text: string;
}

/** More than people would read. */
const MOST_REMARKS = 20;

export interface ReviewOptions {
  /** Our own Markdown. */
  readonly head: string;
  readonly remarks: readonly LineRemark[];
  /** Files of the change; if undefined, all remarks go into the text. */
  readonly files?: readonly ChangedFile[] | undefined;
  /** The reviewed head. */
  readonly sha: string;
  /** Our own Markdown. */
  readonly footer: string;
  /** Passed on only by nodes that may give verdicts (`effects.reviews: verdicts`). Default: a comment. */
  readonly verdict?: 'comment' | 'request-changes';
  readonly redact: Redact;
}

/**
 * Returns the body of a review, which never approves: that is for people. Remarks on lines that are not in the diff go
 * into the text, because GitHub refuses them as comments.
 */
export function reviewBody({
  head,
  remarks,
  files = [],
  sha,
  footer,
  verdict = 'comment',
  redact,
}: ReviewOptions): ReviewBody {
  const lines = new Map(files.map(({ path, patch }) => [path, commentableLines(patch ?? '')]));
  const isOnDiff = ({ path, line }: LineRemark) => lines.get(path)?.has(line) === true;
  const placed = remarks.filter(isOnDiff).slice(0, MOST_REMARKS);
  const rest = remarks.filter((remark) => !placed.includes(remark));
  const told = rest.map(({ path, line, text }) => `- ${code(`${path}:${line}`, redact)} ${oneLine(text, redact)}`);
  return {
    sha,
    verdict,
    text: [head, told.join('\n'), footer].filter((part) => part !== '').join('\n\n'),
    comments: placed.map(({ path, line, text }) => ({ path, line, text: plain(text, redact) })),
  };
}
