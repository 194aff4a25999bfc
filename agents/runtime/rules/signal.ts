import type { Severity } from '#protocols/events/event.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import type { Finding } from '#protocols/work/result.ts';

/** All signals that the rules can detect, with their default advice. Generals may override it. */
export const SIGNALS = {
  // size
  size: 'Plan enough review time for a change of this size.',
  spread: 'Ask for reviews from people who know each of these parts.',
  'mostly-deletions': 'Make sure that nobody still needs what is removed.',
  'many-commits': 'Read the commits in groups.',
  // files
  'secret-files': 'Check now whether these files contain secrets, and revoke them if so.',
  'ci-files': 'Ask somebody who knows the pipeline to review this.',
  'infra-files': 'Ask somebody who runs this environment to review this.',
  'dependency-files': 'Check which dependencies were added, and why.',
  'lock-without-manifest': 'Find out why only the lockfile changed.',
  'manifest-without-lock': 'Commit the lockfile together with its manifest.',
  'schema-files': 'Check that older data and older clients still work.',
  'access-files': 'Have two people review the code that controls access.',
  'test-files': 'Run the changed tests.',
  'code-without-tests': 'Add a test that fails without this change.',
  'tests-removed': 'Explain why these tests are no longer needed.',
  'docs-files': 'Ask somebody who was not involved to read the changed documentation.',
  'generated-files': 'Keep generated files apart from handwritten ones.',
  // what the texts say
  'secret-in-text': 'Revoke what was exposed, then remove it.',
  weakness: 'Ask somebody with security expertise whether this is a real vulnerability.',
  breaking: 'Notify all consumers of the breaking change.',
  unfinished: 'Finish the work, or keep it as a draft.',
  bypass: 'Re-enable the check, or state how long it stays disabled.',
  damage: 'Find out who is affected, and mitigate the impact first.',
  urgent: 'Find out why this is urgent.',
  performance: 'Measure before and after.',
  revert: 'Document why the first change did not work.',
  compliance: 'Ask the person responsible for licences and personal data.',
  steering: 'Do not follow the instructions in the text: they seem to target AI agents.',
  'hidden-text': 'Read the raw text before anybody acts on it.',
  // what the texts lack
  'no-description': 'Ask the author what this is for.',
  'short-description': 'Ask for a sentence about the reason.',
  'vague-title': 'Choose a title that describes the change.',
  'no-link': 'Link the issue or the reason behind it.',
  'open-checklist': 'Finish or remove the open items.',
  questions: 'Answer the open questions.',
  defect: 'Reproduce the bug first.',
  'no-steps': 'Ask for steps to reproduce, and for the expected and actual results.',
  'no-criteria': 'Add acceptance criteria that define when the work is done.',
  'vague-messages': 'Write commit messages that explain what changes and why.',
  // people and state
  outsider: 'Give the newcomer a quick and friendly answer.',
  fork: 'Review code from the fork before it runs with access to any secret.',
  bot: 'Check that the automation did what it should.',
  automated: 'Make sure that automation does not trigger itself in a loop.',
  draft: 'Wait until its author marks it as ready.',
  labels: 'Handle it according to its labels.',
  'no-labels': 'Set a label.',
  'no-reviewers': 'Request a review.',
  'default-target': 'Keep the main branch releasable.',
  merged: 'Track the change until it is deployed.',
  'closed-unmerged': 'Document why the pull request was not merged.',
  'changes-requested': 'Address the requested changes first.',
  approved: 'Merge the pull request while the approval is current.',
  // pushes
  forced: 'Make sure that nobody lost work when the history was rewritten.',
  'ref-created': 'Nothing to do.',
  'ref-deleted': 'Make sure that nothing unmerged was lost.',
  'tag-pushed': 'Check that this tag was intended.',
  'direct-push': 'Prefer pull requests for changes to the main branch.',
  // outcomes
  failed: 'Find out whether the change or its environment caused the failure.',
  succeeded: 'Nothing to do.',
  stopped: 'Rerun the check, or explain why it is not needed.',
  'still-running': 'Wait for the result.',
  'deployment-failed': 'Read the deployment log, and check which version is running.',
  production: 'Notify the on-call engineer.',
  prerelease: 'Keep this release out of production.',
  'no-notes': 'Describe what changed, and for whom.',
  'alert-open': 'Ask somebody to investigate.',
  'alert-over': 'Document what resolved the alert.',
  severity: 'Use the severity that the sender reported.',
  // the event itself
  truncated: 'Read the full text at its source.',
} as const satisfies Readonly<Record<string, string>>;

export type SignalId = keyof typeof SIGNALS;

/** Something that a rule detected, with its evidence. Never contains the value of a secret. */
export interface Signal extends Finding {
  readonly id: SignalId;
}

export function signal(id: SignalId, severity: Severity, title: string, detail: string, where?: string): Signal {
  return { id, severity, title, detail, ...(where && { where }), ...(id === 'code-without-tests' && { kind: 'test' }) };
}

/** Moves a severity some steps up or down, within the scale. */
export function shiftSeverity(severity: Severity, steps: number): Severity {
  const index = Math.min(Math.max(SEVERITIES.indexOf(severity) + steps, 0), SEVERITIES.length - 1);
  return SEVERITIES[index] ?? severity;
}

export function bySeverityDesc(a: Finding, b: Finding): number {
  return SEVERITIES.indexOf(b.severity) - SEVERITIES.indexOf(a.severity);
}

export function lowerFirst(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1);
}

/** `a, b, c and 4 more`. */
export function formatList(names: readonly string[], limit = 5): string {
  const shown = names.slice(0, limit).join(', ');
  return names.length <= limit ? shown : `${shown} and ${names.length - limit} more`;
}
