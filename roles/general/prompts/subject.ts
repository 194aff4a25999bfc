import type { MeshEvent } from '../../../protocols/event.ts';
import { maskSecrets } from '../../text/secrets/redact.ts';

/** Topics of events that prompts and rules distinguish. */
export const ABOUTS = ['change', 'push', 'issue', 'run', 'release', 'alert', 'other'] as const;
/**
 * change: a pull request, its reviews and comments · push: commits and refs · issue: a conversation · run: a check,
 * workflow, status or deployment · release · alert · other: everything else.
 */
export type About = (typeof ABOUTS)[number];

export function aboutOf({ kind, data }: MeshEvent): About {
  if (data.alert !== undefined || kind === 'security_alert') return 'alert';
  if (data.push !== undefined) return 'push';
  if (data.release !== undefined) return 'release';
  if (data.check !== undefined || data.deployment !== undefined) return 'run';
  if (data.pullRequest !== undefined || data.issue?.isPullRequest === true) return 'change';
  if (data.issue !== undefined || kind === 'discussion') return 'issue';
  return 'other';
}

/** Returns one flag for each topic, for templates. */
export function aboutsOf(event: MeshEvent): Readonly<Record<string, boolean>> {
  const about = aboutOf(event);
  return Object.fromEntries(ABOUTS.map((each) => [each, each === about]));
}

/**
 * Names the subject of an event for a summary: `pull request #7 “Title”`. Foreign texts stay within quotes and are cut.
 */
export function nameOf(event: MeshEvent): string {
  const { pullRequest, issue, push, release, check, deployment, alert } = event.data;
  if (alert !== undefined) return named('alert', alert.name);
  if (push !== undefined) return named('push to', shortRef(push.ref));
  if (release !== undefined) return named('release', release.tag || release.name);
  if (deployment !== undefined) return named('deployment to', deployment.environment);
  if (check !== undefined) return named('check', check.name);
  if (pullRequest !== undefined) return named(`pull request #${pullRequest.number}`, pullRequest.title);
  if (issue !== undefined)
    return named(`${issue.isPullRequest ? 'pull request' : 'issue'} #${issue.number}`, issue.title);
  const { title = '' } = event.data.facts ?? {};
  return title === '' ? `event ${event.type}` : named('event', String(title));
}

function named(what: string, name: string): string {
  return name.trim() === '' ? `${what} without a name` : `${what} ${quote(name)}`;
}

const NAME_CHARS = 80;

/** Masks secrets before it cuts the text, because a cut secret would not be recognised. */
export function quote(text: string): string {
  const line = maskSecrets(text).replaceAll(/\s+/g, ' ').trim();
  if (line === '') return '(no name)';
  return `“${line.length <= NAME_CHARS ? line : `${line.slice(0, NAME_CHARS)}…`}”`;
}

export function shortRef(ref: string): string {
  return ref.replace(/^refs\/(heads|tags)\//, '');
}
