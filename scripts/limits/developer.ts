import {
  MAX_ANNOTATIONS,
  MAX_CHARS as MAX_CHECK_CHARS,
  MAX_CHECKS,
} from '../../agents/develop/checks/failed-checks.ts';
import { TOKEN_SHARES } from '../../agents/develop/developer/ask.ts';
import { MAX_TEMPLATE_CHARS } from '../../agents/develop/developer/conventions/brief.ts';
import { HISTORY_LIMIT } from '../../agents/develop/developer/conventions/commit-conventions.ts';
import { MAX_TEST_ATTEMPTS } from '../../agents/develop/developer/developer.ts';
import { MAX_SUGGESTIONS } from '../../agents/develop/developer/fix/proposal.ts';
import { MAX_FINDINGS as MAX_FIXED_FINDINGS } from '../../agents/develop/developer/fix/request.ts';
import { MAX_TOTAL_CHARS as MAX_ISSUE_COMMENTS_CHARS } from '../../agents/develop/developer/issue-comments.ts';
import { MAX_DIFF_BYTES } from '../../agents/develop/developer/prompts/pull-code.ts';
import { MAX_SHOWN_BYTES } from '../../agents/develop/developer/prompts/shown-files.ts';
import {
  MAX_CONFLICTS,
  MAX_CHARS as MAX_MERGED_CHARS,
  MAX_FILES as MAX_MERGED_FILES,
} from '../../agents/develop/developer/pull/base-merge.ts';
import { MAX_REMARKS, MAX_REMARKS_CHARS, MAX_TALK_CHARS } from '../../agents/develop/developer/pull/conversation.ts';
import { MAX_ENTRY_CHARS } from '../../agents/develop/developer/pull/description.ts';
import { MAX_FILE_BYTES as MAX_MERGED_FILE_BYTES } from '../../agents/develop/developer/pull/merge-files.ts';
import { MAX_FINDINGS as MAX_REPAIRED_FINDINGS } from '../../agents/develop/developer/pull/repair.ts';
import { MAX_ROUNDS } from '../../agents/develop/developer/pull/rounds.ts';
import { MAX_OUTPUT_CHARS as MAX_COMMAND_OUTPUT_CHARS } from '../../agents/develop/developer/tools/run-command.ts';
import { MAX_CHANGED_FILES, MAX_DRAFT_CHARS } from '../../agents/develop/developer/tools/working-copy.ts';
import { MAX_COMMENTS_CHARS } from '../../agents/develop/product-owner/ask.ts';
import { MAX_QUESTIONS } from '../../agents/develop/product-owner/form.ts';
import { MAX_PARTS, MAX_PLAN_BYTES } from '../../agents/develop/product-owner/split/proposal.ts';
import { MAX_REPAIRS } from '../../agents/develop/routing/repair.ts';
import { APPROVER_WAIT_MS, OTHERS_WAIT_MS } from '../../agents/people/awaited-permissions.ts';
import { MAX_TRACED_RULES } from '../../agents/repository/briefing/rule-paths.ts';
import { MAX_SUITES } from '../../agents/repository/testing/suites.ts';
import { MAX_OUTPUT_CHARS as MAX_TRANSCRIPT_CHARS } from '../../agents/runs/controller/end-run.ts';
import { MAX_LOST_JOBS } from '../../agents/runs/controller/reconcile.ts';
import { ANSWER_DEADLINE_SHARE } from '../../agents/runtime/loop/budget.ts';
import { MIN_TOKENS_FOR_TOOLS } from '../../agents/runtime/loop/think.ts';
import { BROWSER_TOKEN_TTL_MS, MAX_ISSUED, MAX_ISSUED_PER_USER } from '../../daemon/http/auth/browser-tokens.ts';
import { MAX_DISK_REQUEST_BYTES } from '../../daemon/kube/sandbox/manifest.ts';
import { SANDBOX_ATTEMPTS } from '../../daemon/workspace/git-workspace.ts';
import { IDLE_POD_MS, POD_REUSE_MS } from '../../daemon/workspace/jobs/job-sandboxes.ts';
import { SERVICE_START_MS } from '../../daemon/workspace/jobs/pod.ts';
import { LEASE_S } from '../../daemon/workspace/jobs/scripts.ts';
import { LFS_BOUNDS } from '../../daemon/workspace/origin/lfs.ts';
import { MAX_SUBMODULES } from '../../daemon/workspace/origin/submodules.ts';
import { MAX_TAG_DISTANCE } from '../../daemon/workspace/origin/version.ts';
import { MAX_FOLDERS } from '../../daemon/workspace/packages/ecosystem.ts';
import { MAX_RUNTIMES } from '../../daemon/workspace/packages/javascript/runtimes.ts';
import { MAX_DISK_SHARE, DEFAULT_BOUNDS as PACKAGE_CACHE } from '../../daemon/workspace/packages/package-cache.ts';
import { DEFAULT_SANDBOX_LIMITS, HOME_BYTES, PACKAGE_ROOM_BYTES } from '../../daemon/workspace/sandbox-args.ts';
import { DEFAULT_WORKSPACE_BOUNDS } from '../../daemon/workspace/workspace-bounds.ts';
import { MAX_XML_CHARS } from '../../lib/xml.ts';
import { TEXT_LIMITS } from '../../protocols/events/event-constants.ts';
import { MAX_SETUP_COMMANDS } from '../../protocols/repositories/repository-settings.ts';
import { MAX_SERVICES } from '../../protocols/repositories/test-environment.ts';
import { MAX_WAIVERS } from '../../protocols/work/waiver.ts';
import { count, duration, type LimitTopic, size } from './limit.ts';

const CHARS = 'characters';

export const DEVELOPER_LIMITS: readonly LimitTopic[] = [
  {
    title: 'Issues, approvals and sign-ins',
    limits: [
      ['Text of an issue', size(TEXT_LIMITS.body), 'The issue cannot be approved.'],
      [
        'Comments that the product owner reads',
        count(MAX_COMMENTS_CHARS, CHARS),
        'Comments of the author and of approvers come first, then answers, then the newest. Long ones are truncated.',
      ],
      ['Questions in one comment', count(MAX_QUESTIONS), 'The rest is omitted.'],
      [
        'Plan that splits an issue',
        `${count(MAX_PARTS, 'parts')}, ${count(MAX_PLAN_BYTES, 'bytes')}`,
        'The product owner suggests splitting the issue manually.',
      ],
      [
        'Permission lookup for an owner or member',
        duration(APPROVER_WAIT_MS),
        'The command is accepted, based on the event. `override` keeps waiting.',
      ],
      ['Permission lookup for anybody else', duration(OTHERS_WAIT_MS), 'The command is ignored.'],
      ['Lifetime of a sign-in', duration(BROWSER_TOKEN_TTL_MS), 'The person signs in again.'],
      [
        'Sign-ins within that time',
        `${count(MAX_ISSUED)}, and ${count(MAX_ISSUED_PER_USER)} per name`,
        'Further sign-ins are rejected.',
      ],
    ],
  },
  {
    title: 'Building and repairing',
    limits: [
      ['Attempts at a change', count(MAX_TEST_ATTEMPTS), 'The developer stops and comments.'],
      [
        'Share of the remaining `budget.tokens`',
        `${count(TOKEN_SHARES.plan * 100, '%')} for the plan, ${count(TOKEN_SHARES.write * 100, '%')} for an attempt`,
        'The model must answer without further tool calls.',
      ],
      [
        'Share of `budget.seconds`',
        count(ANSWER_DEADLINE_SHARE * 100, '%'),
        'The model must answer without further tool calls.',
      ],
      ['Smallest context window for tools', count(MIN_TOKENS_FOR_TOOLS, 'tokens'), 'A smaller model gets no tools.'],
      ['Comments of an issue in the prompt', count(MAX_ISSUE_COMMENTS_CHARS, CHARS), 'The comments are truncated.'],
      ['Files in the prompt after the plan', count(MAX_SHOWN_BYTES, 'bytes'), 'The rest is omitted.'],
      ['Diff of the pull request in the prompt', count(MAX_DIFF_BYTES, 'bytes'), 'The diff is truncated.'],
      ['Pull request template', count(MAX_TEMPLATE_CHARS, CHARS), 'The template is truncated.'],
      ['Commits that set the style of subjects', count(HISTORY_LIMIT), 'Older commits are ignored.'],
      ['Output of `run_command`', count(MAX_COMMAND_OUTPUT_CHARS, CHARS), 'The model gets the end.'],
      [
        'Changes made with tools',
        `${count(MAX_CHANGED_FILES, 'files')}, ${count(MAX_DRAFT_CHARS, CHARS)}`,
        'The tool rejects the change.',
      ],
      [
        'Remarks of one review',
        `${count(MAX_REMARKS)}, with ${count(MAX_REMARKS_CHARS, CHARS)}`,
        'The rest is omitted.',
      ],
      [
        'Earlier conversation on the pull request',
        count(MAX_TALK_CHARS, CHARS),
        'Truncated. The threads that the developer must answer come first.',
      ],
      [
        'Text about a later commit in the description',
        count(MAX_ENTRY_CHARS, CHARS),
        'Truncated. The reply has all of it.',
      ],
      [
        'Answered comments, reviews and `/mindmesh fix` per pull request',
        count(MAX_ROUNDS),
        'The developer reports the limit and makes no more changes.',
      ],
      ['Entries of `approvals.waive`, and patterns in each', count(MAX_WAIVERS), 'The configuration is rejected.'],
      [
        'Rule files whose imports are traced for a brief',
        count(MAX_TRACED_RULES),
        'Its draft cannot change any `.md`, `.mdc` or `.txt` file.',
      ],
      [
        'Repairs after a comment, review or approved text',
        count(MAX_REPAIRS),
        'The developer stops until somebody comments.',
      ],
      [
        'Failed checks in a repair',
        `${count(MAX_CHECKS, 'checks')}, ${count(MAX_ANNOTATIONS, 'annotations')} per check, ${count(MAX_CHECK_CHARS.total, CHARS)} in total`,
        'Logs keep the lines around their failures, and other checks are only named.',
      ],
      ['Findings in a repair', count(MAX_REPAIRED_FINDINGS), 'The rest is omitted.'],
      [
        'Pull request into which the base is merged',
        `${count(MAX_MERGED_FILES, 'files')}, ${size(MAX_MERGED_CHARS)} in total, ${size(MAX_MERGED_FILE_BYTES)} per file, ${count(MAX_CONFLICTS, 'conflicting files')}`,
        'A person must merge the base.',
      ],
      ['Findings for one `/mindmesh fix`', count(MAX_FIXED_FINDINGS), 'The least severe are omitted.'],
      ['Suggestions for one `/mindmesh fix`', count(MAX_SUGGESTIONS), 'The model’s answer is invalid.'],
    ],
  },
  {
    title: 'Test sandbox',
    limits: [
      [
        'Repository',
        `${count(DEFAULT_WORKSPACE_BOUNDS.files, 'files')}, ${size(DEFAULT_WORKSPACE_BOUNDS.treeBytes)}`,
        'The developer cannot work on it.',
      ],
      ['File that the developer reads or writes', size(DEFAULT_WORKSPACE_BOUNDS.fileBytes), 'The file is rejected.'],
      ['`setup` commands', count(MAX_SETUP_COMMANDS), 'The setting is invalid.'],
      ['Test commands', count(MAX_SUITES), 'The rest is listed as not run.'],
      ['Directories with their own packages, per language except Go', count(MAX_FOLDERS), 'The rest is skipped.'],
      ['`pom.xml`', count(MAX_XML_CHARS, 'characters'), 'Its modules, dependencies and JDK version are not detected.'],
      ['Versions of Node and Bun that one installation fetches', count(MAX_RUNTIMES), 'Further pins are ignored.'],
      ['Submodules', count(MAX_SUBMODULES), 'The rest is skipped.'],
      [
        'Git LFS content',
        `${count(LFS_BOUNDS.objects, 'files')}, ${size(LFS_BOUNDS.bytes)}, ${duration(LFS_BOUNDS.timeMs)}`,
        'The remaining files stay pointers.',
      ],
      ['Commits that are searched for a version tag', count(MAX_TAG_DISTANCE), 'The version is 9999.0.0.'],
      [
        'Data that an installation writes',
        `${size(PACKAGE_ROOM_BYTES)}, or \`sandbox.disk\` if that is more`,
        'The installation fails.',
      ],
      ['Home directory in bubblewrap', size(HOME_BYTES), 'The write fails.'],
      [
        'File that a command writes in bubblewrap',
        `${size(DEFAULT_SANDBOX_LIMITS.fileBytes)}, or half of \`sandbox.disk\` if that is more`,
        'The write fails.',
      ],
      [
        'Cache of installed packages',
        `${size(PACKAGE_CACHE.bytes)} and ${100 * MAX_DISK_SHARE} % of its disk, ${duration(PACKAGE_CACHE.ageMs)}`,
        'The packages are installed again.',
      ],
      ['`services`', count(MAX_SERVICES), 'The setting is invalid.'],
      ['Start of a service', duration(SERVICE_START_MS), 'The tests could not be run.'],
      [
        'Disk request of a Job',
        `${size(MAX_DISK_REQUEST_BYTES)}, less 1 GiB for the helper and each service`,
        'No more is requested.',
      ],
      ['Files of a Job', 'three times the data of an installation', 'The Pod is evicted.'],
      ['Pods that one command tries', count(SANDBOX_ATTEMPTS), 'The tests could not be run.'],
      [
        'Reuse of a Pod',
        `${duration(POD_REUSE_MS)}, or ${duration(IDLE_POD_MS)} without a command`,
        'The next command gets a new Pod.',
      ],
      ['Pod without its node', duration(LEASE_S * 1_000), 'The Job ends.'],
    ],
  },
  {
    title: 'Coding agent runs',
    limits: [
      ['Lost jobs of a run', count(MAX_LOST_JOBS), 'The run fails when it reaches this number.'],
      ['Stored transcript', size(MAX_TRANSCRIPT_CHARS), 'The end is kept.'],
    ],
  },
];
