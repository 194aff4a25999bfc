import type { JsonObject } from '#lib/json.ts';
import type { EventData, MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import { toForgeHost, withoutHost } from '#protocols/repositories/repository-name.ts';
import { shortTypeOf } from '../../policy/forges/forges.ts';
import { GITEA } from '../../policy/forges/gitea.ts';
import type { Webhook } from '../../ports/ingest.ts';
import { normalizeGithub } from '../github/normalize.ts';
import { getCount, getObject, getString } from '../json.ts';
import type { NormalizeOptions, NormalizeResult } from '../normalizer.ts';
import { translateWebhook } from './translate.ts';

/** Actions also report each job as a commit status, and a broken branch must raise one alarm. */
const WORKFLOW_EVENT = /^(?:workflow_|action_run_)/;

/**
 * Turns a Gitea or Forgejo webhook into the event that GitHub's webhook would produce, as far as the payload allows.
 * The aggregator fetches the rest from the forge.
 * @throws MeshError `payload-invalid`
 */
export function normalizeGitea(
  name: string,
  id: EventId,
  payload: JsonObject,
  options: NormalizeOptions,
): NormalizeResult {
  if (WORKFLOW_EVENT.test(name)) return { status: 'not-ours', event: name };
  const partial = translateWebhook({ name, payload }, options.host ?? readHost(payload));
  const result = normalizeTranslated(partial, id, options);
  if (result.status !== 'event') return result;
  return { ...result, event: withConfiguredUrl(result.event, options.siteUrl), partial };
}

/** The subject of an event about a whole repository is its URL, which Gitea builds from the address of each request. */
function withConfiguredUrl(event: MeshEvent, siteUrl: string | undefined): MeshEvent {
  if (siteUrl === undefined || event.repository === '' || event.subject !== event.source) return event;
  return { ...event, subject: `${siteUrl.replace(/\/+$/, '')}/${withoutHost(event.repository)}` };
}

/** @throws MeshError `payload-invalid` */
export function normalizeTranslated(
  { name, payload }: Webhook,
  id: EventId,
  options: NormalizeOptions,
): NormalizeResult {
  // In a comment on a pull request, GitHub sends the pull request only as `issue`.
  const read = name === 'issue_comment' ? { ...payload, pull_request: undefined } : payload;
  const result = normalizeGithub(name, id, read, options);
  if (result.status !== 'event') return result;
  const { event } = result;
  const data = withCommitCount(event.data, getCount(payload, 'total_commits') ?? 0);
  return { ...result, event: { ...event, type: GITEA.typePrefix + shortTypeOf(event), data } };
}

/** Gitea lists only the last few commits of a push. */
function withCommitCount(data: EventData, commitCount: number): EventData {
  const { push, truncated = [] } = data;
  if (push === undefined || commitCount <= push.commitCount) return data;
  return { ...data, push: { ...push, commitCount }, truncated: [...new Set([...truncated, 'push.commits'])] };
}

/** A name without a host would refer to a repository on GitHub. */
function readHost(payload: JsonObject): string {
  const page = getString(getObject(payload, 'repository'), 'html_url');
  return (URL.canParse(page) && toForgeHost(page)) || 'gitea.invalid';
}
