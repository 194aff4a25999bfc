import type { ForgeComment } from '../../../roles/ports/forge/forge.ts';
import { getAccount, isBot } from './accounts.ts';
import { type Json, userOf } from './payloads.ts';

/** A comment on an issue, on a pull request, or on one of its lines. */
export interface Written {
  readonly id: string;
  readonly number: number;
  readonly by: string;
  body: string;
  readonly createdAt: string;
  editedAt?: string;
  /** Set for a comment on a line. */
  readonly place?: { readonly path: string; readonly line: number; readonly inReplyTo?: string };
}

/** GitHub reports the times of comments in whole seconds. */
export function toSeconds(time: string): string {
  return time.replace(/\.\d+Z$/, 'Z');
}

export function commentJson({ id, by, body, createdAt, editedAt = createdAt, place }: Written): Json {
  return {
    id: Number(id),
    body,
    user: userOf(by),
    author_association: getAccount(by).association,
    html_url: `https://github.com/c/${id}`,
    created_at: createdAt,
    updated_at: editedAt,
    ...(place && { path: place.path, line: place.line }),
    ...(place?.inReplyTo && { in_reply_to_id: Number(place.inReplyTo) }),
  };
}

export function toForgeComment({ id, by, body, createdAt, editedAt, place }: Written): ForgeComment {
  const { association } = getAccount(by);
  return { id, author: by, association, isBot: isBot(by), body, createdAt, editedAt, ...place };
}
