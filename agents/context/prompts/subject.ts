import { truncate } from '#lib/truncate.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';

/** Topics of events that prompts and rules distinguish. */
export const EVENT_TOPICS = ['change', 'push', 'issue', 'run', 'release', 'alert', 'other'] as const;
/**
 * change: a pull request, its reviews and comments · push: commits and refs · issue: a conversation · run: a check,
 * workflow, status or deployment · release · alert · other: everything else.
 */
export type EventTopic = (typeof EVENT_TOPICS)[number];

export function classifyTopic({ kind, data }: MeshEvent): EventTopic {
  if (data.alert !== undefined || kind === 'security_alert') return 'alert';
  if (data.push !== undefined) return 'push';
  if (data.release !== undefined) return 'release';
  if (data.check !== undefined || data.deployment !== undefined) return 'run';
  if (data.pullRequest !== undefined || data.issue?.isPullRequest === true) return 'change';
  if (data.issue !== undefined || kind === 'discussion') return 'issue';
  return 'other';
}

export function isAboutOpenPull({ data: { pullRequest, issue } }: Pick<MeshEvent, 'data'>): boolean {
  if (pullRequest === undefined) return issue?.isPullRequest === true && issue.state === 'open';
  return pullRequest.state !== 'closed' && !pullRequest.merged;
}

/** Returns one flag for each topic, for templates. */
export function toTopicFlags(event: MeshEvent): Readonly<Record<string, boolean>> {
  const topic = classifyTopic(event);
  return Object.fromEntries(EVENT_TOPICS.map((each) => [each, each === topic]));
}

/** Names the subject of an event for a summary: `pull request #7 “Title”`. Untrusted text is quoted and truncated. */
export function describeSubject(event: MeshEvent): string {
  const { pullRequest, issue, push, release, check, deployment, alert } = event.data;
  if (alert !== undefined) return formatNamed('alert', alert.name);
  if (push !== undefined) return formatNamed('push to', shortRef(push.ref));
  if (release !== undefined) return formatNamed('release', release.tag || release.name);
  if (deployment !== undefined) return formatNamed('deployment to', deployment.environment);
  if (check !== undefined) return formatNamed('check', check.name);
  if (pullRequest !== undefined) return formatNamed(`pull request #${pullRequest.number}`, pullRequest.title);
  if (issue !== undefined)
    return formatNamed(`${issue.isPullRequest ? 'pull request' : 'issue'} #${issue.number}`, issue.title);
  const { title = '' } = event.data.facts ?? {};
  return title === '' ? `event ${event.type}` : formatNamed('event', String(title));
}

function formatNamed(what: string, name: string): string {
  return name.trim() === '' ? `${what} without a name` : `${what} ${quote(name)}`;
}

const MAX_NAME_CHARS = 80;

/** Masks secrets before truncating, because a partial secret would not be recognised. */
export function quote(text: string): string {
  const line = maskSecrets(text).replaceAll(/\s+/g, ' ').trim();
  if (line === '') return '(no name)';
  return `“${truncate(line, MAX_NAME_CHARS)}”`;
}

export function shortRef(ref: string): string {
  return ref.replace(/^refs\/(heads|tags)\//, '');
}
