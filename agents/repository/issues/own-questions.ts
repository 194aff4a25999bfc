import { parseEffectKey } from '#protocols/effects/marker.ts';
import type { ApproverOptions } from '#roles/policy/approvers.ts';
import type { ForgeComment } from '#roles/ports/forge/forge.ts';
import { parseLegacyQuestion } from './legacy.ts';

// Neither starts with `mindmesh:`, because `withMarker` disables such comments.
const START = '<!-- question:start -->';
const END = '<!-- question:end -->';

/** Encloses the part of a comment on an issue that people are expected to answer in hidden markers. */
export function markQuestion(markdown: string): string {
  return [START, markdown, END].join('\n\n');
}

/** Anybody can copy a marker, and a person may use the account of the mesh, so both must match. */
export function isOwnComment({ author, body }: ForgeComment, { isOwn, isSelf }: ApproverOptions): boolean {
  return (isSelf?.(author) ?? isOwn?.(author)) === true && parseEffectKey(body) !== undefined;
}

/** Returns what a comment of the mesh asks people; undefined for any other comment. */
export function parseOwnQuestion(comment: ForgeComment, approvers: ApproverOptions): string | undefined {
  if (!isOwnComment(comment, approvers)) return undefined;
  const { body } = comment;
  const [start, end] = [body.indexOf(START), body.lastIndexOf(END)];
  return start < 0 || end < start ? parseLegacyQuestion(body) : body.slice(start + START.length, end).trim();
}

/** Names the mesh as an author in a prompt. No login contains a space, so no person can have this name. */
export function formatOwnAuthor(login: string): string {
  return `${login} (this mesh)`;
}
