import { isObject, type JsonObject } from '../../../lib/json.ts';
import type { Issue } from '../../../protocols/events/event.ts';
import type { EventTruncator } from '../../text/truncate.ts';
import { getCount, getObject, getString } from '../json.ts';
import { readLabels } from './pull-request.ts';

/** Reads an issue, or a discussion, which has the same fields and shares the numbers of the repository. */
export function readIssue(issue: JsonObject, number: number, clip: EventTruncator): Issue {
  return {
    number,
    state: clip.text(getString(issue, 'state'), 'name', 'issue.state'),
    author: clip.text(getString(getObject(issue, 'user'), 'login'), 'name', 'issue.author'),
    comments: getCount(issue, 'comments') ?? 0,
    isPullRequest: isObject(issue.pull_request),
    url: clip.text(getString(issue, 'html_url'), 'url', 'issue.url'),
    title: clip.text(getString(issue, 'title'), 'title', 'issue.title'),
    labels: readLabels(issue, 'issue.labels', clip),
    body: clip.text(getString(issue, 'body'), 'body', 'issue.body'),
  };
}
