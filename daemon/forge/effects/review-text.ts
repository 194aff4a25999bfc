import type * as z from 'zod';
import type { ReviewBodySchema } from '../../../protocols/effects/effect-bodies.ts';

export type ReviewBody = z.infer<typeof ReviewBodySchema>;

/** Replaces the text of a duplicate review. Without a marker no node looks at the review again. */
export const RETRACTION_NOTE = 'Posted twice by mistake: the other review says the same.';

/** Returns the text of a review with comments that cannot stand on their lines. */
export function inlineLineComments({ text, comments }: ReviewBody): string {
  const lines = comments.map(({ path, line, startLine, text: commentText }) => {
    // Away from its lines, a suggestion is only code.
    const plain = commentText.replaceAll(/^(`{3,})suggestion$/gm, '$1');
    const range = startLine === undefined ? line : `${startLine}-${line}`;
    return `- \`${path}:${range}\` ${plain.replaceAll('\n', '\n  ')}`;
  });
  return `${text.trimEnd()}\n\n${lines.join('\n')}`;
}
