import { MAX_MANIFEST_READS } from '../../../agents/context/gate/gate-changes.ts';
import { MAX_LOG_KEY_FILES } from '../../../agents/context/task/key-mask.ts';
import { MAX_LOCK_FILE_READS } from '../../../agents/context/task/lock-files.ts';
import { MAX_HEADER_READS, MIN_HEADER_READ_LINES } from '../../../agents/context/task/marked-files.ts';
import { MAX_MOVED_FILES } from '../../../agents/context/task/moved-files.ts';
import { MAX_SUITE_FILES } from '../../../agents/proof/judge.ts';
import { MAX_ATTEMPTS, PROOF_BUDGET } from '../../../agents/proof/prove.ts';
import { MAX_SUITE_MS } from '../../../agents/proof/regression.ts';
import { NEAR_LINES } from '../../../agents/proof/versions.ts';
import { MAX_BRIEFING_CHARS } from '../../../agents/repository/briefing/briefing.ts';
import {
  MAX_AGENT_CHARS,
  MAX_GUIDE_CHARS,
  MAX_REVIEW_RULE_CHARS,
} from '../../../agents/repository/briefing/guidelines.ts';
import { MAX_LESSONS } from '../../../agents/repository/briefing/lessons.ts';
import { MAX_ISSUE_CHARS, MAX_ISSUES } from '../../../agents/repository/briefing/linked-issues.ts';
import { MAX_REVIEW_RULES } from '../../../agents/repository/briefing/review-rules.ts';
import { MAX_FILES as MAX_GUIDELINE_FILES } from '../../../agents/repository/briefing/rule-files.ts';
import { MAX_SOURCE_PATCH_CHARS } from '../../../agents/repository/code/changed-sources.ts';
import { MAX_NAMED_FILES } from '../../../agents/repository/diff/changed-files.ts';
import { MAX_FINDINGS } from '../../../agents/review/check/check-findings.ts';
import { EVIDENCE_SIZES } from '../../../agents/review/check/evidence.ts';
import { MAX_MATCHES } from '../../../agents/review/check/searches.ts';
import { MAX_BATCHES, MAX_REVIEW_BYTES } from '../../../agents/review/default-workflow/batches.ts';
import { MAX_PAGE_TOKENS } from '../../../agents/review/default-workflow/change-text.ts';
import { MIN_OTHER_FIELD_CHARS } from '../../../agents/review/default-workflow/narrowing.ts';
import { MAX_ANSWERS } from '../../../agents/review/handlers/conversation/limits.ts';
import { MAX_LINE_COMMENTS } from '../../../agents/review/publishing/plan.ts';
import { RETRY_DELAYS_MS } from '../../../agents/review/retry.ts';
import { POLL_LIMITS } from '../../../daemon/adapters/forges/shared/polled-thread.ts';
import { MAX_UNTRACKED_BYTES } from '../../../daemon/commands/review/checkout/skipped-paths.ts';
import { LESSON_LIMITS } from '../../../protocols/records/lesson-record.ts';
import { PERMISSION_WAIT_MS } from '../../../protocols/repositories/permission.ts';
import { MAX_CHARS as MAX_SETTINGS_CHARS } from '../../../protocols/repositories/read-repository-settings.ts';
import { MAX_INSTRUCTION_CHARS } from '../../../protocols/repositories/repository-settings.ts';
import { MAX_WHOLE_SUITE_CRATES, MAX_WHOLE_SUITE_GO_FILES } from '../../../protocols/work/proof.ts';
import { MAX_WAITING_FILES } from '../../../protocols/work/waiting-files.ts';
import { MAX_COMMANDS } from '../../../roles/policy/commands.ts';
import { MAX_AUTOMATIC_PROOFS, MAX_PROOFS } from '../../../roles/policy/proof.ts';
import { characters, count, duration, type Limits, size } from './limit.ts';

const STOPS_ANSWERING = 'mindmesh posts one notice and stops answering.';

export const REVIEW_LIMITS: Limits = {
  'Pull request reviews': [
    ['Diff in one prompt', count(MAX_PAGE_TOKENS, 'tokens'), 'The diff is read in batches.'],
    [
      'Diff in one review',
      `${count(MAX_REVIEW_BYTES, 'bytes')}, ${count(MAX_BATCHES, 'batches')}`,
      'The review is partial, and is not retried. `/mindmesh review` continues it.',
    ],
    [
      'Patches whose surrounding code and callers are read',
      `${count(MAX_SOURCE_PATCH_CHARS)} characters`,
      'The least relevant files get none.',
    ],
    [
      'Files checked for a generated header',
      `${count(MAX_HEADER_READS)}, with at least ${count(MIN_HEADER_READ_LINES, 'changed lines')}`,
      'The others are read.',
    ],
    [
      'Changed key files and manifests that are read whole to mask them',
      count(MAX_MANIFEST_READS),
      'In the others, every indented value and all data of an unknown kind is masked.',
    ],
    ['Key files whose values are masked in a log', count(MAX_LOG_KEY_FILES), 'Those nearest to the root are used.'],
    [
      'Lock files of a fork that the fixed rule reads whole',
      count(MAX_LOCK_FILE_READS),
      'The rule and the reviewers read the diff of the others, and of a file that is too large to fetch.',
    ],
    [
      'Files of a fork that a maintainer can accept',
      count(MAX_WAITING_FILES),
      'A change with more unread files needs an override.',
    ],
    ['Skipped, masked or accepted files that a review names', count(MAX_NAMED_FILES), 'The others are counted.'],
    ['Files moved out of excluded paths', count(MAX_MOVED_FILES), 'The review is partial.'],
    [
      'Diff outside the field of a specialist',
      characters(MIN_OTHER_FIELD_CHARS),
      'The specialist gets only the names of those files.',
    ],
    [
      'Retries of a failed review',
      `after ${RETRY_DELAYS_MS.map(duration).join(', ')}`,
      'The review stays incomplete. After a spent budget, it is retried at midnight UTC instead.',
    ],
    ['Line comments in one review', count(MAX_LINE_COMMENTS), 'The other findings appear in the summary.'],
    ['Findings that are checked before posting', count(MAX_FINDINGS), 'The least severe are posted unchecked.'],
    [
      'Imports, and lines with the names in findings, in one check of findings',
      `${characters(EVIDENCE_SIZES[0].searchChars)}, and ${count(MAX_MATCHES)} matches of one search`,
      'The check omits the largest searches, and may reject a finding that a name is missing.',
    ],
    ['`.mindmesh.yaml`', characters(MAX_SETTINGS_CHARS), 'The file is unreadable, so no code is reviewed.'],
    ['One text in `reviews.instructions`', characters(MAX_INSTRUCTION_CHARS), 'The setting is invalid.'],
    ['Untracked file in `mindmesh review`', size(MAX_UNTRACKED_BYTES), 'The file is excluded.'],
  ],
  'Comment commands and overrides': [
    ['Commands in one comment', count(MAX_COMMANDS), 'The rest are ignored.'],
    ['Wait of a command for the forge', duration(PERMISSION_WAIT_MS), 'The command has no effect. Comment again.'],
    [
      'Events of a pull request on GitHub, such as force pushes',
      count(POLL_LIMITS.entries),
      'Nothing can be overridden. Open a new pull request.',
    ],
  ],
  'Review context': [
    ['All context besides the diff', characters(MAX_BRIEFING_CHARS), 'The longest parts are truncated.'],
    ['Linked issues', `${MAX_ISSUES}, of ${characters(MAX_ISSUE_CHARS)} each`, 'The rest is omitted.'],
    ['Guideline files', `${MAX_GUIDELINE_FILES}, of ${characters(MAX_AGENT_CHARS)} each`, 'The rest is omitted.'],
    [
      'Rule files of other reviewers',
      `${MAX_REVIEW_RULES}, with ${characters(MAX_REVIEW_RULE_CHARS)} in total`,
      'The review lists the files that it did not read.',
    ],
    ['`CONTRIBUTING.md`', characters(MAX_GUIDE_CHARS), 'The rest is omitted.'],
  ],
  'Conversations and lessons': [
    ['Answers in one thread', count(MAX_ANSWERS.thread), STOPS_ANSWERING],
    ['Answers in one pull request', count(MAX_ANSWERS.pull), STOPS_ANSWERING],
    ['Answers to an author without write permission', count(MAX_ANSWERS.outsider), STOPS_ANSWERING],
    ['Text of a lesson', characters(LESSON_LIMITS.textChars), 'The lesson is not saved.'],
    ['Lessons per repository', count(LESSON_LIMITS.perRepository), 'New lessons are not saved.'],
    ['Lessons in one review', count(MAX_LESSONS), 'Lessons with paths come first, then the newest.'],
  ],
  Proofs: [
    ['Proofs per pull request or `mindmesh review --prove`', count(MAX_PROOFS), 'No further proof starts.'],
    ['Proofs after which `reviews.prove` stops', count(MAX_AUTOMATIC_PROOFS), 'Only `/mindmesh prove` starts more.'],
    [
      'Work on one proof',
      `${MAX_ATTEMPTS} tests, ${count(PROOF_BUDGET.tokens, 'tokens')}, ${duration(PROOF_BUDGET.seconds * 1_000)}`,
      'The proof ends without a reproduction.',
    ],
    ['Time for the existing tests', duration(MAX_SUITE_MS), 'Only failures until then count against the fix.'],
    [
      'Size of a test suite that runs completely',
      `${MAX_SUITE_FILES} test files, ${MAX_WHOLE_SUITE_GO_FILES} Go files or ${MAX_WHOLE_SUITE_CRATES} crates`,
      'Only the tests near the finding run.',
    ],
    ['Distance of a fix from its finding', count(NEAR_LINES, 'lines'), 'The fix must edit a hunk of the change.'],
  ],
};
