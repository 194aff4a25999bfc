import { escapeControls } from '#lib/control-characters.ts';
import { truncate } from '#lib/truncate.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import { findCodeSpans } from './code.ts';
import { parsePassages } from './passages.ts';

/** A part of a notice's text. The text of a link is its URL, so no link can be disguised. */
export interface Span {
  readonly type: 'text' | 'code' | 'block' | 'link';
  readonly text: string;
}

/** The length that Slack recommends for a message. */
const MAX_TEXT_CHARS = 4_000;
/** https://docs.slack.dev/reference/block-kit/blocks/rich-text-block */
const MAX_URL_CHARS = 3_000;
/** Ends before the punctuation of the sentence around it. */
const BARE_URL = /(https?:\/\/[^\s<>|`]{0,300}[\w/])(?=[.,;:!?)'"]*(?:\s|$))/;

/**
 * Splits untrusted text into spans, none of them empty. Code and bare URLs are its only formatting. A block stands for
 * the line breaks around it.
 */
export function splitText(untrusted: string): readonly Span[] {
  return parsePassages(truncate(escapeControls(untrusted), MAX_TEXT_CHARS))
    .flatMap(({ text, isCode }): Span[] =>
      isCode ? [{ type: 'block', text }] : text.split(/(?<=\n)/).flatMap(splitLine),
    )
    .filter(({ text }) => text !== '');
}

function splitLine(line: string): Span[] {
  const spans: Span[] = [];
  let end = 0;
  for (const { from, to } of findCodeSpans(line)) {
    const text = line
      .slice(from, to)
      .replaceAll(/^`+|`+$/g, '')
      .trim();
    if (text === '') continue;
    spans.push(...splitProse(line.slice(end, from), true), { type: 'code', text });
    end = to;
  }
  return [...spans, ...splitProse(line.slice(end), false)];
}

function splitProse(prose: string, isBeforeCode: boolean): Span[] {
  return prose.split(BARE_URL).map((text, i, all) => {
    // A URL that touches code has no clear end.
    const isUrl = i % 2 === 1 && !(isBeforeCode && i === all.length - 2 && !/\s/.test(all.at(-1) ?? ''));
    const url = isUrl ? toWebUrl(text) : undefined;
    return url === undefined ? { type: 'text', text } : { type: 'link', text: url };
  });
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
