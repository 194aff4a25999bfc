import { plural } from '../../../lib/plural.ts';
import { sumBy } from '../../../lib/sum.ts';
import { truncate } from '../../../lib/truncate.ts';
import { type Section, splitSections } from '../../../roles/text/markdown/sections.ts';
import { formatShortList } from '../diff/page-text.ts';

/** A heading is about process if it has one of these words, and otherwise only `FILLER`. "Branch coverage" is not. */
const PROCESS_WORD =
  /^(?:commit(?:s|ting)?|branch(?:es|ing)?|git|prs?|pull|releas(?:e|es|ing)|publishing|set(?:up|ting)|install(?:ation|ing)?|prerequisites|started|quick(?:start)?|build(?:ing)?|run(?:ning)?|commands|scripts|workflows?|environment|development|submitting|issues?|hooks|proposing|conduct|communication)$/;
const FILLER =
  /^(?:a|an|and|the|to|of|for|your|how|up|get|getting|start|local(?:ly)?|dev|common|useful|essential|key|project|tests?|testing|lint(?:ing)?|docs|documentation|dependencies|messages?|requests?|guidelines|instructions|conventions?|format|naming|process|tips|agent|pre|creating|opening|reporting|design|code|\d+)$/;
/** Unmistakable in any section. */
const PROCESS =
  /\b(?:commit (?:message|subject|title)s?|conventional commits?|(?:before|after) (?:you )?(?:commit|push|submit|open)(?:t?ing)?(?=[,.:]|$| (?:a|your) (?:pr|pull|change))|co-authored-by|signed-off-by|force[- ]push|rebase|branch names?|(?:new|feature) branch|(?:pr|pull request) (?:title|description|template)s?|(?:open|submit|creat)(?:e|t?ing)? (?:an? |your |new |draft )*(?:issue|pr|pull request)s?|ask (?:the user|for (?:approval|permission)))\b|^\W*(?:\d+\. )?(?:always |please |then )?(?:run|install)\b[^.]*COMMAND/i;
/** Enough in a section about process. */
const PROCESS_HINT =
  /COMMAND|\b(?:commits?|branch(?:es)?|push|merged?|squash|fork|clone|git|prs?|pull requests?|issues?|releases?|tags?|publish|install\w*|prerequisites?|run|running|build|start|ci|maintainers?|propos\w+|label\w*)\b/i;
/** The subjects of rules that a change can violate. */
const CODE =
  /\b(?:functions?|methods?|class(?:es)?|variables?|types?|interfaces?|imports?|exports?|exceptions?|errors?|panics?|apis?|endpoints?|schemas?|migrations?|quer(?:y|ies)|sql|transactions?|secrets?|credentials?|passwords?|tokens?|inputs?|generated|regenerate|changelog|changesets?|lock ?files?|\w*compatib\w+|deprecat\w+|breaking|comments?|docstrings?|logs?|logging|(?:add|write|include|update|need|have|with|require)s? (?:\w+ ){0,3}(?:tests?|docs|documentation)|(?:and|never|not|don['’]t) (?:add|change|edit|modify|remove|touch|update)|(?:if|when|after) (?:you )?(?:chang|add|edit|modif)\w+)\b/i;
const RULE = /\b(?:must|never|always|should|do not|don['’]t|avoid|prefer|only|every|each|requires?d?)\b/i;
/** What a rule of a section about process is about, if it is about process too. */
const PROCESS_SUBJECT = /\b(?:commit|branch|push|pr|pull request|issue|run|install)(?:e?s)?\b/i;
const TOOL =
  /^(?:\$ )?(?:(?:npm|npx|pnpm|yarn|bun|deno|make|just|cargo|go|uv|pip|poetry|tox|pytest|python3?|bundle|rake|mvn|gradle|dotnet|docker|git|gh|brew|pre-commit)(?: |$)|\.\/\w)/m;
const FENCE = /^[ \t]*(```|~~~)(\w*).*\n([\s\S]*?)^[ \t]*\1/gm;
/** Before a paragraph or a list item that is not indented. Fenced code is matched so that it stays with what precedes it. */
const BLOCK_START = /^(```|~~~)[\s\S]*?^\1|(?<=\n\n)(?=[^\s`~]|`[^`])|^(?=(?:[-*+]|\d+\.) )/gm;
const MAX_HEADING_CHARS = 60;

/** Splits the text below a heading into paragraphs and list items. Joined, they are the text. */
export function splitBlocks({ heading, text }: Section): { readonly head: string; readonly blocks: readonly string[] } {
  const head = heading === '' ? '' : (/^.*\n?(?:[=-]+\n)?/.exec(text)?.[0] ?? '');
  const body = text.slice(head.length);
  const starts = [...body.matchAll(BLOCK_START)].filter(([code]) => code === '').map(({ index }) => index);
  return { head, blocks: [0, ...starts].map((start, index) => body.slice(start, starts[index])) };
}

/** Whether a paragraph or a list item demands something of code. */
export function statesCodeRule(block: string): boolean {
  return listSentences(block).some((each) => RULE.test(each) && CODE.test(each) && !PROCESS.test(each));
}

/**
 * Removes the paragraphs and list items about commits, pull requests, releases, setup and commands. In doubt, they stay.
 * A section of which nothing remains has an empty text.
 */
export function removeProcess(sections: readonly Section[]): (Section & { readonly omittedBlocks: number })[] {
  const isProcessByLevel: boolean[] = [];
  return sections.map((section) => {
    isProcessByLevel.length = section.level;
    const isInProcess =
      isProcessHeading(section.heading) || (isProcessByLevel.includes(true) && !CODE.test(section.heading));
    isProcessByLevel.push(isInProcess);
    const { head, blocks } = splitBlocks(section);
    const omitted = new Set(blocks.filter((block) => isAboutProcess(block, isInProcess)));
    const kept = blocks.filter((block) => !omitted.has(block));
    // What ends with a colon only introduced the omitted list.
    const isEmpty = kept.length < blocks.length && kept.every((block) => /(?:^|:\**)$/.test(block.trim()));
    if (isEmpty) return { ...section, text: '', omittedBlocks: 0 };
    const omittedBlocks = blocks.length - kept.length;
    // The blank line after an omitted item still ends its list.
    const body = blocks.map((block) => (omitted.has(block) ? (/(?<=\n)\n$/.exec(block)?.[0] ?? '') : block)).join('');
    const text = omittedBlocks === 0 ? section.text : (head + body).replace(/\n{3,}/g, '\n\n').trimEnd();
    return { ...section, text, omittedBlocks };
  });
}

/** Returns instructions for agents without those about process, and a note on what is missing; empty if nothing is. */
export function omitProcess(markdown: string): { readonly text: string; readonly note: string } {
  const original = splitSections(markdown);
  const sections = removeProcess(original);
  const headings = sections.filter(({ text }, index) => text === '' && original[index]?.text !== '').map(formatHeading);
  const count = sumBy(sections, ({ omittedBlocks }) => omittedBlocks);
  const omitted = [...headings, ...(count === 0 ? [] : [plural(count, 'paragraph')])];
  if (omitted.length === 0) return { text: markdown, note: '' };
  const texts = sections.map(({ text }) => text).filter((text) => text !== '');
  return { text: texts.join('\n').trimEnd(), note: `[Omitted as rules about process: ${formatShortList(omitted)}.]` };
}

export function formatHeading({ heading }: Section): string {
  return truncate(heading || 'the introduction', MAX_HEADING_CHARS);
}

function isProcessHeading(heading: string): boolean {
  const words = heading.toLowerCase().match(/[\p{L}\d]+/gu) ?? [];
  return (
    words.some((word) => PROCESS_WORD.test(word)) && words.every((word) => PROCESS_WORD.test(word) || FILLER.test(word))
  );
}

function isAboutProcess(block: string, isInProcess: boolean): boolean {
  const sentences = listSentences(block);
  if (sentences.length === 0 || sentences.some((each) => CODE.test(each))) return false;
  if (!isInProcess)
    return sentences.every((each) => PROCESS.test(each) || each === 'COMMAND') && PROCESS.test(sentences.join(' '));
  const mayBindCode = (each: string) => RULE.test(each) && !PROCESS.test(each) && !PROCESS_SUBJECT.test(each);
  return sentences.some((each) => PROCESS.test(each) || PROCESS_HINT.test(each)) && !sentences.some(mayBindCode);
}

/** Shell commands become the word COMMAND. Other code and URLs do not show the topic. */
function listSentences(block: string): string[] {
  const toWord = (code: string, language = '') =>
    /^(?:sh|bash|shell|console)$/.test(language) || TOOL.test(code) ? 'COMMAND' : 'X';
  return block
    .replace(FENCE, (_all, _fence, language: string, code: string) => `\n\n${toWord(code.trim(), language)}\n\n`)
    .replace(/`([^`]*)`/g, (_all, code: string) => toWord(code))
    .replace(/https?:[^\s)]+|\]\([^()]*\)/g, '')
    .split(/(?<=[.!?;])\s+(?=\D)(?<!\d\.\s)|\n\s*\n|\n(?=\s*(?:[-*+|]|\d+\.) )/)
    .map((sentence) => sentence.trim())
    .filter((sentence) => sentence !== '');
}
