import { LARGE_CHANGE } from '../../../agents/runtime/loop/model-class.ts';
import { MAX_DEPLOYED_CHANGES } from '../../../agents/runtime/outputs/release/failed-deployment.ts';
import { MAX_NOTIFIED_PULLS } from '../../../agents/runtime/outputs/release/outputs.ts';
import { READ_LIMITS, WRITE_LIMITS } from '../../../daemon/adapters/forges/github/octokit.ts';
import { MAX_CREATIONS_PER_HOUR } from '../../../daemon/adapters/forges/github/rate-limit.ts';
import { MAX_MERGED_COMMITS } from '../../../daemon/adapters/forges/shared/branches/base-before-merge.ts';
import { MAX_MERGED_BYTES } from '../../../daemon/adapters/forges/shared/branches/revert-entries.ts';
import { POLL_LIMITS } from '../../../daemon/adapters/forges/shared/polled-thread.ts';
import { MAX_LENGTH } from '../../../daemon/adapters/forges/shared/truncate.ts';
import { DEFAULT_BOUNDS } from '../../../daemon/adapters/git/diffs/git-clones.ts';
import { DEFAULT_DIFF_BOUNDS } from '../../../daemon/adapters/git/diffs/git-diffs.ts';
import { MAX_RESPONSE_BYTES } from '../../../daemon/adapters/model/watched-request.ts';
import { MAX_POLLED_REPOSITORIES } from '../../../daemon/node/config/sections/poll.ts';
import { MAX_BODY_BYTES } from '../../../daemon/web/http/gateway/model-gateway.ts';
import { ALLOWANCE } from '../../../protocols/work/allowance.ts';
import { EARLY_REQUESTS_PER_MINUTE } from '../../../roles/aggregator/poll/early-polls.ts';
import { DEFAULT_CONTEXT_TOKENS } from '../../../roles/models/context-windows.ts';
import { MAX_RATE_WAIT_MS } from '../../../roles/models/paid-calls.ts';
import { ANSWER_LIMITS, MAX_ANSWER_BYTES } from '../../../roles/policy/fit-answer.ts';
import { MAX_ACTIVITY_ITEMS } from '../../../roles/ports/forge/activity.ts';
import { characters, count, duration, filesAndSize, type Limits, size } from './limit.ts';

export const FORGE_LIMITS: Limits = {
  'GitHub and Gitea': [
    [
      'Writes to GitHub, per node',
      `one every ${duration(WRITE_LIMITS.intervalMs)}`,
      'Writes are queued (`github.throttle`).',
    ],
    ['Reads from GitHub, per node', count(60_000 / READ_LIMITS.intervalMs, 'a minute'), 'Reads are queued.'],
    ['New posts on GitHub, per node', count(MAX_CREATIONS_PER_HOUR, 'an hour'), 'The work waits.'],
    ['Pull request to revert', count(MAX_MERGED_COMMITS - 1, 'commits'), 'The revert is refused.'],
    ['Files whose lines a revert merges, in total', size(MAX_MERGED_BYTES), 'The revert is refused.'],
    [
      'Changes that the notice of a failed deployment names',
      `${MAX_DEPLOYED_CHANGES}, in a range of up to ${count(MAX_ACTIVITY_ITEMS, 'commits')}`,
      'The notice says that its list is incomplete.',
    ],
    [
      'Pull requests that get the notice of a deployment',
      count(MAX_NOTIFIED_PULLS, 'pull requests'),
      'Older ones get none.',
    ],
    ['Text of a comment or review', characters(MAX_LENGTH), 'The text is truncated.'],
    [
      'Diff that is read with git',
      filesAndSize(DEFAULT_DIFF_BOUNDS.files, DEFAULT_DIFF_BOUNDS.patchBytes),
      'The least relevant files are not read.',
    ],
    ['One file in that diff, old and new', size(DEFAULT_DIFF_BOUNDS.fileBytes), 'The file is not read.'],
    ['Data fetched for that diff', size(DEFAULT_BOUNDS.diskBytes), 'The fetch fails.'],
  ],
  Polling: [
    ['Repositories per node', count(MAX_POLLED_REPOSITORIES), 'The configuration is rejected.'],
    ['Open pull requests of a repository at the start', count(POLL_LIMITS.openPulls), 'Only the latest are tracked.'],
    ['Updated issues and pull requests in one round', count(POLL_LIMITS.updates), 'The rest create no events.'],
    ['Comments of an issue or pull request on GitHub', count(POLL_LIMITS.entries), 'The rest are not read.'],
    [
      'Requests of the early polls of a node',
      `about ${count(EARLY_REQUESTS_PER_MINUTE)} a minute, on average`,
      'The pauses between early polls grow.',
    ],
  ],
  'Model requests': [
    [
      'Change for a general with `modelClass: small`',
      `under ${count(LARGE_CHANGE.lines, 'lines')} and ${count(LARGE_CHANGE.files, 'files')}`,
      'A model of the class `large` is used. The code, security and architecture reviewers always use one.',
    ],
    ['Context window of an unknown model', count(DEFAULT_CONTEXT_TOKENS, 'tokens'), 'A review is split into batches.'],
    ['Wait for `requestsPerMinute`', duration(MAX_RATE_WAIT_MS), 'The next model is asked.'],
    [
      'Wait of a task for the allowance of external contributors',
      duration(ALLOWANCE.maxWaitMs),
      'The task ends without a model’s answer.',
    ],
    ['Response of a model', size(MAX_RESPONSE_BYTES), 'The request fails.'],
    [
      'Answer of a general',
      `${count(ANSWER_LIMITS.findings, 'findings')}, ${size(MAX_ANSWER_BYTES)}`,
      'Details are truncated. The least severe findings are omitted, and counted.',
    ],
    ['Request to the model gateway', size(MAX_BODY_BYTES), 'The request is rejected.'],
  ],
};
