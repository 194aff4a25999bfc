import { LARGE_CHANGE } from '../../agents/runtime/loop/model-class.ts';
import { MAX_REPOSITORIES } from '../../daemon/cli/commands/init/repository-address.ts';
import { MAX_POLLED_REPOSITORIES } from '../../daemon/config/sections/poll.ts';
import { POLL_LIMITS } from '../../daemon/forge/polled-thread.ts';
import { MAX_LENGTH } from '../../daemon/forge/truncate.ts';
import { RETRY_MS } from '../../daemon/github/check-access.ts';
import { GIT_OUTAGE_TIMEOUT_MS } from '../../daemon/github/diffs/github-diffs.ts';
import { READ_LIMITS, WRITE_LIMITS } from '../../daemon/github/octokit.ts';
import { MAX_CREATIONS_PER_HOUR, MAX_WAIT_S } from '../../daemon/github/rate-limit.ts';
import { DEFAULT_BODY_MEMORY, KEEP_ALIVE_MS, MAX_BODY_BYTES } from '../../daemon/http/gateway/model-gateway.ts';
import { MAX_RESPONSE_BYTES } from '../../daemon/model/watched-request.ts';
import { ANSWER_TOKENS, CODE_TOKENS, REASONING_TOKENS } from '../../daemon/node/models/model-choice.ts';
import { DEFAULT_BOUNDS } from '../../daemon/workspace/diffs/git-clones.ts';
import { DEFAULT_DIFF_BOUNDS } from '../../daemon/workspace/diffs/git-diffs.ts';
import { MIN_DELIVERY_AGE_MS } from '../../roles/aggregator/github/sweep.ts';
import { ACTIVE_MS, MAX_ACTIVE_PULLS } from '../../roles/aggregator/poll/repository-poll.ts';
import { MIN_AGENT_ANSWER_TOKENS } from '../../roles/models/answer-limit.ts';
import { DEFAULT_CONTEXT_TOKENS } from '../../roles/models/context-windows.ts';
import { MAX_RATE_WAIT_MS } from '../../roles/models/paid-calls.ts';
import { NOTICE_DAYS } from '../../roles/models/retirements.ts';
import { DEFAULT_ANSWER_TOKENS } from '../../roles/models/run-models.ts';
import { USAGE_TTL_MS } from '../../roles/replica/retention/expire-usage.ts';
import { count, duration, type LimitTopic, size } from './limit.ts';

export const FORGE_LIMITS: readonly LimitTopic[] = [
  {
    title: 'GitHub and Gitea',
    limits: [
      ['Repositories in one `mindmesh init`', count(MAX_REPOSITORIES), 'The command fails.'],
      [
        'A node’s writes to GitHub',
        `One per ${duration(WRITE_LIMITS.intervalMs)}`,
        'Writes are queued (`github.throttle`).',
      ],
      [
        'A node’s reads from GitHub',
        `${count(60_000 / READ_LIMITS.intervalMs, 'a minute')}, in bursts of up to ${count(READ_LIMITS.burst)}`,
        'Reads are queued.',
      ],
      [
        'A node’s new comments, reviews, issues and pull requests on GitHub',
        count(MAX_CREATIONS_PER_HOUR, 'an hour'),
        'The work waits.',
      ],
      ['Backoff at a GitHub rate limit without a reset time', duration(MAX_WAIT_S * 1_000), 'The node tries again.'],
      [
        'Pause after GitHub denies access to check runs',
        duration(RETRY_MS),
        'The node tries again. A new key ends the pause.',
      ],
      ['Age of a missed webhook', duration(MIN_DELIVERY_AGE_MS), 'The next sweep requests a redelivery.'],
      [
        'Text posted to a forge',
        count(MAX_LENGTH, 'characters'),
        'The text is truncated, and ends in “… (truncated)”.',
      ],
      [
        'Files and patch size of a diff read with git',
        `${count(DEFAULT_DIFF_BOUNDS.files, 'files')}, ${size(DEFAULT_DIFF_BOUNDS.patchBytes)}`,
        'The least relevant files count as not read.',
      ],
      [
        'Old and new text of one file in such a diff',
        size(DEFAULT_DIFF_BOUNDS.fileBytes),
        'The file counts as not read.',
      ],
      [
        'Fetching a diff with git',
        `${size(DEFAULT_BOUNDS.diskBytes)}, ${duration(DEFAULT_BOUNDS.timeMs)}`,
        'A fetch that is too slow is retried. One that is too large fails; on GitHub, files that the API omits then count as not read.',
      ],
      ['Wait for GitHub’s git server', duration(GIT_OUTAGE_TIMEOUT_MS), 'Files that the API omits count as not read.'],
    ],
  },
  {
    title: 'Polling',
    limits: [
      ['Repositories that one node polls', count(MAX_POLLED_REPOSITORIES), 'The configuration is rejected.'],
      [
        'Open pull requests of a repository when polling starts',
        count(POLL_LIMITS.openPulls),
        'Only the latest are tracked, and the node logs a warning.',
      ],
      [
        'Updated issues and pull requests in one round',
        count(POLL_LIMITS.updates),
        'The rest create no events, and the node logs a warning.',
      ],
      [
        'Events, comments and reviews of an issue or pull request on GitHub',
        count(POLL_LIMITS.entries, 'each'),
        'The rest are not read, and the node logs a warning.',
      ],
      ['Statuses and check suites of a commit', count(POLL_LIMITS.checks, 'each'), 'The rest are not read.'],
      ['Branches of the merge queues of a repository', count(POLL_LIMITS.queueBranches), 'The rest get no check.'],
      [
        'Pull requests per repository whose checks are read in every round',
        `${count(MAX_ACTIVE_PULLS)}, for ${duration(ACTIVE_MS)} after a change`,
        'The others take turns, one in each round.',
      ],
    ],
  },
  {
    title: 'Model requests',
    limits: [
      [
        'Change for a small model',
        `Under ${count(LARGE_CHANGE.lines, 'lines')} and ${count(LARGE_CHANGE.files, 'files')}`,
        'The class `large` is asked.',
      ],
      [
        'Answer, unless `model.maxTokens` is set',
        `${count(ANSWER_TOKENS, 'tokens')}, or ${count(CODE_TOKENS)} for code`,
        'The request is repeated with a higher limit.',
      ],
      [
        'Additional tokens for reasoning',
        `${count(REASONING_TOKENS)}, fewer under a small daily budget`,
        'The request is repeated with a higher limit.',
      ],
      [
        'Assumed context window of an unknown model',
        count(DEFAULT_CONTEXT_TOKENS, 'tokens'),
        'A review is split into batches.',
      ],
      ['Response of a model, including its stream', size(MAX_RESPONSE_BYTES), 'The request is aborted.'],
      [
        'Delay by `requestsPerMinute`',
        `${duration(MAX_RATE_WAIT_MS)}, at most half of \`model.timeout\``,
        'The next model is asked.',
      ],
      ['Notice before a model’s shutdown', count(NOTICE_DAYS, 'days'), '`mindmesh status` warns.'],
      ['Usage history', duration(USAGE_TTL_MS), 'Older sums are deleted.'],
      ['One request to the model gateway', size(MAX_BODY_BYTES), 'The request is rejected.'],
      [
        'Total size of concurrent requests to the model gateway',
        size(DEFAULT_BODY_MEMORY.bytes),
        `A request waits ${duration(DEFAULT_BODY_MEMORY.waitMs)}, then gets 503.`,
      ],
      ['Idle stream of the model gateway', duration(KEEP_ALIVE_MS), 'The gateway sends a keep-alive.'],
      [
        'Output reserved for a coding agent’s request without a limit',
        count(DEFAULT_ANSWER_TOKENS, 'tokens'),
        `The limit is lowered to fit the budget, down to ${count(MIN_AGENT_ANSWER_TOKENS)}.`,
      ],
    ],
  },
];
