import { ignoreError } from '#lib/ignore-error.ts';
import { withOwnNotes } from '#protocols/effects/description.ts';
import { PullRequestBodySchema, PullRequestTargetSchema } from '#protocols/effects/effect-bodies.ts';
import { type Marker, parseEffectKey, withMarker } from '#protocols/effects/marker.ts';
import type { CreationOutcome } from '#roles/ports/effects.ts';
import type { Creation } from '../../shared/effects/exact.ts';
import { formatTitle, requestReviews } from '../../shared/effects/pull-request.ts';
import { isSameLogin, type OwnAccount } from '../../shared/own-account.ts';
import { decodeInput, splitRepository, toPullParameters } from '../../shared/rest.ts';
import { truncateBody } from '../../shared/truncate.ts';
import { hasGiteaStatus } from '../gitea-error.ts';
import { type BranchPair, listPullsBetween, PULL_PATH, REPOSITORY_PATH } from '../pulls.ts';
import { type GiteaPull, PullSchema } from '../shapes.ts';

const MAX_TITLE_CHARS = 255;

/**
 * Opens pull requests (E1); the title of a draft starts with `WIP:`. Gitea rejects a second open pull request between
 * two branches, unless both requests arrive together. Then the lowest number wins, and the others are closed.
 */
export async function openPull(
  account: OwnAccount,
  { target, marker, body, signal }: Creation,
): Promise<CreationOutcome> {
  const pair = decodeInput('pull-request', PullRequestTargetSchema, target);
  const { title, text, notes, draft, reviewers = [] } = decodeInput('pull-request', PullRequestBodySchema, body);
  const { repository, head, base } = pair;
  let created: GiteaPull | undefined;
  let pull = await keepLowest(account, pair, marker, signal);
  if (pull === undefined) {
    const fields = {
      title: formatTitle(draft ? `WIP: ${title}` : title, MAX_TITLE_CHARS),
      body: withOwnNotes(withMarker(truncateBody(text), marker), notes),
    };
    const parameters = { ...splitRepository(repository), head, base, ...fields };
    const opening = account.api.fetchOne(`POST ${REPOSITORY_PATH}/pulls`, parameters, PullSchema, signal);
    // 409: a pull request is already open.
    created = await ignoreError(opening, (error) => hasGiteaStatus(error, 409));
    pull = (await keepLowest(account, pair, marker, signal, 'open')) ?? created;
  }
  if (pull === undefined)
    return { outcome: 'conflict', problem: `another pull request is open from ${head} to ${base}` };
  const { number, html_url: url } = pull;
  if (reviewers.length > 0) await requestReviews(account.api, { repository, number }, reviewers, signal);
  return { outcome: number === created?.number ? 'created' : 'exists', ref: { id: String(number), url } };
}

/** Includes closed pull requests by default: the one from an earlier attempt may have been merged. */
async function keepLowest(
  { api, self }: OwnAccount,
  pair: BranchPair,
  { key }: Marker,
  signal: AbortSignal,
  state = 'all',
): Promise<GiteaPull | undefined> {
  const poster = await self();
  const pulls = await listPullsBetween(api, pair, { state, poster }, signal);
  const [first, ...surplus] = pulls.filter(
    ({ body, user }) => parseEffectKey(body) === key && isSameLogin(user?.login, poster),
  );
  for (const { number } of surplus.filter((pull) => pull.state === 'open')) {
    const change = { state: 'closed', body: 'Closed as a duplicate: mindmesh opened this pull request twice.' };
    await api.request(`PATCH ${PULL_PATH}`, { ...toPullParameters({ ...pair, number }), ...change }, signal);
  }
  return first;
}
