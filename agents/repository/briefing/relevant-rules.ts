import { type Section, splitSections } from '../../../roles/text/markdown/sections.ts';
import { splitBlocks } from './process-rules.ts';

/** Shorter guidelines keep their order and all their descriptions. */
export const MAX_UNSORTED_CHARS = 3_000;
/** In the order in which they are shown. `unrelated` is not shown. */
const RANKS = ['rule', 'related', 'other'] as const;
type Rank = (typeof RANKS)[number] | 'unrelated';

const RULE_WORD =
  /\b(?:must|never|always|shall|should|not|cannot|no|don['’]t|avoid|prefer|only|every|all|lives? in|requires?d?|needs?|ensure|instead|important|deprecated|forbidden|read-only|generated|go(?:es)? (?:here|in|through)|belongs?)\b/i;
const IMPERATIVE =
  /(?:^[\s>*+\d.-]*|[.:;,|#\u2013\u2014-]\**\s+)(?:use|keep|add|put|write|follow|update|call|wrap|return|treat|make|check|validate|register|regenerate)\s/im;
const RULE_HEADING =
  /\b(?:rules?|conventions?|style|standards?|guidelines?|principles?|polic(?:y|ies)|invariants?|constraints?|gotchas?|pitfalls?|important|security|errors?|adding)\b/i;
const DEPENDENCY_HEADING = /^\W*(?:(?:key|main|core|external) )?(?:dependencies|libraries|tech(?:nology)? stack)\W*$/i;
const FENCED = /^[ \t]*(```|~~~).*\n([\s\S]*?)^[ \t]*\1[ \t]*$/gm;
const TREE_BRANCH = /[\u251c\u2514]\u2500|[|`+]-- \w/;
/** With its continuation lines, but not its nested items. */
const LIST_ITEM = /^[ \t]*[-*+] .*(?:\n[ \t]+(?![-*+] |\d+\. )\S.*)*\n?/gm;
const LIST_START = /^(?:[-*+]|\d+\.) /;
/** A name in backticks and its description, optionally after a label. */
const ENTRY = /^\s*[-*+] (?:\*\*[^*`]+\*\*:? )?\**\[?`([^`]+)`(?:\]\([^()]*\))?\**(?::| [-\u2013\u2014]) /;
const PATH =
  /^[\w@./[\]*-]*(?:\/[\w.[\]*-]*|\.(?:[cm]?[jt]sx?|go|rs|py|rb|java|kt|cs|cpp|[ch]|php|swift|md|json|ya?ml|toml))$/;
const COMMAND = /^(?:npm|npx|pnpm|yarn|bun|make|just|cargo|go|uv|poetry|mvn|gradle|dotnet|docker) /;

/**
 * Removes inventories from guidelines: directory trees, and lists of files, commands and dependencies. Of long ones it
 * returns the rules first and then what concerns the changed paths, so that truncation takes descriptions.
 */
export function selectRelevant(markdown: string, changed: readonly string[]): string {
  const isChanged = (written: string) => {
    const name = written.replace(/[*[].*/, '').replace(/^\.?\/|\/$/g, '');
    return name === '' || changed.some((path) => `/${path}/`.includes(`/${name}/`));
  };
  const original = splitSections(markdown);
  const sections = original.flatMap((section) => {
    const shorter = { ...section, text: removeInventories(section, isChanged) };
    return shorter.text !== section.text && splitBlocks(shorter).blocks.join('').trim() === '' ? [] : [shorter];
  });
  const text = joinTexts(sections);
  if (text.length > MAX_UNSORTED_CHARS) return sortPassages(sections, isChanged);
  return text === joinTexts(original) ? markdown : text;
}

function joinTexts(sections: readonly Section[]): string {
  return sections.map(({ text }) => text).join('\n');
}

function mayBeRule(text: string): boolean {
  const prose = text.replace(/`[^`\n]*`/g, 'X');
  return RULE_WORD.test(prose) || IMPERATIVE.test(prose);
}

/** An entry stays if it may state a rule, or describes a changed path. A list that a rule introduces stays whole. */
function removeInventories(section: Section, isChanged: (path: string) => boolean): string {
  const isInventory = (item: string) => {
    const name = ENTRY.exec(item)?.[1] ?? '';
    if (mayBeRule(item)) return false;
    return PATH.test(name) ? !isChanged(name) : COMMAND.test(name) || DEPENDENCY_HEADING.test(section.heading);
  };
  const pruneTree = (all: string, _fence: string, code: string) =>
    TREE_BRANCH.test(code) && /\w\/\s/.test(code) ? code.split('\n').filter(mayBeRule).join('\n') : all;
  const { head } = splitBlocks(section);
  const isAboutRules = hasRuleHeading(section) || mayBeRule(section.heading);
  const passages = splitPassages(section).map((passage) => {
    const introduction = LIST_START.test(passage) ? '' : (/^[\s\S]*?:\**$/m.exec(passage)?.[0] ?? '');
    if (mayBeRule(introduction.replace(FENCED, ''))) return passage;
    const treeless = passage.replace(FENCED, pruneTree);
    const rest = isAboutRules ? treeless : treeless.replace(LIST_ITEM, (item) => (isInventory(item) ? '' : item));
    return rest !== passage && rest.trim() === introduction.trim() ? '' : rest;
  });
  const text = head + passages.join('');
  return text === section.text ? text : text.replace(/\n{3,}/g, '\n\n').trimEnd();
}

/** The title of a document, such as "Repository guidelines", says nothing about the text below it. */
function hasRuleHeading({ heading, level }: Section): boolean {
  return level > 1 && RULE_HEADING.test(heading);
}

/** Splits the text below a heading into paragraphs, each with the list that follows it. */
function splitPassages(section: Section): string[] {
  const passages: string[] = [];
  for (const block of splitBlocks(section).blocks)
    passages.push(LIST_START.test(block) ? (passages.pop() ?? '') + block : block);
  return passages;
}

function sortPassages(sections: readonly Section[], isChanged: (path: string) => boolean): string {
  const parents: Section[] = [];
  const ranked = sections.map((section) => {
    while ((parents.at(-1)?.level ?? -1) >= section.level) parents.pop();
    parents.push(section);
    const isAboutRules = parents.some(hasRuleHeading);
    const rank = (passage: string): Rank => {
      if (isAboutRules || mayBeRule(passage)) return 'rule';
      if (listPaths(`${section.heading} ${passage}`).some(isChanged)) return 'related';
      // A path in one item does not show what a list is about.
      const opening = LIST_START.test(passage) ? '' : passage.replace(/\n[\s\S]*/, '');
      return listPaths(`${section.heading} ${opening}`).length > 0 ? 'unrelated' : 'other';
    };
    // A section leaves its parents, whose headings may limit its rules to one part of the repository.
    const headings = parents.flatMap(({ heading, level }) => (level > 1 || parents.length === 1 ? heading : []));
    const passages = splitPassages(section).map((passage) => passage.trim());
    return { title: headings.filter(Boolean).join(' > '), passages: Map.groupBy(passages.filter(Boolean), rank) };
  });
  return RANKS.flatMap((rank) =>
    ranked.flatMap(({ title, passages }) => {
      const texts = passages.get(rank) ?? [];
      return texts.length === 0 || title === '' ? texts : [`## ${title}`, ...texts];
    }),
  ).join('\n');
}

function listPaths(text: string): string[] {
  return Array.from(text.matchAll(/`([^`\n]+)`/g), ([, code = '']) => code).filter((code) => PATH.test(code));
}
