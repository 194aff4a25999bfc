import { hasCategory } from '#protocols/errors.ts';
import { withoutHost } from '#protocols/repositories/repository-name.ts';
import { scopeApprovers } from '#roles/policy/approvers.ts';
import { issueTextHash } from '#roles/policy/text-hash.ts';
import { isTrustedAssociation } from '#roles/policy/trust.ts';
import type { ForgeIssue } from '#roles/ports/forge/forge.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { cleanMarkdown, cleanPlain, presentMarkdown } from '#roles/text/markdown/untrusted.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { isTrustedAuthor } from '../../context/task/author-trust.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { isOwnComment } from '../issues/own-questions.ts';
import { parseRefinedDescription } from '../issues/ready-comment.ts';
import { describeHiddenContent, type LoadedDocuments, truncateAtLine } from './document.ts';

type SummaryParts = Pick<AgentParts, 'tables' | 'approvers'>;

export const MAX_ISSUES = 3;
export const MAX_ISSUE_CHARS = 4_000;

/** `#7`, `owner/name#7` or an issue URL, optionally after a closing keyword. */
const REFERENCE =
  /(?<closes>\b(?:close[sd]?|fix(?:e[sd])?|resolve[sd]?):? {1,3})?(?:https?:\/\/[^\s/]{1,100}\/(?<linked>[\w.-]{1,100}\/[\w.-]{1,100})\/issues\/|(?<![\w&/.-])(?<named>[\w.-]{1,100}\/[\w.-]{1,100})?#)(?<number>[1-9]\d{0,8})\b/gi;

const HEADING = 'Issues that the description references. Judge whether the change does what they ask for.';
const PERMISSION_FIX = 'Grant the token read access to issues (`issues: read` in a workflow).';
const SUMMARY_HEADER = ', as the product owner summarised it with the answers in its comments';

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
  context: ToolContext,
  forge: SealedForge,
  parts?: SummaryParts,
): Promise<LoadedDocuments> {
  const { repository, number: own, redact, signal } = context;
  const numbers = findLinkedIssues(cleanMarkdown(description, repository).value, repository).filter(
    (number) => number !== own,
  );
  const wanted = numbers.slice(0, MAX_ISSUES);
  const denied = new Set<number>();
  const issues = await Promise.all(
    wanted.map((number) => {
      const request = forge.issue({ repository, number }, signal).catch((error: unknown) => {
        // A missing issue is not reported: `#123456` may be a colour.
        if (hasCategory(error, 'forbidden')) denied.add(number);
        throw error;
      });
      return unlessRefused(request, signal);
    }),
  );
  const unread = wanted
    .filter((number) => denied.has(number))
    .map((number) => `Cannot read the linked issue ${number}: permission denied. ${PERMISSION_FIX}`);
  const heading =
    numbers.length > MAX_ISSUES ? `${HEADING} Only ${MAX_ISSUES} of ${numbers.length} were read.` : HEADING;
  const found = issues.flatMap((issue) => (issue === undefined || issue.isPullRequest ? [] : [issue]));
  const loaded = await Promise.all(
    found.map(async (issue) => {
      const { number, title, state, body } = issue;
      const isByStranger = !(await isTrustedAuthor(issue, forge, signal));
      const summary = parts && (await loadSummary(issue, context, forge, parts));
      const present = (header: string, markdown: string, isUntrusted: boolean) => ({
        text: redact(`=== #${number}${header}\n${presentMarkdown(markdown, repository).trim()}`),
        isByStranger: isUntrusted,
      });
      const sections = [
        present(` (${state}): ${cleanPlain(title).value}`, body, isByStranger),
        ...(summary ? [present(SUMMARY_HEADER, summary.text, isByStranger || summary.isByStranger)] : []),
      ];
      const cut = sections.some(({ text }) => text.length > MAX_ISSUE_CHARS)
        ? [`Only the first ${MAX_ISSUE_CHARS} characters of issue ${number} were read.`]
        : [];
      return {
        documents: sections.map((each) => ({
          ...each,
          heading,
          label: 'ISSUES',
          text: truncateAtLine(each.text, MAX_ISSUE_CHARS),
        })),
        caveats: [...describeHiddenContent(`issue ${number}`, body, repository), ...cut],
      };
    }),
  );
  const surplus =
    numbers.length > MAX_ISSUES ? [`Only ${MAX_ISSUES} of ${numbers.length} linked issues were read.`] : [];
  return {
    documents: loaded.flatMap(({ documents }) => documents),
    caveats: [...surplus, ...unread, ...loaded.flatMap(({ caveats }) => caveats)],
  };
}

/** Returns the product owner's latest summary of the current text. Only an issue that it has analysed costs a request. */
async function loadSummary(
  issue: ForgeIssue,
  { repository, signal }: ToolContext,
  forge: SealedForge,
  parts: SummaryParts,
): Promise<{ readonly text: string; readonly isByStranger: boolean } | undefined> {
  const known = getConversation(`${repository}#${issue.number}`, parts.tables);
  if (known?.textHash !== issueTextHash(issue)) return undefined;
  const listing = await unlessRefused(forge.comments({ repository, number: issue.number }, signal), signal);
  const comments = listing?.items ?? [];
  const approvers = scopeApprovers(parts.approvers, repository);
  const own = comments.filter((comment) => isOwnComment(comment, approvers));
  const text = own.flatMap(({ body }) => parseRefinedDescription(body, known.textHash, known.code) ?? []).at(-1);
  // The summary may repeat any comment (T6).
  const isByStranger = comments.some((each) => !own.includes(each) && !isTrustedAssociation(each.association));
  return text === undefined ? undefined : { text, isByStranger };
}
