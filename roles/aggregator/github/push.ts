import type { JsonObject } from '#lib/json.ts';
import type { Commit, EventData } from '#protocols/events/event.ts';
import { LIST_LIMITS } from '#protocols/events/event-constants.ts';
import type { EventTruncator } from '../../text/truncate.ts';
import { getArray, getFlag, getObject, getObjects, getString } from '../json.ts';

export function readPush(payload: JsonObject, clip: EventTruncator): NonNullable<EventData['push']> {
  const commits = getObjects(payload, 'commits');
  return {
    ref: clip.text(getString(payload, 'ref'), 'name', 'push.ref'),
    before: clip.text(getString(payload, 'before'), 'name', 'push.before'),
    after: clip.text(readPushedCommit(payload), 'name', 'push.after'),
    forced: getFlag(payload, 'forced'),
    created: getFlag(payload, 'created'),
    deleted: getFlag(payload, 'deleted'),
    commitCount: commits.length,
    url: clip.text(getString(payload, 'compare'), 'url', 'push.url'),
    commits: clip.list(commits, LIST_LIMITS.commits, 'push.commits', (commit) => readCommit(commit, clip)),
  };
}

/** Returns the pushed commit. An annotated tag is an object of its own, and `after` names that object. */
function readPushedCommit(payload: JsonObject): string {
  const tagged = getString(payload, 'ref').startsWith('refs/tags/')
    ? getString(getObject(payload, 'head_commit'), 'id')
    : '';
  return tagged || getString(payload, 'after');
}

function readCommit(commit: JsonObject, clip: EventTruncator): Commit {
  return {
    id: clip.text(getString(commit, 'id'), 'name', 'push.commits.id'),
    author: clip.text(readAuthor(commit), 'name', 'push.commits.author'),
    message: clip.text(getString(commit, 'message'), 'message', 'push.commits.message'),
    added: readPaths(commit, 'added', clip),
    removed: readPaths(commit, 'removed', clip),
    modified: readPaths(commit, 'modified', clip),
  };
}

/** Returns the login if GitHub knows the email address, otherwise the author's name in git. */
function readAuthor(commit: JsonObject): string {
  const author = getObject(commit, 'author');
  return getString(author, 'username') || getString(author, 'name');
}

function readPaths(commit: JsonObject, key: 'added' | 'removed' | 'modified', clip: EventTruncator): string[] {
  const field = `push.commits.${key}`;
  const paths = getArray(commit, key).filter((path) => typeof path === 'string');
  return clip.list(paths, LIST_LIMITS.paths, field, (path) => clip.text(path, 'url', field));
}
