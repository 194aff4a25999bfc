import { truncate } from '#lib/truncate.ts';
import { type Section, splitSections } from '#roles/text/markdown/sections.ts';
import { formatShortList } from '../diff/page-text.ts';
import { truncateAtLine } from './document.ts';

/** Only English is recognised. In other languages, the sections keep their order. */
const RULE_HEADING =
  /\b(?:cod(?:e|ing)\b(?! of conduct)|rule|style|convention|standard|format|test|checklist|review|architect|design|naming|compatib|changelog|error|logging|security)/i;
/** A shorter part of a section is useless. */
const MIN_PART_CHARS = 300;
const MAX_HEADING_CHARS = 60;

/**
 * Returns a guideline whole if it fits. Otherwise the sections with rules about code get space first, and the text ends
 * with the headings of the omitted ones.
 */
export function excerptGuideline(markdown: string, maxChars: number): string {
  if (markdown.length <= maxChars) return markdown;
  const sections = splitSections(markdown);
  const rules = listRuleSections(sections);
  const shown = new Map<Section, string>();
  let remaining = maxChars;
  const show = (section: Section) => {
    shown.set(section, truncateAtLine(section.text, remaining));
    remaining -= section.text.length + 1;
  };
  for (const group of [rules, sections.filter((section) => !rules.includes(section))]) {
    for (const section of group) if (section.text.length <= remaining) show(section);
    const tooLong = group.find((section) => !shown.has(section));
    if (tooLong !== undefined && remaining >= MIN_PART_CHARS) show(tooLong);
  }
  const omitted = sections
    .filter((section) => !shown.has(section))
    .map(({ heading }) => truncate(heading || 'the introduction', MAX_HEADING_CHARS));
  const note = omitted.length === 0 ? [] : [`[Omitted sections: ${formatShortList(omitted)}.]`];
  return [...sections.flatMap((section) => shown.get(section) ?? []), ...note].join('\n');
}

/** Includes their subsections. */
function listRuleSections(sections: readonly Section[]): Section[] {
  const isRuleByLevel: boolean[] = [];
  return sections.filter(({ heading, level }) => {
    isRuleByLevel.length = level;
    isRuleByLevel.push(RULE_HEADING.test(heading));
    return isRuleByLevel.includes(true);
  });
}
