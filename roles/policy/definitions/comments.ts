import type { MeshEvent } from '#protocols/events/event.ts';
import type { OutputKind } from '#protocols/manifest.ts';
import { getCommentPlace } from '../commands.ts';

/**
 * Whether the task of a Markdown general is to answer a comment. Reviewers get comments that request a review, and
 * generals for chat only report about them.
 * @param command its `when.command`
 */
export function answersComment(event: MeshEvent, output: OutputKind, command: string | undefined): boolean {
  if (getCommentPlace(event) === undefined) return false;
  return command !== undefined || !['review', 'check-run', 'chat'].includes(output);
}
