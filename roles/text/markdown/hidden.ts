// A forge hides parts of a Markdown text, and a model must not read what people cannot see (T7). The remaining text
// must stay Markdown, with its code unchanged.
//
// 1. markdown-it parses the text (forge-syntax.ts).
// 2. The text becomes a page (source-page.ts): the forge's block tags and the author's raw HTML, around the escaped
//    source. What Markdown itself hides, such as titles and definitions, is omitted by its position.
// 3. parse5 parses that page like a browser (page-text.ts). The text of its visible elements is the result.
//
// No words are compared, so a hidden word cannot pass as a visible one. A text that needs too many steps is refused.
import { readVisibleText } from './page-text.ts';
import type { RemovalTally } from './removals.ts';
import { renderSourcePage } from './source-page.ts';
import { StepBudget, TooComplexError } from './step-budget.ts';

/** Everything that hides text, other than an invisible character, has one of these. */
const MARKUP = /[<\]|&]|```|~~~/;

/**
 * Returns a Markdown text with LF line ends without what a forge hides.
 * @param hasTagFilter whether the forge shows tags like `<title>` as text; if not, they hide their content
 * @param keepsPlaceholders whether tags like `<namespace>` stay, although no forge shows them
 */
export function stripHidden(
  text: string,
  tally: RemovalTally,
  hasTagFilter: boolean,
  keepsPlaceholders = false,
): string {
  if (!MARKUP.test(text)) return text;
  const budget = new StepBudget(text.length);
  try {
    const page = renderSourcePage(text.replaceAll('\0', '\uFFFD'), tally, budget, hasTagFilter);
    return readVisibleText(page, tally, budget, keepsPlaceholders);
  } catch (error) {
    if (!(error instanceof TooComplexError)) throw error;
    tally.add('unparsed');
    return '';
  }
}
