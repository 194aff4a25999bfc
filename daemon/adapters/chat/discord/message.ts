import { escapeControls } from '#lib/control-characters.ts';
import { truncate } from '#lib/truncate.ts';
import type { EffectKey } from '#protocols/effects/effects.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import { listLinkSpans, type Span, splitText, toWebUrl } from '#roles/text/markdown/notice-text.ts';

/** https://discord.com/developers/docs/resources/message#embed-object-embed-limits */
const MAX_TITLE_CHARS = 256;
const MAX_DESCRIPTION_CHARS = 4_096;

/** Builds the body of a message. Its texts are untrusted: they mention nobody, and their Markdown is escaped. */
export function buildMessage(notice: Notice, key: EffectKey): Record<string, unknown> {
  const { title, text, url, colour } = notice;
  const links = renderWithin(listLinkSpans(notice), MAX_DESCRIPTION_CHARS / 2);
  const embed = {
    title: truncate(escapeControls(title.replaceAll(/[\\*_~`|<]/g, String.raw`\$&`)), MAX_TITLE_CHARS),
    description: renderWithin(splitText(text), MAX_DESCRIPTION_CHARS - links.length) + links,
    color: colour,
    footer: { text: key },
    url: toWebUrl(url),
  };
  return { embeds: [embed], allowed_mentions: { parse: [] } };
}

/** Truncates only escaped text: without its closing backtick, the content of code would be parsed as Markdown. */
function renderWithin(spans: readonly Span[], maxChars: number): string {
  let rendered = '';
  for (const [i, span] of spans.entries()) {
    const isApart =
      rendered !== '' && rendered.length + 1 < maxChars && (span.type === 'block' || spans[i - 1]?.type === 'block');
    if (isApart) rendered += '\n';
    const next = rendered + render(span);
    if (next.length >= maxChars)
      return rendered + truncate(span.type === 'text' ? `${render(span)}…` : '…', maxChars - rendered.length);
    rendered = next;
  }
  return rendered;
}

function render({ type, text }: Span): string {
  switch (type) {
    // A URL in plain text is broken up, because Discord would extend it over the backtick that opens code.
    case 'text':
      return text.replaceAll(/[\\*_~`|>#[\]()<]|:(?=\/\/)/g, String.raw`\$&`);
    case 'code':
      return text.includes('`') ? render({ type: 'block', text }) : `\`${text}\``;
    // Nothing escapes a fence within a block.
    case 'block':
      return text.includes('```') ? render({ type: 'text', text }) : `\`\`\`\n${text}\n\`\`\``;
    // Escapes would become part of the URL, so the characters of masked links and code are percent-encoded.
    case 'link':
      return `<${text.replaceAll(/[()`]/g, (character) => `%${character.charCodeAt(0).toString(16)}`)}>`;
  }
}
