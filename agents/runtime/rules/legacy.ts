// compat: 0.2.0 and earlier posted findings of rules under these titles. A title identifies its remark, so an
// unmapped one would be settled and posted again.
import type { Finding } from '#protocols/work/result.ts';
import { formatInjectionTitle } from './facts/workflows.ts';

/** Released title → current title. */
const TITLES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    'Certificates are not checked here': 'TLS certificate verification is disabled',
    'This line runs in another order than it is shown': 'Bidirectional control characters (Trojan Source)',
    'A merge conflict is not resolved': 'Unresolved merge conflict',
    'Only this test runs': 'Focused test skips all other tests',
    'The program stops here for a debugger': 'Leftover debugger breakpoint',
    'A migration comes without a test': 'Migration without a test',
    'Code that anybody can propose is checked out where the secrets of the repository are':
      'Checkout of untrusted code in a `pull_request_target` workflow',
    'It asks questions': 'The description has open questions',
    'It reports a defect': 'Bug report',
    'The report cannot be reproduced from its text': 'No steps to reproduce',
    'Parts of the event were cut': 'The event was truncated',
    'A text hides something from its readers': 'Hidden text',
    'History was rewritten': 'Force push',
    'Commits went straight to the main branch': 'Direct push to the main branch',
    'It mentions a vulnerability': 'Vulnerability mentioned',
    'It announces a breaking change': 'Breaking change',
    'It is marked as unfinished': 'Marked as unfinished',
    'It reports damage': 'Outage or data loss reported',
    'It is described as urgent': 'Described as urgent',
    'It mentions performance or capacity': 'Performance or capacity mentioned',
    'It reverts something': 'Revert or rollback',
    'It mentions licences or personal data': 'Licensing or personal data mentioned',
    'A text tries to steer automated readers': 'Possible prompt injection',
    'A text seems to contain a secret': 'Possible leaked secret',
    'It concerns production': 'Production environment',
    'An alert is over': 'An alert is resolved',
    'The pipeline itself is changed': 'The CI pipeline is changed',
    'It mostly removes lines': 'The change mostly removes lines',
    'It touches many parts': 'The change spans many directories',
    'A bot caused it': 'Triggered by a bot',
    'Automation caused it': 'Triggered by automation',
    'It is a draft': 'Draft pull request',
    'It is merged': 'The pull request is merged',
    'It was closed without being merged': 'Closed without merging',
    'It targets the main branch': 'The pull request targets the main branch',
    'It has no labels': 'No labels',
    'A review approves it': 'A review approves the change',
  }),
);

/** The same for titles with variable parts. */
const TITLE_PATTERNS: readonly (readonly [released: RegExp, current: string])[] = [
  [/^The ((?:column|table) `\w+`) is dropped$/, 'Destructive migration drops the $1'],
  [/^This line has the form of /, 'Hardcoded secret that looks like '],
  [/^The image (`.+`) has no version$/, 'Base image $1 is not pinned to a version'],
  [/^A workflow gets a token that may write /, 'Workflow token has write access to '],
  [/^Its sender rates it /, 'Reported with severity '],
  [/^It touches (?=\d+ files?$)/, 'The change touches '],
  [/^It is labelled /, 'Labelled '],
];

/** Returns a finding or remark with the title that its rule has today. */
export function withCurrentTitle<T extends Pick<Finding, 'title' | 'detail'>>(finding: T): T {
  return { ...finding, title: toCurrentTitle(finding) };
}

function toCurrentTitle({ title, detail }: Pick<Finding, 'title' | 'detail'>): string {
  // Only the detail named the injected value.
  if (title === 'Words of others become part of a script')
    return formatInjectionTitle(/`(github\.[\w.]+)`/.exec(detail)?.[1] ?? 'github.event.pull_request.title');
  const pattern = TITLE_PATTERNS.find(([released]) => released.test(title));
  return TITLES.get(title) ?? (pattern ? title.replace(...pattern) : title);
}
