import { escapeControls } from '#lib/control-characters.ts';
import { truncate } from '#lib/truncate.ts';
import type { Notice } from './notice.ts';

/** A part of a notice's text. The text of a link is its URL, so no link can be disguised. Code has no backtick. */
export interface Span {
  readonly type: 'text' | 'code' | 'link';
  readonly text: string;
}

/** The length that Slack recommends for a message. */
const MAX_TEXT_CHARS = 4_000;
/** https://docs.slack.dev/reference/block-kit/blocks/rich-text-block */
const MAX_URL_CHARS = 3_000;
/** Further code and URLs stay plain text, because Slack rejects blocks that are too long in total. */
const MAX_FORMATTED_SPANS = 30;

const FENCED_CODE = /(?<!`)```(?:[\w-]*\n)?(?<fenced>[^`]+)```(?!`)/;
const INLINE_CODE = /(?<!`)`(?<inline>[^`\n]+)`(?!`)/;
/** Ends before the punctuation of the sentence around it. */
const BARE_URL = /(?<url>https?:\/\/[^\s<>|`]{0,300}[\w/])(?=[.,;:!?)'"]*(?:\s|$))/;
const FORMATTED = new RegExp([FENCED_CODE, INLINE_CODE, BARE_URL].map(({ source }) => source).join('|'), 'g');

/** Splits untrusted text into spans, none of them empty. Code in backticks and bare URLs are its only formatting. */
export function splitText(untrusted: string): readonly Span[] {
  const text = truncate(escapeControls(untrusted), MAX_TEXT_CHARS);
  const spans: Span[] = [];
  let end = 0;
  for (const match of text.matchAll(FORMATTED).take(MAX_FORMATTED_SPANS)) {
    const span = toSpan(match.groups ?? {});
    if (span === undefined) continue;
    spans.push({ type: 'text', text: text.slice(end, match.index) }, span);
    end = match.index + match[0].length;
  }
  spans.push({ type: 'text', text: text.slice(end) });
  return spans.filter((span) => span.text !== '');
}

function toSpan({ fenced, inline, url }: Partial<Record<string, string>>): Span | undefined {
  const text = url === undefined ? (fenced ?? inline)?.trim() : toWebUrl(url);
  return text ? { type: url === undefined ? 'code' : 'link', text } : undefined;
}

/** Returns the lines that follow the text: one for each valid link. */
export function listLinkSpans({ links = [] }: Notice): readonly Span[] {
  return links.flatMap(({ label, url }): Span[] => {
    const text = toWebUrl(url);
    if (text === undefined) return [];
    return [
      { type: 'text', text: `\n${label}: ` },
      { type: 'link', text },
    ];
  });
}

/**
 * Returns a normalised HTTP(S) URL, or undefined: a chat rejects a whole message for one invalid link. A user name could
 * disguise the host, as in `https://wiki.example@evil.example`.
 */
export function toWebUrl(text = ''): string | undefined {
  const url = URL.parse(text);
  if (url === null || !/^https?:$/.test(url.protocol) || url.username !== '' || url.password !== '') return undefined;
  return url.href.length <= MAX_URL_CHARS ? url.href : undefined;
}
