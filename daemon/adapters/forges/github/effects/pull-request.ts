import * as z from 'zod';
import { withOwnNotes } from '#protocols/effects/description.ts';
import { PullRequestBodySchema, PullRequestTargetSchema } from '#protocols/effects/effect-bodies.ts';
import { type Marker, parseEffectKey, withMarker } from '#protocols/effects/marker.ts';
import { hasCode } from '#protocols/errors.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { formatTitle, requestReviews } from '../../shared/effects/pull-request.ts';
import { isSameLogin } from '../../shared/own-account.ts';
import { decodeInput, splitRepository, toEffectRef } from '../../shared/rest.ts';
import { truncateBody } from '../../shared/truncate.ts';
import { fetchOne } from '../fetch-one.ts';
import type { OwnParts } from '../own-login.ts';
import { toOwnAccount } from '../own-login.ts';
import { fetchAllPages } from '../pages.ts';

const PullSchema = z.object({
  number: z.int(),
  html_url: z.string().optional(),
  state: z.string(),
  body: z.string().nullish(),
  user: z.object({ login: z.string() }).nullish(),
});

const PULLS_PATH = '/repos/{owner}/{repo}/pulls';
const MAX_TITLE_CHARS = 256;
const NO_DRAFTS_NOTE = 'This repository does not support draft pull requests, so this one is already open for review.';

/**
 * Opens pull requests (E1). At most one can be open from a head to a base. Before opening one, the effect looks for its
 * own, including closed ones: if the result of an earlier attempt is unknown, the pull request may have been merged
 * since. The id of the effect is the number. Private repositories on free plans have no drafts; there it opens a normal
 * pull request and says so in its text.
 * https://docs.github.com/rest/pulls/pulls
 */
export async function openPull(parts: OwnParts, { target, marker, body, signal }: Creation): Promise<CreationOutcome> {
  const pullTarget = decodeInput('pull-request', PullRequestTargetSchema, target);
  const { reviewers = [], ...pull } = decodeInput('pull-request', PullRequestBodySchema, body);
  const opened = await findOrOpen(parts, pullTarget, marker, pull, signal);
  if (opened.outcome === 'conflict' || reviewers.length === 0) return opened;
  const number = Number(opened.ref.id);
  await requestReviews(toOwnAccount(parts).api, { repository: pullTarget.repository, number }, reviewers, signal);
  return opened;
}

async function findOrOpen(
  parts: OwnParts,
  pullTarget: z.infer<typeof PullRequestTargetSchema>,
  marker: Marker,
  { title, text, notes, draft }: z.infer<typeof PullRequestBodySchema>,
  signal: AbortSignal,
): Promise<CreationOutcome> {
  const existing = await findExisting(parts, pullTarget, marker, signal);
  if (existing !== undefined) return existing;
  const fields = {
    ...splitRepository(pullTarget.repository),
    head: pullTarget.head,
    base: pullTarget.base,
    title: formatTitle(title, MAX_TITLE_CHARS),
  };
  const open = async (isDraft: boolean, description: string): Promise<CreationOutcome> => {
    const body = withOwnNotes(withMarker(truncateBody(description), marker), notes);
    const parameters = { ...fields, body, draft: isDraft };
    const pull = await fetchOne(parts.github, `POST ${PULLS_PATH}`, parameters, PullSchema, signal);
    return { outcome: 'created', ref: toRef(pull) };
  };
  try {
    return await open(draft, text).catch((error: unknown) => {
      if (!draft || !isDraftUnsupported(error)) throw error;
      return open(false, `${NO_DRAFTS_NOTE}\n\n${text}`);
    });
  } catch (error) {
    const current = hasCode(error, 'github-refused')
      ? await findExisting(parts, pullTarget, marker, signal)
      : undefined;
    if (current === undefined) throw error;
    return current;
  }
}

async function findExisting(
  parts: OwnParts,
  { repository, head, base }: z.infer<typeof PullRequestTargetSchema>,
  { key }: Marker,
  signal: AbortSignal,
): Promise<CreationOutcome | undefined> {
  const repoRef = splitRepository(repository);
  const parameters = { ...repoRef, head: `${repoRef.owner}:${head}`, base, state: 'all' };
  const { items } = await fetchAllPages(
    parts.github,
    { route: `GET ${PULLS_PATH}`, parameters, schema: PullSchema, limit: 1_000 },
    signal,
  );
  const login = await parts.self();
  const ours = items.find(({ body, user }) => parseEffectKey(body ?? '') === key && isSameLogin(user?.login, login));
  if (ours !== undefined) return { outcome: 'exists', ref: toRef(ours) };
  const open = items.find(({ state }) => state === 'open');
  return open && { outcome: 'conflict', problem: `pull request #${open.number} is open from ${head} to ${base}` };
}

function isDraftUnsupported(error: unknown): boolean {
  return hasCode(error, 'github-refused') && /draft pull requests are not supported/i.test(error.message);
}

function toRef({ number, html_url }: z.infer<typeof PullSchema>) {
  return toEffectRef({ id: number, html_url });
}
