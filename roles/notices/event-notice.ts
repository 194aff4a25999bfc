import type { EventData, Kind, MeshEvent } from '../../protocols/event.ts';
import type { Notice } from '../../protocols/notice.ts';
import { formatCurrentSubject } from '../../protocols/subject-name.ts';
import { getEventTitle } from '../policy/title.ts';
import { maskSecrets } from '../text/secrets/redact.ts';
import { truncateText } from '../text/truncate.ts';

/** Titles and colours of the kinds that get a notice of their own. */
const STYLES: Readonly<Partial<Record<Kind, { readonly title: string; readonly colour: number }>>> = {
  review_started: { title: 'Review wanted', colour: 0x2f81f7 },
  review_submitted: { title: 'Reviewed', colour: 0x28a745 },
  needs_attention: { title: 'Needs attention', colour: 0xdc3545 },
  commit_graph: { title: 'Pushed', colour: 0x6f42c1 },
  pr_created: { title: 'Pull request opened', colour: 0xffc107 },
  pr_merged: { title: 'Merged', colour: 0x20c997 },
};
const GREY = 0x6e7681;

const MAX_TEXT_CHARACTERS = 200;

/** Builds the notice of an event: its kind, subject and actor, and the beginning of its text. */
export function buildNotice(event: MeshEvent): Notice {
  const { kind, actor, data } = event;
  const { title, colour } = STYLES[kind] ?? { title: formatKind(kind), colour: GREY };
  const headline = maskAndTruncate(getEventTitle(event));
  const url = pickUrl(event);
  return {
    title: `${title}: ${formatCurrentSubject(event)}`,
    text: [`${headline}${actor === '' ? '' : ` (${actor})`}`, maskAndTruncate(pickBodyText(data))].join('\n').trim(),
    colour,
    ...(url !== undefined && { url }),
  };
}

/** `pr_closed` → `Pull request closed`. */
function formatKind(kind: Kind): string {
  const words = kind.replace(/^pr_/, 'pull_request_').replaceAll('_', ' ');
  return `${words.slice(0, 1).toUpperCase()}${words.slice(1)}`;
}

function pickBodyText({ review, comment, pullRequest, issue, alert }: EventData): string {
  return review?.body || comment?.body || pullRequest?.body || issue?.body || alert?.summary || '';
}

/** Masks before truncating, because half of a secret would not be recognised. */
function maskAndTruncate(text: string): string {
  const masked = maskSecrets(text).trim();
  return masked.length <= MAX_TEXT_CHARACTERS ? masked : truncateText(masked, MAX_TEXT_CHARACTERS);
}

/** Returns the page of the text, else of what the event is about, else of where it happened. */
function pickUrl({ source, data }: MeshEvent): string | undefined {
  const { review, comment, pullRequest, issue, check, release, push, alert } = data;
  const pages = [review, comment, pullRequest, issue, check, release, push].map((part) => part?.url);
  return [...pages, alert?.labels.url, source].find((url) => url?.startsWith('http'));
}
