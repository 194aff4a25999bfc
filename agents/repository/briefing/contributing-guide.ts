import { type Section, splitSections } from '../../../roles/text/markdown/sections.ts';
import { formatShortList } from '../diff/page-text.ts';
import { truncateAtLine } from './document.ts';
import { formatHeading, removeProcess, splitBlocks, statesCodeRule } from './process-rules.ts';

/** `process`: how people take part, which says nothing about a change. */
type Topic = 'code' | 'unknown' | 'process';

/** The first that matches a heading, or the first line of a paragraph, counts. */
const TOPICS: readonly (readonly [Topic, RegExp])[] = [
  [
    'process',
    /\b(?:conduct|cla|dco|agreement|certificate|fork(?:ing)?|clon(?:e|ing)|get(?:ting)? the|contents|git)\b/i,
  ],
  [
    'code',
    /\b(?:cod(?:e|ing)\b|style|convention|standard|format|lint|test|checklist|review|architect|design|naming|wording|header|compatib|changelog|error handling|logging|prefer\b|avoid\b)/i,
  ],
  ['unknown', /\b(?:pull request|pr)s?\b/i],
  [
    'process',
    /\b(?:licen[cs]|legal|sign(?:ing|-off)?\b|report|issue|feature request|question|help\b|communit|contact|set(?:ting)?[ -]?up|install|prerequisite|getting started|releas|translat|sponsor|donat|thank|credit|governance)/i,
  ],
];
const LIST_ITEM = /^(?:[-*+]|\d+\.) /;
/** A shorter part of a section is useless. */
const MIN_PART_CHARS = 300;

/**
 * Keeps the sections, paragraphs and list items of a guide for contributors that are about code, style, tests or review.
 * The text ends with the headings of the omitted sections.
 * @param isAuthor whether the reader writes code. Commands and the like then stay in these parts, and the other
 * sections fill the rest of the limit, because no heading shows which of them the work needs.
 * @returns `isTruncated` if something was omitted because of the limit
 */
export function excerptGuide(
  guide: string,
  maxChars: number,
  isAuthor: boolean,
): { readonly text: string; readonly isTruncated: boolean } {
  const all = splitSections(guide);
  const sections = classifySections(isAuthor ? all : removeProcess(all));
  // Without a known heading, as in another language, nothing shows what is irrelevant.
  const isUnderstood = sections.some(({ topic }) => topic !== 'unknown');
  const ranked = ['code', 'unknown', 'process'].flatMap((topic) => sections.filter((each) => each.topic === topic));
  const wanted = ranked
    .map((section) => ({
      section,
      text: section.topic !== 'code' && isUnderstood ? selectBlocks(section) : section.text,
    }))
    .filter(({ text }) => text !== '');
  const shown = new Map<Section, string>();
  let remaining = maxChars;
  for (const { section, text } of wanted) {
    if (text.length > remaining && remaining < MIN_PART_CHARS) continue;
    const part = truncateAtLine(text, remaining);
    shown.set(section, part);
    remaining -= part.length + 1;
  }
  const isTruncated = wanted.some(({ section, text }) => shown.get(section) !== text);
  for (const section of isAuthor ? ranked : []) {
    const growth = section.text.length - (shown.get(section)?.length ?? -1);
    if (growth <= 0 || growth > remaining) continue;
    shown.set(section, section.text);
    remaining -= growth;
  }
  const omitted = sections.filter((section) => !shown.has(section)).map(formatHeading);
  const note = omitted.length === 0 ? [] : [`[Omitted sections: ${formatShortList(omitted)}.]`];
  return {
    text: [...sections.flatMap((section) => shown.get(section) ?? []), ...note].join('\n'),
    isTruncated,
  };
}

function findTopic(line: string): Topic | undefined {
  return TOPICS.find(([, form]) => form.test(line))?.[0];
}

/** Returns the heading with the paragraphs and list items about code; empty if there are none. */
function selectBlocks(section: Section & { readonly topic: Topic }): string {
  const { head, blocks } = splitBlocks(section);
  let isInCodeList = false;
  const kept = blocks
    .map((block) => block.trim())
    .filter((block) => {
      // Links, markup and commands do not show the topic.
      const start = block.replace(/\n[\s\S]*/, '').replace(/https?:\S+|<[^<>]*>|`[^`]*`/g, '');
      const isAboutCode = (section.topic === 'unknown' && findTopic(start) === 'code') || statesCodeRule(block);
      if (!LIST_ITEM.test(block)) isInCodeList = isAboutCode && block.endsWith(':');
      return isAboutCode || isInCodeList;
    });
  return kept.length === 0 ? '' : [head.trim(), ...kept].join('\n').trim();
}

/** A section without a topic of its own has that of its parent. The title names the project, and has none. */
function classifySections(sections: readonly Section[]): (Section & { readonly topic: Topic })[] {
  const [title, ...rest] = sections.filter(({ level }) => level > 0);
  const hasTitle = title !== undefined && rest.length > 0 && rest.every(({ level }) => level > title.level);
  const classified: (Section & { readonly topic: Topic })[] = [];
  const topicsByLevel: Topic[] = [];
  for (const section of sections) {
    const own = hasTitle && section === title ? undefined : findTopic(section.heading);
    topicsByLevel.length = section.level;
    const topic = own ?? topicsByLevel.findLast(Boolean) ?? 'unknown';
    topicsByLevel.push(topic);
    classified.push({ ...section, topic });
  }
  return classified;
}
