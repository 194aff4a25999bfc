import type * as z from 'zod';
import { RemarkNoteBodySchema, ThreadTargetSchema } from '#protocols/effects/effect-bodies.ts';
import { parseRemarkId } from '#protocols/effects/marker.ts';
import { withNote } from '#protocols/effects/remark-note.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { IssueRef } from '#roles/ports/forge/forge.ts';
import { isSameLogin, type OwnAccount } from '../own-account.ts';
import { decodeInput, ifFound, splitRepository, toEffectRef } from '../rest.ts';
import type { CommentSchema } from './comment.ts';
import type { Creation } from './exact.ts';

/** How a forge lists and edits the inline comments of a pull request. */
export interface LineCommentRoutes {
  /** Oldest first. Replies may be omitted. */
  list(pull: IssueRef, signal: AbortSignal): Promise<readonly z.infer<typeof CommentSchema>[]>;
  /** Has the parameters `owner`, `repo` and `comment_id`. */
  readonly update: string;
}

/** Sets the note in the inline comment of one of our remarks (E1). A comment that a person deleted stays deleted. */
export async function setRemarkNote(
  { api, self, routes }: OwnAccount & { readonly routes: LineCommentRoutes },
  { target, body: spec, signal }: Creation,
): Promise<CreationOutcome> {
  const pull = decodeInput('remark-note', ThreadTargetSchema, target);
  const { remark, text } = decodeInput('remark-note', RemarkNoteBodySchema, spec);
  const login = await self();
  const comment = (await routes.list(pull, signal)).find(
    ({ body, user }) => parseRemarkId(body ?? '') === remark && isSameLogin(user?.login, login),
  );
  if (comment === undefined) return { outcome: 'exists', ref: { id: remark } };
  const ref = toEffectRef(comment);
  const body = withNote(comment.body ?? '', text);
  if (body === comment.body) return { outcome: 'exists', ref };
  const change = { ...splitRepository(pull.repository), comment_id: ref.id, body };
  await ifFound(api.request(routes.update, change, signal));
  return { outcome: 'created', ref };
}
