import type { Association, MeshEvent } from '../../../protocols/event.ts';
import { ASSOCIATIONS } from '../../../protocols/event-words.ts';
import { GITHUB } from '../../policy/forges/github.ts';
import { isObject, type JsonObject, objectAt, textAt } from '../json.ts';
import { toRfc3339 } from '../rfc3339.ts';

const HOME = GITHUB.publicUrl;
/** URL of GitHub's API, on github.com or on an own server. */
const API = /^(https?:\/\/)(?:api\.)?([^/]+)\//;

/** Returns where the event happened, as a URI: the repository, else the org, else GitHub. */
export function sourceOf(payload: JsonObject): string {
  const page = textAt(objectAt(payload, 'repository'), 'html_url');
  if (page !== '') return page;
  const organization = objectAt(payload, 'organization');
  const org = textAt(organization, 'login');
  const home = homeIn(textAt(organization, 'url')) ?? homeIn(textAt(objectAt(payload, 'sender'), 'html_url')) ?? HOME;
  return org === '' ? home : `${home}/${org}`;
}

function homeIn(url: string): string | undefined {
  const [, scheme, host] = API.exec(url) ?? [];
  if (host === undefined) return undefined;
  return host === 'github.com' ? HOME : `${scheme}${host}`;
}

/** Returns the login of the account that caused the event. A push with a deploy key has only a pusher. */
export function actorOf(payload: JsonObject): string {
  return textAt(objectAt(payload, 'sender'), 'login') || textAt(objectAt(payload, 'pusher'), 'name');
}

export function actorTypeOf(payload: JsonObject): MeshEvent['actortype'] {
  const sender = objectAt(payload, 'sender');
  const type = textAt(sender, 'type');
  if (isBot(sender)) return 'bot';
  if (type === 'User') return 'user';
  return type === 'Organization' ? 'organization' : 'unknown';
}

export function isBot(account: JsonObject): boolean {
  return textAt(account, 'type') === 'Bot' || textAt(account, 'login').endsWith('[bot]');
}

/** Parts with an `author_association`, beginning with the one that the event is about. */
const AUTHORED = ['comment', 'review', 'pull_request', 'issue', 'discussion'] as const;

/**
 * Returns GitHub's association of the author of what the event is about: a stranger's pull request stays a stranger's
 * when a member labels it. If the payload leaves it out there, uses another part by the same author.
 */
export function associationOf(payload: JsonObject): Association {
  const [first, ...others] = AUTHORED.map((key) => payload[key]).filter(isObject);
  if (first === undefined || isPushedByOther(payload)) return 'UNKNOWN';
  const author = textAt(objectAt(first, 'user'), 'login');
  const same = others.filter((part) => author !== '' && textAt(objectAt(part, 'user'), 'login') === author);
  const said = [first, ...same].find((part) => part.author_association !== undefined)?.author_association;
  return ASSOCIATIONS.find((known) => known === said) ?? 'UNKNOWN';
}

/**
 * A person who may push to a member's fork is not a member because of that. Anything else that others do to a pull
 * request requires rights in the repository.
 */
function isPushedByOther(payload: JsonObject): boolean {
  const pull = objectAt(payload, 'pull_request');
  const author = textAt(objectAt(pull, 'user'), 'login');
  const head = objectAt(objectAt(pull, 'head'), 'repo').id;
  const isFork = head !== undefined && head !== objectAt(payload, 'repository').id;
  return payload.action === 'synchronize' && isFork && author !== '' && actorOf(payload) !== author;
}

/** Fields with the time of the event, the closest one first. */
const TIMES: readonly (readonly [part: string, key: string])[] = [
  ['comment', 'updated_at'],
  ['review', 'submitted_at'],
  ['pull_request', 'updated_at'],
  ['issue', 'updated_at'],
  ['discussion', 'updated_at'],
  ['deployment_status', 'updated_at'],
  ['deployment', 'updated_at'],
  ['check_run', 'completed_at'],
  ['check_run', 'started_at'],
  ['check_suite', 'updated_at'],
  ['workflow_run', 'updated_at'],
  ['workflow_job', 'completed_at'],
  ['workflow_job', 'started_at'],
  ['release', 'published_at'],
  ['release', 'created_at'],
  ['alert', 'updated_at'],
  ['security_advisory', 'updated_at'],
  ['repository_advisory', 'updated_at'],
];

/**
 * Returns the RFC 3339 time of the event, or of its arrival if the payload has none.
 * @param receivedAt wall-clock milliseconds
 */
export function timeOf(payload: JsonObject, receivedAt: number): string {
  // The payload of a deletion contains the last state of the deleted thing, including its times.
  if (payload.action === 'deleted') return new Date(receivedAt).toISOString();
  return toRfc3339(saidTime(payload)) ?? new Date(receivedAt).toISOString();
}

function saidTime(payload: JsonObject): unknown {
  // Pushes have `pushed_at` in seconds. In all other events it is a text with another meaning.
  const pushedAt = objectAt(payload, 'repository').pushed_at;
  if ('pusher' in payload && typeof pushedAt === 'number') return pushedAt * 1000;
  for (const [part, key] of TIMES) {
    const time = objectAt(payload, part)[key];
    if (typeof time === 'string') return time;
  }
  // `status` has the time at the top level.
  return payload.updated_at;
}
