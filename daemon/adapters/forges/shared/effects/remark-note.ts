import type * as z from 'zod';
import { RemarkNoteBodySchema, ThreadTargetSchema } from '../../../../../protocols/effects/effect-bodies.ts';
import type { EffectTarget } from '../../../../../protocols/effects/effects.ts';
import { type Marker, parseRemarkId } from '../../../../../protocols/effects/marker.ts';
import { withNote } from '../../../../../protocols/effects/remark-note.ts';
import type { CreationOutcome, ExactAdapter } from '../../../../../roles/ports/effects.ts';
import type { IssueRef } from '../../../../../roles/ports/forge/forge.ts';
import { isSameLogin, type OwnAccount } from '../own-account.ts';
import { decodeInput, ifFound, splitRepository, toEffectRef } from '../rest.ts';
import type { CommentSchema } from './comment.ts';

/** How a forge lists and edits the inline comments of a pull request. */
export interface LineCommentRoutes {
  /** Oldest first. Replies may be omitted. */
  list(pull: IssueRef, signal: AbortSignal): Promise<readonly z.infer<typeof CommentSchema>[]>;
  /** Has the parameters `owner`, `repo` and `comment_id`. */
  readonly update: string;
}

/** Sets the note in the inline comment of one of our remarks (E1). A comment that a person deleted stays deleted. */
export class RemarkNoteEffect implements ExactAdapter {
  readonly class = 'exact';
  readonly #routes: LineCommentRoutes;
  readonly #account: OwnAccount;

  constructor(routes: LineCommentRoutes, account: OwnAccount) {
    this.#routes = routes;
    this.#account = account;
  }

  async create(target: EffectTarget, _marker: Marker, spec: unknown, signal: AbortSignal): Promise<CreationOutcome> {
    const pull = decodeInput('remark-note', ThreadTargetSchema, target);
    const { remark, text } = decodeInput('remark-note', RemarkNoteBodySchema, spec);
    const { api, self } = this.#account;
    const login = await self();
    const comment = (await this.#routes.list(pull, signal)).find(
      ({ body, user }) => parseRemarkId(body ?? '') === remark && isSameLogin(user?.login, login),
    );
    if (comment === undefined) return { outcome: 'exists', ref: { id: remark } };
    const ref = toEffectRef(comment);
    const body = withNote(comment.body ?? '', text);
    if (body === comment.body) return { outcome: 'exists', ref };
    const change = { ...splitRepository(pull.repository), comment_id: ref.id, body };
    await ifFound(api.request(this.#routes.update, change, signal));
    return { outcome: 'created', ref };
  }
}
