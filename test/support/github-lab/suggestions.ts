import MarkdownIt from 'markdown-it';
import type { LabReviewComment } from './review-rows.ts';

/**
 * Returns a file as "Commit suggestion" leaves it; undefined if the comment has no suggestion. GitHub has no API for it.
 * https://docs.github.com/pull-requests/collaborating-with-pull-requests/reviewing-changes-in-pull-requests/incorporating-feedback-in-your-pull-request
 */
export function applySuggestion({ body, line, start_line: start }: LabReviewComment, text: string): string | undefined {
  const block = new MarkdownIt({ html: true }).parse(body, {}).find(({ info }) => info === 'suggestion');
  if (block === undefined) return undefined;
  const [from, to] = [Number(start ?? line), Number(line)];
  const lines = block.content.split('\n').slice(0, -1);
  return text
    .split('\n')
    .toSpliced(from - 1, to - from + 1, ...lines)
    .join('\n');
}
