import { type DefaultTreeAdapterTypes as Dom, defaultTreeAdapter, type ParserErrorHandler, parse } from 'parse5';
import type { RemovalTally } from './removals.ts';
import { type StepBudget, TooComplexError } from './step-budget.ts';

/** Replaces an image without repeating its text. */
export const IMAGE_PLACEHOLDER = '[image]';

/** Elements whose content is never shown, and that end with their parent. */
const MEDIA = /^(?:datalist|canvas|audio|video|svg|math|xml|metadata|desc)$/;
/** Gitea drops everything up to their own end tag. */
const DROPPED = /^(?:script|style|template|noscript|noembed|noframes|iframe|object|applet|title)$/;
const HIDING_ATTRIBUTES =
  / hidden=|display\s{0,9}:\s{0,9}none|visibility\s{0,9}:\s{0,9}(?:hidden|collapse)|font-size\s{0,9}:\s{0,9}0|opacity\s{0,9}:\s{0,9}0(?!\.?0{0,9}[1-9])|color\s{0,9}:\s{0,9}(?:white|transparent|#fff)|(?:width|height)\s{0,9}[:=]\s{0,9}0(?![\d.])/i;
/** Any other attribute may contain text. */
const LAYOUT_ATTRIBUTES = /^(?:href|src|srcset|width|height|v?align|open|colspan|rowspan|start|rel|target|type|media)$/;
/** Elements that forges render. Other tags, like that of `List<String>`, vanish. */
const FORMATTING =
  /^(?:a|abbr|b|blockquote|caption|center|cite|code|d[dlt]|del|details|div|em|figcaption|figure|font|h[1-6]|i|ins|kbd|li|mark|[ou]l|p|picture|pre|q|r[pt]|ruby|s|samp|small|span|strike|strong|su[bp]|summary|t[dhrt]|table|tbody|tfoot|thead|u|var)$/;
const VOID = /^(?:area|base|br|col|embed|hr|img|input|link|meta|source|track|wbr)$/;
/** A browser ignores these tags, or the tags within them. Forges drop them like unknown tags. */
const SPECIAL_TAG = /<(?:\/?(?:html|head|body|frame|frameset|select|textarea|xmp|plaintext)(?=[\s/>])|!(?=doctype))/gi;
/** A noncharacter that makes the name of a tag unknown. */
const RENAMED = '\uFDD0';
const GENERATED_TAG = /^<[A-Z\d]+>$/;
/** At most three short words. */
const PLACEHOLDER = /^<[\w.-]{1,30}(?: [\w.-]{1,20}){0,2}>$/;
/** As in browsers. */
const MAX_DEPTH = 512;

/**
 * Returns the text that a forge shows of an HTML page.
 * @param keepsPlaceholders whether tags like `<namespace>` stay
 */
export function readVisibleText(
  html: string,
  tally: RemovalTally,
  budget: StepBudget,
  keepsPlaceholders: boolean,
): string {
  const page = `<body>${html.replaceAll(SPECIAL_TAG, `$&${RENAMED}`)}`;
  const endTags = new Set(page.match(/(?<=<\/)[A-Za-z\d]+/g));
  // Offsets of tags. The parser repeats an unclosed `<b>` in later paragraphs, and implied elements have no tag.
  const counted = new Set<number>([0]);
  let text = '';
  let textEnd = 0;

  /** @returns false if everything after the node is hidden */
  function visit(node: Dom.ChildNode): boolean {
    const { startOffset = 0, endOffset = 0 } = node.sourceCodeLocation ?? {};
    if ('value' in node) {
      text += node.value;
      textEnd = Math.max(textEnd, endOffset);
    }
    if ('data' in node) tally.add(page.startsWith('<!--', startOffset) ? 'comment' : 'instruction');
    if (!('tagName' in node)) return true;
    if (hidesContent(node)) {
      tally.add('element');
      if (node.sourceCodeLocation?.endTag !== undefined) return true;
      if (MEDIA.test(node.tagName) && endOffset < page.length) return true;
      // The parser has moved later text in front of a table.
      if (textEnd > startOffset) throw new TooComplexError();
      tally.add('rest');
      return false;
    }
    if (!counted.has(startOffset)) readTag(node, page.slice(startOffset, node.sourceCodeLocation?.startTag?.endOffset));
    counted.add(startOffset);
    const before = text.length;
    const continues = node.childNodes.every(visit);
    const address = node.tagName === 'a' ? node.attrs.find(({ name }) => name === 'href')?.value : undefined;
    if (address !== undefined && text.length > before && /^https?:\/\/\S+$/.test(address)) {
      text += ` (${address})`;
    }
    return continues;
  }

  function readTag({ tagName, attrs }: Dom.Element, source: string): void {
    const tag = source.replaceAll(RENAMED, '');
    const hasText = attrs.some(({ name, value }) => value !== '' && !LAYOUT_ATTRIBUTES.test(name));
    const isClosed = endTags.has(tag.slice(1, 1 + tagName.length)) || GENERATED_TAG.test(tag);
    if (tagName === 'br') text += '\n';
    if (tagName === 'img') text += IMAGE_PLACEHOLDER;
    if (hasText) tally.add(tagName === 'img' ? 'image' : 'attribute');
    else if (/^(?:br|hr|img|source|wbr)$/.test(tagName) || (FORMATTING.test(tagName) && isClosed)) return;
    // The tag is probably a word of its sentence.
    else if (keepsPlaceholders && PLACEHOLDER.test(tag)) text += tag;
    else tally.add('markup');
  }

  parsePage(page, budget).childNodes.every(visit);
  return text;
}

/** Whether HTML ends within a tag, a comment or a declaration. */
export function leavesMarkupOpen(html: string, budget: StepBudget): boolean {
  let isOpen = /<[!?/]/.test(html.slice(html.lastIndexOf('>') + 1));
  parsePage(html, budget, ({ code }) => {
    isOpen ||= code === 'eof-in-tag' || code === 'eof-in-comment';
  });
  return isOpen;
}

function hidesContent({ tagName, attrs }: Dom.Element): boolean {
  const attributes = attrs.map(({ name, value }) => ` ${name}=${value}`).join('');
  return MEDIA.test(tagName) || DROPPED.test(tagName) || (!VOID.test(tagName) && HIDING_ATTRIBUTES.test(attributes));
}

function parsePage(html: string, budget: StepBudget, onParseError?: ParserErrorHandler): Dom.Document {
  let depth = 0;
  const treeAdapter: typeof defaultTreeAdapter = {
    ...defaultTreeAdapter,
    onItemPush: ({ attrs }) => {
      depth += 1;
      if (depth > MAX_DEPTH) throw new TooComplexError();
      budget.spend(1 + attrs.length);
      // The parser may repeat an element, with its attributes, in every paragraph.
      for (const { value } of attrs) budget.spendChars(value.length);
    },
    onItemPop: () => {
      depth -= 1;
    },
  };
  return parse(html, { treeAdapter, onParseError, sourceCodeLocationInfo: true });
}
