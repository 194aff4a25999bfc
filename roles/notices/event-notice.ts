import type { EventData, Kind, MeshEvent } from '../../protocols/event.ts';
import type { Notice } from '../../protocols/notice.ts';
import { subjectToday } from '../../protocols/subject-name.ts';
import { titleOf } from '../policy/title.ts';
import { cutText } from '../text/clip.ts';
import { maskSecrets } from '../text/secrets/redact.ts';

/** Titles and colours of the kinds that get a notice of their own. */
const LOOKS: Readonly<Partial<Record<Kind, { readonly title: string; readonly colour: number }>>> = {
  review_started: { title: 'Review wanted', colour: 0x2f81f7 },
  review_submitted: { title: 'Reviewed', colour: 0x28a745 },
  needs_attention: { title: 'Needs attention', colour: 0xdc3545 },
  commit_graph: { title: 'Pushed', colour: 0x6f42c1 },
  pr_created: { title: 'Pull request opened', colour: 0xffc107 },
  pr_merged: { title: 'Merged', colour: 0x20c997 },
};
const GREY = 0x6e7681;

/** Most characters shown of one text. */
const SAID_CHARACTERS = 200;

/** Returns what people are shown of an event: what happened to what, who did it, and the beginning of the text. */
export function noticeOf(event: MeshEvent): Notice {
  const { kind, actor, data } = event;
  const { title, colour } = LOOKS[kind] ?? { title: wordsOf(kind), colour: GREY };
  const headline = shortened(titleOf(event));
  const url = urlOf(event);
  return {
    title: `${title}: ${subjectToday(event)}`,
    text: [`${headline}${actor === '' ? '' : ` (${actor})`}`, shortened(saidIn(data))].join('\n').trim(),
    colour,
    ...(url !== undefined && { url }),
  };
}

/** `pr_closed` → `Pull request closed`. */
function wordsOf(kind: Kind): string {
  const words = kind.replace(/^pr_/, 'pull_request_').replaceAll('_', ' ');
  return `${words.slice(0, 1).toUpperCase()}${words.slice(1)}`;
}

function saidIn({ review, comment, pullRequest, issue, alert }: EventData): string {
  return review?.body || comment?.body || pullRequest?.body || issue?.body || alert?.summary || '';
}

/** Masks before cutting, because half of a secret would not be recognised. */
function shortened(text: string): string {
  const masked = maskSecrets(text).trim();
  return masked.length <= SAID_CHARACTERS ? masked : cutText(masked, SAID_CHARACTERS);
}

/** Returns the page of the text, else of what the event is about, else of where it happened. */
function urlOf({ source, data }: MeshEvent): string | undefined {
  const { review, comment, pullRequest, issue, check, release, push, alert } = data;
  const pages = [review, comment, pullRequest, issue, check, release, push].map((part) => part?.url);
  return [...pages, alert?.labels.url, source].find((url) => url?.startsWith('http'));
}
