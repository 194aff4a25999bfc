import { withoutHost } from '../../../protocols/repositories/repository-name.ts';
import type { Forge } from '../../ports/forge/forge.ts';
import { cleanMarkdown, cleanPlain, presentMarkdown } from '../../text/markdown/untrusted.ts';
import { isTrustedAuthor } from '../context/author-trust.ts';
import type { ToolContext } from '../context/tool-context.ts';
import { unlessRefused } from '../context/unless-refused.ts';
import { describeHiddenContent, type LoadedDocuments, truncateAtLine } from './document.ts';

const MAX_ISSUES = 3;
const MAX_ISSUE_CHARS = 4_000;

/** `#7`, `owner/name#7` or an issue URL, optionally after a closing keyword. */
const REFERENCE =
  /(?<closes>\b(?:close[sd]?|fix(?:e[sd])?|resolve[sd]?):? {1,3})?(?:https?:\/\/[^\s/]{1,100}\/(?<linked>[\w.-]{1,100}\/[\w.-]{1,100})\/issues\/|(?<![\w&/.-])(?<named>[\w.-]{1,100}\/[\w.-]{1,100})?#)(?<number>[1-9]\d{0,8})\b/gi;

const HEADING = 'Issues that the description references. Judge whether the change does what they ask for.';

/** Returns the numbers of this repository's issues that a text references, closing references first. */
export function findLinkedIssues(text: string, repository: string): readonly number[] {
  const own = withoutHost(repository).toLowerCase();
  const references = [...text.matchAll(REFERENCE)]
    .map(({ groups = {} }) => groups)
    .filter(({ linked, named = linked ?? own }) => named.toLowerCase() === own)
    .toSorted((a, b) => Number(b.closes !== undefined) - Number(a.closes !== undefined));
  return [...new Set(references.map(({ number }) => Number(number)))];
}

/** Only issues of the same repository are read: the description must not pull private text into a public review. */
export async function loadLinkedIssues(
  description: string,
  { repository, number: own, redact, signal }: ToolContext,
  forge: Forge,
): Promise<LoadedDocuments> {
  const numbers = findLinkedIssues(cleanMarkdown(description, repository).value, repository).filter(
    (number) => number !== own,
  );
  const issues = await Promise.all(
    numbers.slice(0, MAX_ISSUES).map((number) => unlessRefused(forge.issue({ repository, number }, signal), signal)),
  );
  const heading =
    numbers.length > MAX_ISSUES ? `${HEADING} Only ${MAX_ISSUES} of ${numbers.length} were read.` : HEADING;
  const found = issues.flatMap((issue) => (issue === undefined || issue.isPullRequest ? [] : [issue]));
  const loaded = await Promise.all(
    found.map(async (issue) => {
      const { number, title, state, body } = issue;
      const text = redact(
        `=== #${number} (${state}): ${cleanPlain(title).value}\n${presentMarkdown(body, repository).trim()}`,
      );
      const isByStranger = !(await isTrustedAuthor(issue, forge, signal));
      const cut =
        text.length > MAX_ISSUE_CHARS
          ? [`Only the first ${MAX_ISSUE_CHARS} characters of issue ${number} were read.`]
          : [];
      return {
        document: { heading, label: 'ISSUES', text: truncateAtLine(text, MAX_ISSUE_CHARS), isByStranger },
        caveats: [...describeHiddenContent(`issue ${number}`, body, repository), ...cut],
      };
    }),
  );
  const surplus =
    numbers.length > MAX_ISSUES ? [`Only ${MAX_ISSUES} of ${numbers.length} linked issues were read.`] : [];
  return {
    documents: loaded.map(({ document }) => document),
    caveats: [...surplus, ...loaded.flatMap(({ caveats }) => caveats)],
  };
}
