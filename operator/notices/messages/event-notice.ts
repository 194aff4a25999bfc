import type { Notice } from '#protocols/effects/notice.ts';
import type { EventData, Kind, MeshEvent } from '#protocols/events/event.ts';
import { formatCurrentSubject } from '#protocols/repositories/subject-name.ts';
import { parseCronRoute } from '#protocols/work/cron.ts';
import { getEventTitle } from '#roles/policy/title.ts';
import { COLOURS, shorten } from './style.ts';

/** Titles and colours of the kinds that get a notice of their own. */
const STYLES: Readonly<Partial<Record<Kind, { readonly title: string; readonly colour: number }>>> = {
  review_started: { title: 'Review requested', colour: COLOURS.blue },
  review_submitted: { title: 'Reviewed', colour: COLOURS.green },
  needs_attention: { title: 'Needs attention', colour: COLOURS.red },
  commit_graph: { title: 'Pushed', colour: COLOURS.purple },
  pr_created: { title: 'Pull request opened', colour: COLOURS.yellow },
  pr_merged: { title: 'Merged', colour: COLOURS.teal },
};

const MAX_TEXT_CHARACTERS = 200;

/** Builds the notice of an event: its kind, subject and actor, and the beginning of its text. */
export function buildNotice(event: MeshEvent): Notice {
  const { kind, actor, data } = event;
  const { title, colour } = STYLES[kind] ?? { title: formatKind(kind), colour: COLOURS.grey };
  const headline = shorten(getEventTitle(event), MAX_TEXT_CHARACTERS);
  const body = shorten(pickBodyText(data), MAX_TEXT_CHARACTERS);
  return {
    title: `${title}: ${formatTopic(event)}`,
    text: [`${headline}${actor === '' ? '' : ` (${actor})`}`, body].join('\n').trim(),
    colour,
    ...linkTo(event),
  };
}

/** Returns the display name of an event's subject. */
export function formatTopic(event: MeshEvent): string {
  const route = parseCronRoute(event.id);
  return route === undefined ? formatCurrentSubject(event) : `schedule ${route}`;
}

/** `pr_closed` → `Pull request closed`. */
function formatKind(kind: Kind): string {
  const words = kind.replace(/^pr_/, 'pull_request_').replaceAll('_', ' ');
  return `${words.slice(0, 1).toUpperCase()}${words.slice(1)}`;
}

function pickBodyText({ review, comment, pullRequest, issue, alert }: EventData): string {
  return review?.body || comment?.body || pullRequest?.body || issue?.body || alert?.summary || '';
}

/** Links to the event's text, or else to its subject, or else to its source. */
export function linkTo({ source, data }: MeshEvent): Pick<Notice, 'url'> {
  const { review, comment, pullRequest, issue, check, release, push, alert } = data;
  const pages = [review, comment, pullRequest, issue, check, release, push].map((part) => part?.url);
  const url = [...pages, alert?.labels.url, source].find((each) => each?.startsWith('http'));
  return url === undefined ? {} : { url };
}
