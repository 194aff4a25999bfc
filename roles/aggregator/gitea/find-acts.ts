import { isObject, type JsonObject } from '#lib/json.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { Forge, ForgeComment, IssueRef } from '../../ports/forge/forge.ts';
import type { TimelineEntry, WebhookLookups } from '../../ports/forge/webhook-lookups.ts';
import type { Webhook } from '../../ports/ingest.ts';
import { getObject, getString } from '../json.ts';

/** How much older than the time in its webhook an entry of the timeline may be. */
const TOLERANCE_MS = 10_000;

/** One thing that somebody did, as GitHub would report it. */
export interface Act extends Webhook {
  /** Identifies the act within its repository, if several deliveries may report it. */
  readonly key?: string;
}

export interface ActParts {
  readonly forge: Pick<Forge, 'reviews' | 'reviewComments' | 'tip'>;
  readonly lookups: WebhookLookups;
}

interface ActQuery extends ActParts, Webhook {
  /** The event derived from the payload alone. */
  readonly event: MeshEvent;
  readonly signal: AbortSignal;
}

/**
 * Looks up which acts a webhook stands for. Two webhooks can be identical, so each yields all recent matching acts,
 * which are deduplicated by key. Returns none if there is nothing to add.
 * @throws MeshError with a category
 */
export async function findActs(query: ActQuery): Promise<readonly Act[]> {
  const { kind, data } = query.event;
  if (data.action === 'label_updated') return findLabelChanges(query);
  if (kind === 'review_submitted') return findReviews(query);
  if (kind === 'pr_commented') return findReply(query);
  return kind === 'check_completed' ? findDefaultBranchStatus(query) : [];
}

async function findLabelChanges(query: ActQuery): Promise<Act[]> {
  const { name, payload, event } = query;
  const { labels = [] } = event.data.pullRequest ?? event.data.issue ?? {};
  // A change that the payload does not show yet has a webhook of its own.
  const shown = (await listActorEntries(query)).flatMap(({ id, label }) =>
    label !== undefined && label.isAdded === labels.includes(label.name) ? [{ id, label }] : [],
  );
  return shown.map(({ id, label }) => ({
    key: `label ${id}`,
    name,
    payload: { ...payload, action: label.isAdded ? 'labeled' : 'unlabeled', label },
  }));
}

/** Returns each review, followed by its line comments. */
async function findReviews(query: ActQuery): Promise<Act[]> {
  const { name, payload, event, forge, signal } = query;
  const sent = getObject(payload, 'review');
  const reviews = sent.id === undefined ? await identifyReviews(sent, query) : [sent];
  const { items } = await forge.reviewComments(toRef(event), signal);
  return reviews.flatMap((review) => [
    { key: `review ${review.id}`, name, payload: { ...payload, review } },
    ...items
      .filter(({ reviewId, author }) => reviewId === String(review.id) && author === event.actor)
      .map((comment) => toLineComment(comment, payload)),
  ]);
}

async function identifyReviews(sent: JsonObject, query: ActQuery): Promise<JsonObject[]> {
  const entries = await listActorEntries(query);
  const { items } = await query.forge.reviews(toRef(query.event), query.signal);
  const verdict = getString(sent, 'state').replace('_', '-');
  const same = items.filter(({ state, body }) => state === verdict && body === getString(sent, 'body'));
  return entries
    .filter(({ reviewId }) => same.some(({ id }) => id === reviewId))
    .map(({ reviewId, createdAt, url }) => ({ ...sent, id: Number(reviewId), submitted_at: createdAt, html_url: url }));
}

/**
 * Gitea reports a reply in a thread like a comment below the pull request. GitHub wraps it in a review without text, to
 * which the developer reacts; here that review has no id, and names the reply instead.
 */
async function findReply({ payload, event, forge, signal }: ActQuery): Promise<Act[]> {
  if (!isObject(payload.pull_request)) return [];
  const { items } = await forge.reviewComments(toRef(event), signal);
  const found = items.find(({ id }) => id === String(event.data.comment?.id));
  if (found === undefined) return [];
  // It may have been edited since.
  const reply = toLineComment({ ...found, body: getString(getObject(payload, 'comment'), 'body') }, payload);
  const review = { state: 'commented', user: payload.sender, html_url: event.data.comment?.url };
  const wrapped = { ...reply.payload, action: 'submitted', review };
  return [reply, { key: `reply ${found.id}`, name: 'pull_request_review', payload: wrapped }];
}

function toLineComment(found: ForgeComment, { repository, sender, ...payload }: JsonObject): Act {
  const { id, author, body, path, line, inReplyTo, createdAt } = found;
  const pull = getObject(payload, 'pull_request');
  const comment = {
    id: Number(id),
    user: { login: author },
    body,
    path,
    line,
    in_reply_to_id: inReplyTo && Number(inReplyTo),
    updated_at: createdAt,
    html_url: `${getString(pull, 'html_url')}#issuecomment-${id}`,
  };
  return {
    key: `comment ${id}`,
    name: 'pull_request_review_comment',
    payload: { action: 'created', repository, sender, pull_request: pull, comment },
  };
}

/** A status names no branch. The default branch matters, because its failure concerns everyone. */
async function findDefaultBranchStatus({ name, payload, event, forge, signal }: ActQuery): Promise<Act[]> {
  const { defaultBranch: branch, check } = event.data;
  if (branch === undefined || check?.branch !== undefined) return [];
  const sha = await forge.tip({ repository: event.repository, branch }, signal);
  return sha === payload.sha ? [{ name, payload: { ...payload, branches: [{ name: branch, commit: { sha } }] } }] : [];
}

async function listActorEntries({ event, lookups, signal }: ActQuery): Promise<TimelineEntry[]> {
  const entries = await lookups.timeline(toRef(event), Date.parse(event.time) - TOLERANCE_MS, signal);
  return entries.filter(({ actor }) => actor === event.actor);
}

function toRef({ repository, data }: MeshEvent): IssueRef {
  return { repository, number: (data.pullRequest ?? data.issue)?.number ?? 0 };
}
