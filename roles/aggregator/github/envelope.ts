import { isObject, type JsonObject } from '#lib/json.ts';
import type { Association, MeshEvent } from '#protocols/events/event.ts';
import { ASSOCIATIONS } from '#protocols/events/event-constants.ts';
import { GITHUB } from '../../policy/forges/github.ts';
import { getObject, getString } from '../json.ts';
import { toRfc3339 } from '../rfc3339.ts';

const GITHUB_URL = GITHUB.publicUrl;
/** URL of GitHub's API, on github.com or a self-hosted server. */
const API_URL = /^(https?:\/\/)(?:api\.)?([^/]+)\//;

/** Returns where the event happened, as a URI: the repository, else the org, else GitHub. */
export function readSource(payload: JsonObject): string {
  const page = getString(getObject(payload, 'repository'), 'html_url');
  if (page !== '') return page;
  const organization = getObject(payload, 'organization');
  const org = getString(organization, 'login');
  const home =
    toWebOrigin(getString(organization, 'url')) ??
    toWebOrigin(getString(getObject(payload, 'sender'), 'html_url')) ??
    GITHUB_URL;
  return org === '' ? home : `${home}/${org}`;
}

function toWebOrigin(url: string): string | undefined {
  const [, scheme, host] = API_URL.exec(url) ?? [];
  if (host === undefined) return undefined;
  return host === 'github.com' ? GITHUB_URL : `${scheme}${host}`;
}

/** Returns the login of the account that caused the event. A push with a deploy key has only a pusher. */
export function readActor(payload: JsonObject): string {
  return getString(getObject(payload, 'sender'), 'login') || getString(getObject(payload, 'pusher'), 'name');
}

export function readActorType(payload: JsonObject): MeshEvent['actortype'] {
  const sender = getObject(payload, 'sender');
  const type = getString(sender, 'type');
  if (isBot(sender)) return 'bot';
  if (type === 'User') return 'user';
  return type === 'Organization' ? 'organization' : 'unknown';
}

export function isBot(account: JsonObject): boolean {
  return getString(account, 'type') === 'Bot' || getString(account, 'login').endsWith('[bot]');
}

/** Parts with an `author_association`, beginning with the one that the event is about. */
export const AUTHORED_PARTS = ['comment', 'review', 'pull_request', 'issue', 'discussion'] as const;

/**
 * Returns GitHub's association of the author of the event's subject: an external contributor's pull request stays
 * external when a member labels it. If that part has no association, uses another part by the same author.
 */
export function readAssociation(payload: JsonObject): Association {
  const [first, ...others] = AUTHORED_PARTS.map((key) => payload[key]).filter(isObject);
  if (first === undefined || isPushedByOther(payload)) return 'UNKNOWN';
  const author = getString(getObject(first, 'user'), 'login');
  const same = others.filter((part) => author !== '' && getString(getObject(part, 'user'), 'login') === author);
  const reported = [first, ...same].find((part) => part.author_association !== undefined)?.author_association;
  return ASSOCIATIONS.find((known) => known === reported) ?? 'UNKNOWN';
}

/**
 * Pushing to a member's fork does not make someone a member. Any other change to someone else's pull request requires
 * permissions in the repository.
 */
function isPushedByOther(payload: JsonObject): boolean {
  const pull = getObject(payload, 'pull_request');
  const author = getString(getObject(pull, 'user'), 'login');
  const head = getObject(getObject(pull, 'head'), 'repo').id;
  const isFork = head !== undefined && head !== getObject(payload, 'repository').id;
  return payload.action === 'synchronize' && isFork && author !== '' && readActor(payload) !== author;
}

/** Fields with the time of the event, the closest one first. */
const TIME_FIELDS: readonly (readonly [part: string, key: string])[] = [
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
export function readTime(payload: JsonObject, receivedAt: number): string {
  // The payload of a deletion contains the last state of the deleted thing, including its times.
  if (payload.action === 'deleted') return new Date(receivedAt).toISOString();
  return toRfc3339(findPayloadTime(payload)) ?? new Date(receivedAt).toISOString();
}

function findPayloadTime(payload: JsonObject): unknown {
  // Pushes have `pushed_at` in seconds. In all other events it is a text with another meaning.
  const pushedAt = getObject(payload, 'repository').pushed_at;
  if ('pusher' in payload && typeof pushedAt === 'number') return pushedAt * 1000;
  for (const [part, key] of TIME_FIELDS) {
    const time = getObject(payload, part)[key];
    if (typeof time === 'string') return time;
  }
  // `status` has the time at the top level.
  return payload.updated_at;
}
