import { MAX_TEST_ATTEMPTS } from '../../../agents/develop/developer/developer.ts';
import { MAX_NAMED_TESTS, MAX_TEST_NAME_CHARS } from '../../../agents/develop/developer/failed-tests.ts';
import { MAX_FINDINGS as MAX_FIXED_FINDINGS } from '../../../agents/develop/developer/fix/request.ts';
import {
  MAX_CONFLICTS,
  MAX_CHARS as MAX_MERGED_CHARS,
  MAX_FILES as MAX_MERGED_FILES,
} from '../../../agents/develop/developer/pull/base-merge.ts';
import { MAX_ROUNDS } from '../../../agents/develop/developer/pull/rounds.ts';
import { MAX_CHANGED_FILES } from '../../../agents/develop/developer/tools/working-copy.ts';
import { MAX_PARTS } from '../../../agents/develop/product-owner/split/proposal.ts';
import { MAX_REPAIRS } from '../../../agents/develop/routing/repair.ts';
import { MAX_SUITES } from '../../../agents/repository/testing/suites.ts';
import { MAX_OUTPUT_CHARS as MAX_TRANSCRIPT_CHARS } from '../../../agents/runs/controller/end-run.ts';
import { MAX_LOST_JOBS } from '../../../agents/runs/controller/reconcile.ts';
import { MAX_MARK_READS } from '../../../agents/runs/hidden-files.ts';
import { MIN_TOKENS_FOR_TOOLS } from '../../../agents/runtime/loop/think.ts';
import { LFS_BOUNDS } from '../../../daemon/adapters/git/origin/lfs.ts';
import { MAX_SUBMODULES } from '../../../daemon/adapters/git/origin/submodules.ts';
import { MAX_TEXT_FILE_BYTES } from '../../../daemon/adapters/git/reader/blobs.ts';
import { DEFAULT_WORKSPACE_BOUNDS } from '../../../daemon/adapters/git/workspace-bounds.ts';
import { SERVICE_START_MS } from '../../../daemon/adapters/sandbox/workspace/jobs/pod.ts';
import { MAX_FOLDERS } from '../../../daemon/adapters/sandbox/workspace/packages/ecosystem.ts';
import { MAX_KEY_COPIES } from '../../../daemon/adapters/sandbox/workspace/packages/masked-files.ts';
import {
  MAX_DISK_SHARE,
  DEFAULT_BOUNDS as PACKAGE_CACHE,
} from '../../../daemon/adapters/sandbox/workspace/packages/package-cache.ts';
import {
  DEFAULT_SANDBOX_LIMITS,
  HOME_BYTES,
  PACKAGE_ROOM_BYTES,
} from '../../../daemon/adapters/sandbox/workspace/sandbox-args.ts';
import { BROWSER_TOKEN_TTL_MS } from '../../../daemon/web/http/auth/browser-tokens.ts';
import { TEXT_LIMITS } from '../../../protocols/events/event-constants.ts';
import { MAX_SETUP_COMMANDS } from '../../../protocols/repositories/repository-settings.ts';
import { MAX_SERVICES } from '../../../protocols/repositories/test-environment.ts';
import { RUN_CHECK_TIMEOUT_MS } from '../../../protocols/work/run-check.ts';
import { count, duration, filesAndSize, type Limits, size } from './limit.ts';

export const DEVELOPER_LIMITS: Limits = {
  'Issues, approvals and sign-ins': [
    ['Text of an issue', size(TEXT_LIMITS.body), 'The issue cannot be approved.'],
    ['Parts into which an issue is split', count(MAX_PARTS), 'A person must split the issue.'],
    ['Lifetime of a sign-in', duration(BROWSER_TOKEN_TTL_MS), 'The person must sign in again.'],
  ],
  'Building and repairing': [
    ['Attempts at a change', count(MAX_TEST_ATTEMPTS), 'The developer stops and comments.'],
    [
      'Context window that tools require',
      `at least ${count(MIN_TOKENS_FOR_TOOLS, 'tokens')}`,
      'The model gets no tools.',
    ],
    ['Files that the developer changes', count(MAX_CHANGED_FILES), 'Further edits are rejected.'],
    ['Requests that the developer answers in one pull request', count(MAX_ROUNDS), 'It makes no more changes.'],
    ['Failing tests that are named, per command', count(MAX_NAMED_TESTS), 'The others are counted.'],
    ['Name of a failing test', count(MAX_TEST_NAME_CHARS, 'characters'), 'It is truncated.'],
    ['Repairs in a row', count(MAX_REPAIRS), 'The developer stops until somebody comments.'],
    [
      'Pull request into which the developer merges the base',
      `${filesAndSize(MAX_MERGED_FILES, MAX_MERGED_CHARS)}, ${MAX_CONFLICTS} conflicting files`,
      'A person must merge the base.',
    ],
    ['Findings for one `/mindmesh fix`', count(MAX_FIXED_FINDINGS), 'The least severe are omitted.'],
  ],
  'Test sandbox': [
    [
      'Repository',
      filesAndSize(DEFAULT_WORKSPACE_BOUNDS.files, DEFAULT_WORKSPACE_BOUNDS.treeBytes),
      'The developer cannot work on it.',
    ],
    ['File that the developer reads or writes', size(DEFAULT_WORKSPACE_BOUNDS.fileBytes), 'The file is rejected.'],
    ['`setup` commands', count(MAX_SETUP_COMMANDS), 'The setting is invalid.'],
    ['`services`', count(MAX_SERVICES), 'The setting is invalid.'],
    ['Start of a service', duration(SERVICE_START_MS), 'The tests are not run.'],
    ['Test commands', count(MAX_SUITES), 'The rest are listed as not run.'],
    ['Directories with their own packages, per language except Go', count(MAX_FOLDERS), 'The rest are skipped.'],
    ['Submodules', count(MAX_SUBMODULES), 'The rest are skipped.'],
    [
      'Copies of key files that `setup` makes',
      count(MAX_KEY_COPIES),
      "For a model's commands, one mask replaces each of the others.",
    ],
    [
      'File that is masked for a command',
      size(MAX_TEXT_FILE_BYTES),
      'One mask replaces a key file. A Secret is not recognised.',
    ],
    ['Git LFS content', filesAndSize(LFS_BOUNDS.objects, LFS_BOUNDS.bytes), 'The other files stay pointers.'],
    ['Installed packages', `${size(PACKAGE_ROOM_BYTES)}, or \`sandbox.disk\` if larger`, 'The installation fails.'],
    [
      'Cache of installed packages',
      `${size(PACKAGE_CACHE.bytes)}, ${100 * MAX_DISK_SHARE} % of its disk`,
      'Packages are installed again.',
    ],
    ['Home directory in bubblewrap', size(HOME_BYTES), 'The write fails.'],
    [
      'File that a command writes in bubblewrap',
      `${size(DEFAULT_SANDBOX_LIMITS.fileBytes)}, or half of \`sandbox.disk\` if larger`,
      'The write fails.',
    ],
  ],
  'Coding agent runs': [
    ['Check of a task on one node', duration(RUN_CHECK_TIMEOUT_MS), 'The task is accepted with a warning.'],
    ['Lost Jobs of a run', count(MAX_LOST_JOBS), 'The run fails.'],
    [
      'Excluded source files that are checked for a generated header',
      count(MAX_MARK_READS),
      'The run is refused unless `reviews.allowInTests` lists them.',
    ],
    ['Stored transcript', size(MAX_TRANSCRIPT_CHARS), 'Only the end is kept.'],
  ],
};
