import { isObject, type JsonObject } from '#lib/json.ts';
import type { Webhook } from '../../ports/ingest.ts';
import { getArray, getFlag, getObject, getString } from '../json.ts';

/** Gitea has one event for each verdict of a review. */
const REVIEW_STATES: ReadonlyMap<string, string> = new Map([
  ['pull_request_approved', 'approved'],
  ['pull_request_rejected', 'changes_requested'],
  ['pull_request_comment', 'commented'],
]);

/** The default of Gitea's WORK_IN_PROGRESS_PREFIXES. */
const DRAFT_TITLE = /^(?:WIP:|\[WIP\])/i;
const NO_COMMIT = /^0+$/;
/** The built-in account that Actions use. */
const ACTIONS_USER_ID = -2;

/**
 * Rewrites a Gitea webhook into GitHub's format, as far as the payload allows. Fields that already have that format
 * are unchanged.
 * @param host the prefix of repository names
 */
export function translateWebhook({ name, payload: sent }: Webhook, host: string): Webhook {
  const payload = translateParts(sent, host);
  const state = REVIEW_STATES.get(name);
  if (state !== undefined) return { name: 'pull_request_review', payload: translateReview(payload, state) };
  switch (name) {
    case 'pull_request':
      return { name, payload: translatePullChange(payload) };
    case 'push':
      return { name, payload: translatePush(payload) };
    case 'wiki':
      return { name: 'gollum', payload: { ...payload, pages: [{ title: payload.page, action: payload.action }] } };
    default:
      return { name, payload };
  }
}

function translateParts(payload: JsonObject, host: string): JsonObject {
  const { repository, sender, issue, pull_request: pull } = payload;
  // The payload still lists the labels that were cleared.
  const cleared = payload.action === 'label_cleared' && { labels: [] };
  return {
    ...payload,
    ...(cleared && { action: 'label_updated' }),
    ...(isObject(repository) && { repository: translateRepository(repository, host) }),
    ...(isObject(sender) && { sender: translateAccount(sender) }),
    ...(isObject(issue) && { issue: { ...translateThread(issue), ...cleared } }),
    ...(isObject(pull) && { pull_request: { ...translatePull(pull, host), ...cleared } }),
  };
}

function translateRepository(repository: JsonObject, host: string): JsonObject {
  const name = getString(repository, 'full_name');
  // Not even the public repositories of such an owner can be read without an account.
  const isOwnerHidden = ['limited', 'private'].includes(getString(getObject(repository, 'owner'), 'visibility'));
  return { ...repository, full_name: name && `${host}/${name}`, ...(isOwnerHidden && { private: true }) };
}

function translateAccount(account: JsonObject): JsonObject {
  return { type: account.id === ACTIONS_USER_ID ? 'Bot' : 'User', ...account };
}

function translateThread(thread: JsonObject): JsonObject {
  return { ...thread, user: translateAccount(getObject(thread, 'user')), locked: thread.is_locked };
}

function translatePull(pull: JsonObject, host: string): JsonObject {
  const head = getObject(pull, 'head');
  // Anybody can open a pull request without a branch (AGit). Gitea then names the base repository as that of its head.
  const repo = head.label === '' ? {} : translateRepository(getObject(head, 'repo'), host);
  return {
    ...translateThread(pull),
    // Once the branch is deleted, only the label has its name.
    head: { ...head, ref: head.label || head.ref, repo },
    requested_teams: pull.requested_reviewers_teams,
  };
}

/** Gitea names the author of a review as its requested reviewer. */
function translateReview({ requested_reviewer: _author, ...payload }: JsonObject, state: string): JsonObject {
  const review = getObject(payload, 'review');
  const { html_url } = getObject(payload, 'pull_request');
  return {
    ...payload,
    action: 'submitted',
    review: { body: review.content, user: payload.sender, html_url, ...review, state },
  };
}

function translatePullChange(payload: JsonObject): JsonObject {
  if (payload.action === 'synchronized') return { ...payload, action: 'synchronize' };
  if (payload.action !== 'edited') return payload;
  const { ref, title } = getObject(payload, 'changes');
  if (isObject(ref)) return { ...payload, changes: { base: { ref } } };
  const isDraft = getFlag(getObject(payload, 'pull_request'), 'draft');
  if (!isObject(title) || DRAFT_TITLE.test(getString(title, 'from')) === isDraft) return payload;
  return { ...payload, action: isDraft ? 'converted_to_draft' : 'ready_for_review' };
}

function translatePush(payload: JsonObject): JsonObject {
  return {
    ...payload,
    created: NO_COMMIT.test(getString(payload, 'before')),
    deleted: NO_COMMIT.test(getString(payload, 'after')),
    compare: payload.compare_url,
    // Gitea lists the newest first.
    commits: getArray(payload, 'commits').toReversed(),
  };
}
