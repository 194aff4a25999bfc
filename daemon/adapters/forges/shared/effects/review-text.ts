import type * as z from 'zod';
import type { ReviewBodySchema } from '#protocols/effects/effect-bodies.ts';

export type ReviewBody = z.infer<typeof ReviewBodySchema>;

/** Replaces the text of a duplicate review. It has no marker, so nodes ignore the review from then on. */
export const RETRACTION_NOTE = 'Duplicate review, posted by mistake. See the other review.';

/** Returns the review text with the comments that cannot be attached to their lines appended as a list. */
export function inlineLineComments({ text, comments }: ReviewBody): string {
  const lines = comments.map(({ path, line, startLine, text: commentText }) => {
    // A suggestion cannot be applied outside a line comment.
    const plain = commentText.replaceAll(/^(`{3,})suggestion$/gm, '$1');
    const range = startLine === undefined ? line : `${startLine}-${line}`;
    return `- \`${path}:${range}\` ${plain.replaceAll('\n', '\n  ')}`;
  });
  return `${text.trimEnd()}\n\n${lines.join('\n')}`;
}
