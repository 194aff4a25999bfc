import { escapeControls } from '#lib/control-characters.ts';
import { truncate } from '#lib/truncate.ts';
import type { EffectKey } from '#protocols/effects/effects.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import { listLinkSpans, type Span, splitText, toWebUrl } from '#protocols/effects/notice-text.ts';
import { escapeText } from './text.ts';

const MAX_TITLE_CHARS = 256;

/**
 * Builds the arguments of a message. Its texts are untrusted, so they are rich text elements, in which Slack parses
 * nothing: no mentions, no formatting, no disguised links.
 */
export function buildMessage(notice: Notice, key: EffectKey): Record<string, unknown> {
  const { title, text, url } = notice;
  const heading = truncate(escapeControls(title), MAX_TITLE_CHARS);
  const bold = { text: heading, style: { bold: true } };
  const link = toWebUrl(url);
  const elements = [
    link === undefined ? { type: 'text', ...bold } : { type: 'link', url: link, ...bold },
    ...[...splitText(text === '' ? '' : `\n${text}`), ...listLinkSpans(notice)].map(toElement),
  ];
  return {
    // Shown in notifications. Here Slack would parse `<!channel>`.
    text: escapeText(heading),
    parse: 'none',
    link_names: false,
    blocks: [
      { type: 'rich_text', elements: [{ type: 'rich_text_section', elements }] },
      { type: 'context', elements: [{ type: 'plain_text', text: key }] },
    ],
  };
}

function toElement({ type, text }: Span): object {
  if (type === 'link') return { type, url: text };
  return { type: 'text', text, ...(type === 'code' && { style: { code: true } }) };
}
