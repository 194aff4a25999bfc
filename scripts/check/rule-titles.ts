import { type ESTree, parseSync, Visitor } from 'rolldown/utils';

const RULES_PAGE = 'docs/rules.md';
/** The start of a rule's row: `| **W4** Attempts |`. */
const RULE = /(?<=^\| \*\*)[A-Z]\d+(?=\*\*)/gm;
/** The end of a title: `(W4)` or `(W2, W4)`. */
const CITATION = /\(([A-Z]\d+(?:, [A-Z]\d+)*)\)$/;
const TEST_FUNCTIONS = new Set(['test', 'it', 'describe', 'suite']);

/**
 * Returns one message for each rule that no title cites, and for each citation of a rule that does not exist.
 * @param tests the text of each test file, by its path
 */
export function checkRuleTitles(page: string, tests: ReadonlyMap<string, string>): string[] {
  const rules: readonly string[] = page.match(RULE) ?? [];
  const citations = [...tests].flatMap(([file, text]) => findCitedRules(file, text).map((rule) => ({ file, rule })));
  const untested = rules.filter((rule) => !citations.some((citation) => citation.rule === rule));
  const unknown = citations.filter(({ rule }) => !rules.includes(rule));
  return [
    ...untested.map(
      (rule) =>
        `Rule ${rule} of ${RULES_PAGE} has no test. Find or write a test that fails if the rule is broken, and end its title with "(${rule})".`,
    ),
    ...unknown.map(
      ({ file, rule }) =>
        `A title in ${file} cites rule ${rule}, which is not in ${RULES_PAGE}. Correct the citation, or remove it.`,
    ),
  ];
}

/** Parses the file, so that a citation in a comment or in a test's data does not count. */
function findCitedRules(file: string, text: string): string[] {
  // Most files cite no rule, and parsing all of them takes seconds.
  if (!/[A-Z]\d+\)['"`]/.test(text)) return [];
  const cited: string[] = [];
  new Visitor({
    CallExpression({ callee, arguments: [title] }) {
      if (callee.type !== 'Identifier' || !TEST_FUNCTIONS.has(callee.name)) return;
      cited.push(...(CITATION.exec(readEnd(title))?.[1]?.split(', ') ?? []));
    },
  }).visit(parseSync(file, text).program);
  return cited;
}

/** Returns a string, or the part of a template after its last placeholder. */
function readEnd(title: ESTree.Node | undefined): string {
  if (title?.type === 'TemplateLiteral') return title.quasis.at(-1)?.value.raw ?? '';
  return title?.type === 'Literal' ? String(title.value) : '';
}
