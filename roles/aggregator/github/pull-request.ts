import type { JsonObject } from '#lib/json.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
import type { PullRequest } from '#protocols/events/event.ts';
import { LIST_LIMITS } from '#protocols/events/event-constants.ts';
import type { EventTruncator } from '../../text/truncate.ts';
import { getCount, getFlag, getObject, getObjects, getString } from '../json.ts';

/** Reads a pull request in its full form (`pull_request` events) or its short form (all others). */
export function readPullRequest(pull: JsonObject, number: number, clip: EventTruncator): PullRequest {
  const reviewers = readReviewers(pull, clip);
  return {
    number,
    state: clip.text(getString(pull, 'state'), 'name', 'pullRequest.state'),
    draft: getFlag(pull, 'draft'),
    // The short form has no `merged`.
    merged: getFlag(pull, 'merged') || getString(pull, 'merged_at') !== '',
    author: clip.text(getString(getObject(pull, 'user'), 'login'), 'name', 'pullRequest.author'),
    url: clip.text(getString(pull, 'html_url'), 'url', 'pullRequest.url'),
    title: clip.text(getString(pull, 'title'), 'title', 'pullRequest.title'),
    base: readRef(getObject(pull, 'base'), 'pullRequest.base', clip),
    head: readHead(getObject(pull, 'head'), clip),
    labels: readLabels(pull, 'pullRequest.labels', clip),
    ...(reviewers.length > 0 && { reviewers }),
    ...readSizes(pull),
    body: clip.text(getString(pull, 'body'), 'body', 'pullRequest.body'),
  };
}

export function readLabels(thread: JsonObject, field: string, clip: EventTruncator): string[] {
  return clip.list(getObjects(thread, 'labels'), LIST_LIMITS.labels, field, (label) =>
    clip.text(getString(label, 'name'), 'name', field),
  );
}

function readRef(side: JsonObject, field: string, clip: EventTruncator): { ref: string; sha: string } {
  return {
    ref: clip.text(getString(side, 'ref'), 'name', `${field}.ref`),
    sha: clip.text(getString(side, 'sha'), 'name', `${field}.sha`),
  };
}

/** A pull request from a deleted fork has no head repository. */
function readHead(head: JsonObject, clip: EventTruncator): PullRequest['head'] {
  const repository = getString(getObject(head, 'repo'), 'full_name');
  return {
    ...readRef(head, 'pullRequest.head', clip),
    ...(repository !== '' && { repository: clip.text(repository, 'name', 'pullRequest.head.repository') }),
  };
}

function readReviewers(pull: JsonObject, clip: EventTruncator): string[] {
  const people = getObjects(pull, 'requested_reviewers').map((user) => getString(user, 'login'));
  const teams = getObjects(pull, 'requested_teams').map((team) => getString(team, 'name'));
  const names = people.concat(teams).filter((name) => name !== '');
  return clip.list(names, LIST_LIMITS.labels, 'pullRequest.reviewers', (name) =>
    clip.text(name, 'name', 'pullRequest.reviewers'),
  );
}

function readSizes(pull: JsonObject): Pick<PullRequest, 'additions' | 'deletions' | 'changedFiles' | 'commits'> {
  return omitUndefined({
    additions: getCount(pull, 'additions'),
    deletions: getCount(pull, 'deletions'),
    changedFiles: getCount(pull, 'changed_files'),
    commits: getCount(pull, 'commits'),
  });
}
