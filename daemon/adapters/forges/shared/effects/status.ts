import * as z from 'zod';
import { truncate } from '#lib/truncate.ts';
import { CommitTargetSchema, StatusBodySchema } from '#protocols/effects/effect-bodies.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { OwnAccount } from '../own-account.ts';
import { isSameLogin } from '../own-account.ts';
import { byId, decodeInput, IdSchema, splitRepository } from '../rest.ts';
import type { Creation } from './exact.ts';

const StatusFieldsSchema = z.object({
  id: IdSchema,
  context: z.string(),
  description: z.string().nullish(),
  target_url: z.string().nullish(),
  creator: z.object({ login: z.string() }).nullish(),
});
export const StatusSchema = z.union([
  StatusFieldsSchema.extend({ state: z.string() }),
  // Gitea accepts `state` but returns `status`.
  StatusFieldsSchema.extend({ status: z.string() }).transform(({ status, ...fields }) => ({
    ...fields,
    state: status,
  })),
]);

export const LIST_STATUSES = 'GET /repos/{owner}/{repo}/commits/{ref}/statuses';
export const CREATE_STATUS = 'POST /repos/{owner}/{repo}/statuses/{sha}';
export const MAX_DESCRIPTION_CHARS = 140;

/**
 * Sets a status of a commit (E1). Only the latest one of a context counts, so repeating it changes nothing, and an
 * identical one is not written again.
 * https://docs.github.com/rest/commits/statuses
 */
export async function setStatus(
  { api, self }: OwnAccount,
  { target, body, signal }: Creation,
): Promise<CreationOutcome> {
  const { repository, sha } = decodeInput('status', CommitTargetSchema, target);
  const { context, state, url, ...fields } = decodeInput('status', StatusBodySchema, body);
  const repoRef = splitRepository(repository);
  const description = truncateDescription(fields.description);
  const pages = { route: LIST_STATUSES, parameters: { ...repoRef, ref: sha }, schema: StatusSchema, limit: 1_000 };
  const { items } = await api.fetchAll(pages, signal);
  const latest = items.toSorted(byId).findLast((each) => each.context === context);
  const isSame = latest?.state === state && latest.description === description;
  if (isSame && isSameLogin(latest.creator?.login, await self())) {
    return { outcome: 'exists', ref: { id: String(latest.id) } };
  }
  const parameters = { ...repoRef, sha, context, state, description, target_url: url };
  const { id } = await api.fetchOne(CREATE_STATUS, parameters, StatusSchema, signal);
  return { outcome: 'created', ref: { id: String(id) } };
}

/**
 * Truncates a description and removes characters above U+FFFF, including most emoji, because GitHub rejects them there.
 */
export function truncateDescription(text: string, maxChars = MAX_DESCRIPTION_CHARS): string {
  const cleaned = text.replaceAll(/\s*[\u{10000}-\u{10FFFF}][\uFE0F\u200D]*/gu, '').trimStart();
  return truncate(cleaned, maxChars);
}
