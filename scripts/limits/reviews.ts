import { MAX_MOVED_FILES } from '../../agents/context/task/moved-files.ts';
import { MAX_ATTRIBUTE_FILES } from '../../agents/context/task/named-paths.ts';
import { MAX_CHECKED_TESTS } from '../../agents/proof/check.ts';
import { MAX_SUITE_FILES, NEARBY_FILES } from '../../agents/proof/judge.ts';
import { MAX_PART_CHARS } from '../../agents/proof/prompt.ts';
import { MAX_ATTEMPTS, MAX_OUTPUT_CHARS, PROOF_BUDGET } from '../../agents/proof/prove.ts';
import { MAX_SUITE_MS } from '../../agents/proof/regression.ts';
import { NEAR_LINES } from '../../agents/proof/versions.ts';
import { MAX_BRIEFING_CHARS } from '../../agents/repository/briefing/briefing.ts';
import {
  MAX_AGENT_CHARS,
  MAX_GUIDE_CHARS,
  MAX_REVIEW_RULE_CHARS,
} from '../../agents/repository/briefing/guidelines.ts';
import { MAX_LANGUAGES } from '../../agents/repository/briefing/language-hints.ts';
import { MAX_LESSONS } from '../../agents/repository/briefing/lessons.ts';
import { MAX_ISSUE_CHARS, MAX_ISSUES } from '../../agents/repository/briefing/linked-issues.ts';
import { MAX_REQUESTS_CHARS } from '../../agents/repository/briefing/requests/text.ts';
import { MAX_EXAMINED_RULES, MAX_REVIEW_RULES } from '../../agents/repository/briefing/review-rules.ts';
import { MAX_FILES as MAX_GUIDELINE_FILES } from '../../agents/repository/briefing/rule-files.ts';
import { MAX_FRONT_MATTER_CHARS } from '../../agents/repository/briefing/rule-scope.ts';
import { MAX_CHARS as MAX_CALLEE_CHARS, MAX_LINES as MAX_CALLEE_LINES } from '../../agents/repository/code/callees.ts';
import { MAX_LIST_CHARS, MAX_LISTED_NAMES, MAX_USES } from '../../agents/repository/code/callers.ts';
import { MAX_READ_FILES, MAX_TOTAL } from '../../agents/repository/code/select-uses.ts';
import { MINIMAL, NARROW, WIDE } from '../../agents/repository/code/widen.ts';
import { PLACEMENT_LIMITS } from '../../agents/repository/diff/hunk-places.ts';
import { MAX_FINDINGS, MAX_PROMPT_TOKENS, MIN_CHECK_TIMEOUT_MS } from '../../agents/review/check/check-findings.ts';
import { MAX_CITED_LINES } from '../../agents/review/check/cited-code.ts';
import { EVIDENCE_SIZES, MAX_CITATIONS } from '../../agents/review/check/evidence.ts';
import { MAX_SHOWN_PLACES } from '../../agents/review/check/shown-code.ts';
import { MAX_PASSAGES_PER_FINDING, MAX_SUPPORT_FILES } from '../../agents/review/check/supporting-code.ts';
import { MAX_BATCHES, MAX_REVIEW_BYTES } from '../../agents/review/default-workflow/batches.ts';
import {
  BRIEFING_SHARE,
  MAX_OMITTED_LIST_CHARS,
  MAX_PAGE_TOKENS,
} from '../../agents/review/default-workflow/change-text.ts';
import { MIN_OTHER_FIELD_CHARS } from '../../agents/review/default-workflow/narrowing.ts';
import { MAX_TRANSLATION_CHARS, MIN_LOCALES } from '../../agents/review/default-workflow/translations.ts';
import { MAX_LISTED_DISMISSALS } from '../../agents/review/dismissals/summary-text.ts';
import { MAX_SHOWN_FINDINGS } from '../../agents/review/handlers/conversation/findings.ts';
import { MAX_ANSWERS } from '../../agents/review/handlers/conversation/limits.ts';
import {
  MAX_COMMENT_CHARS,
  MAX_EARLIER_COMMENTS,
  MAX_QUESTION_CHARS,
} from '../../agents/review/handlers/conversation/open.ts';
import { MAX_CONTEXT_BYTES } from '../../agents/review/handlers/conversation/prompt.ts';
import { MAX_REPLY_CHARS } from '../../agents/review/handlers/conversation/reply-text.ts';
import { BUDGET as ANSWER_BUDGET } from '../../agents/review/handlers/conversation/think.ts';
import { MAX_LINE_COMMENTS } from '../../agents/review/publishing/plan.ts';
import { MAX_RANGE_LINES } from '../../agents/review/publishing/suggestion.ts';
import {
  MAX_ADVICE_CHARS,
  MAX_LISTED_REMARKS,
  MAX_SENTENCE_CHARS,
  MAX_BYTES as MAX_SUMMARY_BYTES,
  MAX_UNFOLDED,
} from '../../agents/review/publishing/summary.ts';
import {
  FOLLOW_UP_MS,
  RECONCILE_INTERVAL_MS,
  ROUND_BUDGET,
  START_DELAY_MS,
} from '../../agents/review/reconcile/reconciler.ts';
import { GRACE_MS } from '../../agents/review/reconcile/repository-reconciler.ts';
import { MAX_RECOMMENDATIONS } from '../../agents/review/remarks/advice.ts';
import { RETRY_DELAYS_MS } from '../../agents/review/retry.ts';
import { REVIEW_TTL_MS } from '../../agents/review/tables/expire-reviews.ts';
import { POLL_LIMITS } from '../../daemon/forge/polled-thread.ts';
import { MAX_BODY_CHARS, MAX_MESSAGES } from '../../daemon/review/checkout/checkout-target.ts';
import { MAX_UNTRACKED_BYTES } from '../../daemon/review/checkout/skipped-paths.ts';
import { MAX_RESULT_BYTES, MAX_RESULT_FILES } from '../../daemon/review/reuse/result-directory.ts';
import { LESSON_LIMITS } from '../../protocols/records/lesson-record.ts';
import { OVERRIDE_LIMITS } from '../../protocols/records/override-record.ts';
import { MAX_CHARS as MAX_SETTINGS_CHARS } from '../../protocols/repositories/read-repository-settings.ts';
import { MAX_INSTRUCTION_CHARS } from '../../protocols/repositories/repository-settings.ts';
import { DEFAULT_YAML_BOUNDS } from '../../protocols/settings/yaml-bounds.ts';
import { OVERRIDE_WAIT_MS } from '../../protocols/work/override.ts';
import { MAX_WHOLE_SUITE_CRATES, MAX_WHOLE_SUITE_GO_FILES } from '../../protocols/work/proof.ts';
import { MAX_COMMANDS } from '../../roles/policy/commands.ts';
import { ANSWER_LIMITS } from '../../roles/policy/fit-answer.ts';
import { MAX_AUTOMATIC_PROOFS, MAX_PROOFS } from '../../roles/policy/proof.ts';
import { MAX_ATTRIBUTES } from '../../roles/text/diff/attributes.ts';
import { count, duration, type LimitTopic, size } from './limit.ts';

const characters = (value: number) => count(value, 'characters');

export const REVIEW_LIMITS: readonly LimitTopic[] = [
  {
    title: 'Pull request reviews',
    limits: [
      [
        'Diff in one prompt',
        count(MAX_PAGE_TOKENS, 'tokens'),
        'The diff is read in batches. A small context window lowers this limit.',
      ],
      [
        'Diff in one review',
        `${count(MAX_REVIEW_BYTES, 'bytes')}, ${count(MAX_BATCHES, 'batches')}`,
        'The review is partial, and is not retried.',
      ],
      [
        '`.gitattributes` above skipped files',
        `${MAX_ATTRIBUTE_FILES} files, ${MAX_ATTRIBUTES} Linguist attributes from the first unset one`,
        'The others name no file. The review lists the skipped files.',
      ],
      [
        'Diff outside its field that a specialist reads',
        count(MIN_OTHER_FIELD_CHARS, 'characters'),
        'It gets only the names of those files.',
      ],
      ['Locales with the same changed keys', count(MIN_LOCALES - 1), 'One is read, and the others are named.'],
      ['Line of a translation that is only named', count(MAX_TRANSLATION_CHARS, 'characters'), 'The file is read.'],
      [
        'Names of files in other fields or locales',
        count(MAX_OMITTED_LIST_CHARS, 'characters'),
        'The others are counted. A small context window lowers this limit.',
      ],
      [
        'Files moved out of excluded paths',
        count(MAX_MOVED_FILES),
        'The others count as not read, so the review is partial.',
      ],
      [
        'Files in which the positions of hunks are compared after a rebase',
        `${count(PLACEMENT_LIMITS.files)}, with ${count(PLACEMENT_LIMITS.lines)} lines in total`,
        'The hunks of the others are reviewed again.',
      ],
      [
        'Lines above a hunk that are searched for a unique line to identify its position',
        count(PLACEMENT_LIMITS.landmarkLines),
        'The hunk is reviewed again.',
      ],
      [
        'Retries of an incomplete review',
        `after ${RETRY_DELAYS_MS.map(duration).join(', ')}`,
        'The review stays incomplete.',
      ],
      ['Remarks on lines in one review', count(MAX_LINE_COMMENTS), 'The others appear in the summary.'],
      ['Lines that a suggestion replaces', count(MAX_RANGE_LINES), 'The fix is shown as plain code.'],
      ['Code of a fix', characters(ANSWER_LIMITS.detail), 'The fix is omitted.'],
      ['Verdict', characters(MAX_SENTENCE_CHARS), 'It is truncated.'],
      [
        'Advice of one general',
        `${characters(MAX_ADVICE_CHARS)}, ${count(MAX_RECOMMENDATIONS, 'recommendations')}`,
        'It is truncated.',
      ],
      ['Unfolded defects in the summary', count(MAX_UNFOLDED), 'The others are folded.'],
      [
        'Dismissed findings that the summary lists',
        count(MAX_LISTED_DISMISSALS),
        'The less severe ones are only counted.',
      ],
      [
        'Summary',
        `${count(MAX_SUMMARY_BYTES, 'bytes')}, ${count(MAX_LISTED_REMARKS, 'remarks')}`,
        'Details and tests are truncated first. Then the least severe remarks are only counted.',
      ],
      ['Findings in the check of findings', count(MAX_FINDINGS), 'The least severe are posted unchecked.'],
      [
        'Prompt of the check of findings',
        count(MAX_PROMPT_TOKENS, 'tokens'),
        `The code around each finding shrinks (${EVIDENCE_SIZES.map(({ contextLines }) => contextLines).join(', ')} lines), and so does the other code that reviewers read. Then the least severe are posted unchecked.`,
      ],
      [
        'Cited code in the check of findings',
        `${count(MAX_CITATIONS, 'places')} of ${count(MAX_CITED_LINES, 'lines')}`,
        'Those of the least severe findings are omitted.',
      ],
      [
        'Other code that reviewers read, in the check of findings',
        `${count(EVIDENCE_SIZES[0].supportChars, 'characters')} from ${count(MAX_SUPPORT_FILES, 'files')}`,
        `The code that has least in common with a finding is omitted. A result records the last ${MAX_SHOWN_PLACES} places from tools, and as many from the prompt.`,
      ],
      [
        'Passages of that code for one finding',
        count(MAX_PASSAGES_PER_FINDING),
        'Those that have least in common with it are omitted.',
      ],
      [
        'Time for the check of findings',
        `\`model.timeout\`, at least ${duration(MIN_CHECK_TIMEOUT_MS)}`,
        'All findings are posted unchecked. Until then, the check `mindmesh` stays pending.',
      ],
      [
        'Wait for a late webhook',
        duration(GRACE_MS),
        `The next search for missed pull requests requests the review. Searches run ${duration(START_DELAY_MS)} after a start, then every ${duration(RECONCILE_INTERVAL_MS)}.`,
      ],
      [
        'One search for missed pull requests',
        `${count(ROUND_BUDGET.requests, 'reviews')}, ${count(ROUND_BUDGET.reads, 'pull requests')} read`,
        `If reviews are left, the next search follows after ${duration(FOLLOW_UP_MS)}.`,
      ],
      [
        'Open pull requests searched per repository',
        count(POLL_LIMITS.openPulls),
        'The least recently updated are skipped.',
      ],
      [
        '`.mindmesh.yaml`',
        `${characters(MAX_SETTINGS_CHARS)}, ${count(DEFAULT_YAML_BOUNDS.aliases, 'aliases')}`,
        "The file counts as unreadable, so no code goes to a reviewer's model.",
      ],
      ['One text in `reviews.instructions`', characters(MAX_INSTRUCTION_CHARS), 'It is reported as a mistake.'],
      ['Untracked file in `mindmesh review`', size(MAX_UNTRACKED_BYTES), 'The file is excluded.'],
      [
        'Results in `--results-dir` of `mindmesh review`',
        `${count(MAX_RESULT_FILES, 'files')} of ${size(MAX_RESULT_BYTES)}`,
        'The oldest are deleted. A larger result is neither saved nor read.',
      ],
      [
        'Commit messages in `mindmesh review`',
        `${count(MAX_MESSAGES, 'messages')}, ${characters(MAX_BODY_CHARS)}`,
        'The rest is omitted.',
      ],
    ],
  },
  {
    title: 'Comment commands and overrides',
    limits: [
      ['Commands in one comment', count(MAX_COMMANDS), 'The rest is ignored.'],
      ['Reason of an override', characters(OVERRIDE_LIMITS.reasonChars), 'It is truncated.'],
      ['Overrides of one pull request', count(OVERRIDE_LIMITS.perPullRequest), 'The oldest no longer counts.'],
      ['Wait of an override for the forge', duration(OVERRIDE_WAIT_MS), 'Nothing is overridden. Comment again.'],
      [
        'Lifetime of overrides',
        `while the pull request is open and has changed within ${duration(REVIEW_TTL_MS)}, and at least that long after the last one`,
        'They no longer count, and are no longer listed.',
      ],
      [
        'Events of a pull request on GitHub, such as labels and force pushes',
        count(POLL_LIMITS.entries),
        'Nothing can be overridden. Open a new pull request.',
      ],
    ],
  },
  {
    title: 'Review context',
    limits: [
      [
        'All context besides the diff',
        `${characters(MAX_BRIEFING_CHARS)}, ${BRIEFING_SHARE * 100} % of the available tokens`,
        'The longest parts are truncated first.',
      ],
      [
        'Requests of people who may approve, also in a repair',
        characters(MAX_REQUESTS_CHARS),
        'Long ones are truncated, and the oldest are omitted.',
      ],
      ['Linked issues', `${MAX_ISSUES}, of ${characters(MAX_ISSUE_CHARS)} each`, 'The rest is omitted.'],
      [
        'Files of repository guidelines',
        `${MAX_GUIDELINE_FILES}, of ${characters(MAX_AGENT_CHARS)} each`,
        'The rest is omitted.',
      ],
      [
        'Rule files of other reviewers',
        `${MAX_EXAMINED_RULES} examined; ${MAX_REVIEW_RULES} shown, of ${characters(MAX_AGENT_CHARS)} each and ${characters(MAX_REVIEW_RULE_CHARS)} in total`,
        'The review names the others.',
      ],
      ['Front matter of a rule file', characters(MAX_FRONT_MATTER_CHARS), 'The review names the file as not read.'],
      ['`CONTRIBUTING.md`', characters(MAX_GUIDE_CHARS), 'The rest is omitted.'],
      [
        'Changed function that is shown whole',
        count(WIDE.whole, 'lines'),
        `Its signature and ${WIDE.around} lines around each change are shown. A large diff gets less.`,
      ],
      [
        'Changed test function that is shown whole',
        count(NARROW.whole, 'lines'),
        `Its signature and ${NARROW.around} lines around each change are shown.`,
      ],
      [
        'Function with a mechanical change that is shown whole',
        count(MINIMAL.whole, 'lines'),
        `Its signature and ${MINIMAL.around} lines around each change are shown.`,
      ],
      [
        'Callers',
        `${MAX_LISTED_NAMES} names with ${MAX_USES} uses each, ${characters(MAX_LIST_CHARS)} in total`,
        'Removed names and changed signatures take priority.',
      ],
      [
        'Files that are checked for callers',
        count(MAX_READ_FILES),
        'The nearest are checked, and the others are not listed.',
      ],
      ['Uses of one name', count(MAX_TOTAL), 'The prompt names it, without its callers.'],
      [
        'Called functions',
        `${MAX_CALLEE_LINES} lines each, ${characters(MAX_CALLEE_CHARS)} in total`,
        'New and removed calls take priority, then short functions. One that does not fit is omitted entirely.',
      ],
      ['Languages with hints', count(MAX_LANGUAGES), 'The others get no hints.'],
    ],
  },
  {
    title: 'Conversations and lessons',
    limits: [
      [
        'Answers',
        `${MAX_ANSWERS.thread} per thread, ${MAX_ANSWERS.pull} per pull request`,
        'mindmesh posts one notice and stops answering. Its other comments there count as answers.',
      ],
      [
        'Answers to an author without write permission',
        count(MAX_ANSWERS.outsider),
        'mindmesh posts one notice and stops answering that author.',
      ],
      [
        'Work on one answer',
        `${ANSWER_BUDGET.turns} turns, ${count(ANSWER_BUDGET.tokens, 'tokens')}, ${duration(ANSWER_BUDGET.seconds * 1_000)}`,
        "The work ends. The general's manifest can lower these limits.",
      ],
      ['Length of an answer', characters(MAX_REPLY_CHARS), 'It is truncated.'],
      ['Length of a question', characters(MAX_QUESTION_CHARS), 'It is truncated.'],
      [
        'Earlier comments that the model reads',
        `${MAX_EARLIER_COMMENTS}, of ${characters(MAX_COMMENT_CHARS)} each`,
        'The first and the newest are kept.',
      ],
      [
        'Open findings that the model reads for a comment outside their threads',
        count(MAX_SHOWN_FINDINGS),
        'The most severe are kept. Name another by its id.',
      ],
      [
        'Diff and context for an answer',
        `${count(MAX_CONTEXT_BYTES.member, 'bytes')}, or ${count(MAX_CONTEXT_BYTES.outsider)} for an author without write permission`,
        "The thread's file takes priority.",
      ],
      [
        'One lesson',
        `${characters(LESSON_LIMITS.textChars)}, ${LESSON_LIMITS.paths} patterns`,
        'A longer lesson is not saved, and further patterns are ignored. A comment teaches at most one lesson.',
      ],
      ['Lessons per repository', count(LESSON_LIMITS.perRepository), 'New lessons are not saved.'],
      ['Lessons in a prompt', count(MAX_LESSONS), 'Those with paths and the newest take priority.'],
    ],
  },
  {
    title: 'Proofs',
    limits: [
      ['Proofs started per pull request or `mindmesh review --prove`', count(MAX_PROOFS), 'No further proof starts.'],
      [
        'Proofs of a pull request, including requested ones, after which `reviews.prove` stops',
        count(MAX_AUTOMATIC_PROOFS),
        'Only `/mindmesh prove` starts more.',
      ],
      [
        'One proof',
        `${MAX_ATTEMPTS} tests, ${PROOF_BUDGET.turns} turns, ${count(PROOF_BUDGET.tokens, 'tokens')}, ${duration(PROOF_BUDGET.seconds * 1_000)}`,
        'The proof ends without a reproduction.',
      ],
      [
        'Time for the existing tests',
        duration(MAX_SUITE_MS),
        'The run is stopped. Only tests that failed until then count against the fix, and the proof says so.',
      ],
      [
        'Test files of a suite that a fix must not break',
        count(MAX_SUITE_FILES),
        `Only the ${NEARBY_FILES} nearest files run, and the proof says so.`,
      ],
      [
        'Size of a Go module or Cargo workspace whose existing tests all run',
        `${count(MAX_WHOLE_SUITE_GO_FILES, 'Go files')}, ${count(MAX_WHOLE_SUITE_CRATES, 'crates')}`,
        'Only the packages of the finding and of the new test are tested, and the proof says so.',
      ],
      [
        'Existing tests that the check of the environment tries',
        count(MAX_CHECKED_TESTS),
        'If none of them can run, no model is called.',
      ],
      [
        "Distance of the model's fix from the finding",
        count(NEAR_LINES, 'lines'),
        'The fix counts only if it edits a hunk of the change in that file.',
      ],
      [
        'Title and description of the change in a proof',
        characters(MAX_PART_CHARS),
        'The middle is omitted, and the proof says so.',
      ],
      ['Test output in a remark', characters(MAX_OUTPUT_CHARS), 'It is truncated.'],
    ],
  },
];
