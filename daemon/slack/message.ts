import { escapeControls } from '../../lib/control-characters.ts';
import { truncate } from '../../lib/truncate.ts';
import type { EffectKey } from '../../protocols/effects/effects.ts';
import type { Notice } from '../../protocols/effects/notice.ts';

const MAX_TITLE_CHARS = 256;
/** The length that Slack recommends for a message. */
const MAX_TEXT_CHARS = 4_000;
/** https://docs.slack.dev/reference/block-kit/blocks/rich-text-block */
const MAX_URL_CHARS = 3_000;
/** Each link repeats its URL, and Slack rejects blocks that are too long in total. */
const MAX_LINKS = 10;

/** Ends before the punctuation of the sentence around it. */
const BARE_URL = /(https?:\/\/[^\s<>|]{0,300}[\w/])(?=[.,;:!?)'"]*(?:\s|$))/;

/**
 * Builds the arguments of a message. Its texts are untrusted, so they are rich text elements, in which Slack parses
 * nothing: no mentions, no formatting, no disguised links.
 */
export function buildMessage({ title, text, url }: Notice, key: EffectKey): Record<string, unknown> {
  const heading = truncate(escapeControls(title), MAX_TITLE_CHARS);
  const bold = { text: heading, style: { bold: true } };
  const link = url === undefined ? undefined : toWebUrl(url);
  const elements = [
    link === undefined ? { type: 'text', ...bold } : { type: 'link', url: link, ...bold },
    ...splitLinks(text === '' ? '' : `\n${truncate(escapeControls(text), MAX_TEXT_CHARS)}`),
  ];
  return {
    // Shown in notifications. Here Slack would parse `<!channel>`.
    text: heading.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;'),
    parse: 'none',
    link_names: false,
    blocks: [
      { type: 'rich_text', elements: [{ type: 'rich_text_section', elements }] },
      { type: 'context', elements: [{ type: 'plain_text', text: key }] },
    ],
  };
}

/** Makes URLs clickable. Each link shows its own URL, so none can be disguised. */
function splitLinks(text: string): readonly object[] {
  return text.split(BARE_URL).flatMap((part, i): object[] => {
    const url = i % 2 === 1 && i < 2 * MAX_LINKS ? toWebUrl(part) : undefined;
    if (url !== undefined) return [{ type: 'link', url }];
    // Slack rejects an empty element.
    return part === '' ? [] : [{ type: 'text', text: part }];
  });
}

/** Slack rejects a whole message for one invalid link. */
function toWebUrl(text: string): string | undefined {
  const href = URL.parse(text)?.href;
  return href !== undefined && /^https?:/.test(href) && href.length <= MAX_URL_CHARS ? href : undefined;
}
