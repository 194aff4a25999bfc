import { escapeControls } from '#lib/control-characters.ts';
import { truncate } from '#lib/truncate.ts';
import type { EffectKey } from '#protocols/effects/effects.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import { listLinkSpans, type Span, splitText, toWebUrl } from '#roles/text/markdown/notice-text.ts';
import { escapeText } from './text.ts';

const MAX_TITLE_CHARS = 256;
const MAX_PREVIEW_CHARS = 300;
/** Slack rejects blocks that are too long in total. It documents no length; users report about 13,000 characters. */
const MAX_BLOCK_CHARS = 11_500;

/**
 * Builds the arguments of a message. Its texts are untrusted, so they are rich text elements, in which Slack parses
 * nothing: no mentions, no formatting, no disguised links.
 */
export function buildMessage(notice: Notice, key: EffectKey): Record<string, unknown> {
  const { title, text, url, preview = text } = notice;
  const heading = truncate(escapeControls(title), MAX_TITLE_CHARS);
  const bold = { text: heading, style: { bold: true } };
  const link = toWebUrl(url);
  const head = link === undefined ? { type: 'text', ...bold } : { type: 'link', url: link, ...bold };
  const spans = splitText(text);
  const build = (shown: readonly Span[]) => toSections(head, [...shown, ...listLinkSpans(notice)]);
  // Names lose their formatting before commands and links do.
  const fallbacks = [isName, ({ type }: Span) => type !== 'block', () => true];
  let elements = build(spans);
  for (const isPlain of fallbacks)
    if (JSON.stringify(elements).length > MAX_BLOCK_CHARS)
      elements = build(spans.map((span) => (isPlain(span) ? toPlain(span) : span)));
  const start = truncate(
    escapeControls(preview)
      .replaceAll(/[\s`]+/g, ' ')
      .trim(),
    MAX_PREVIEW_CHARS,
  );
  return {
    // Shown in notifications. Here Slack would parse `<!channel>`.
    text: escapeText(`${heading}\n${start}`.trim()),
    parse: 'none',
    link_names: false,
    blocks: [
      { type: 'rich_text', elements },
      { type: 'context', elements: [{ type: 'plain_text', text: key }] },
    ],
  };
}

function isName({ type, text }: Span): boolean {
  return type === 'code' && !text.includes(' ');
}

function toPlain({ type, text }: Span): Span {
  return { type: 'text', text: type === 'block' ? `\n${text}\n` : text };
}

/** Puts the spans below the heading. A block is a section of its own, and adjacent texts share an element. */
function toSections(heading: object, spans: readonly Span[]): object[] {
  const sections: Span[][] = [[]];
  const startsLine = spans[0] === undefined || spans[0].type === 'block' || spans[0].text.startsWith('\n');
  for (const span of startsLine ? spans : [{ type: 'text', text: '\n' } as const, ...spans]) {
    const section = sections.at(-1) ?? [];
    const last = section.at(-1);
    if (span.type === 'block') sections.push([span], []);
    else if (span.type === 'text' && last?.type === 'text')
      section.splice(-1, 1, { ...last, text: last.text + span.text });
    else section.push(span);
  }
  return sections
    .map((section, i) => ({
      type: section[0]?.type === 'block' ? 'rich_text_preformatted' : 'rich_text_section',
      elements: [...(i === 0 ? [heading] : []), ...section.map(toElement)],
    }))
    .filter(({ elements }) => elements.length > 0);
}

function toElement({ type, text }: Span): object {
  if (type === 'link') return { type, url: text };
  return { type: 'text', text, ...(type === 'code' && { style: { code: true } }) };
}
