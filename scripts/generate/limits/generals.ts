import { CAMPAIGN_WINDOW } from '../../../agents/automate/campaigns/starter.ts';
import { PROPOSAL_LIMITS } from '../../../agents/automate/proposals/text.ts';
import { MAX_CHARS as MAX_CHECK_CHARS, MAX_CHECKS } from '../../../agents/develop/checks/failed-checks.ts';
import { MAX_EXPLANATIONS_PER_COMMIT } from '../../../agents/develop/ci/handler.ts';
import { SMALL_DIFF_BYTES } from '../../../agents/review/default-workflow/prompt.ts';
import { MAX_COMMITS } from '../../../agents/runtime/tools/files/line-history.ts';
import { MAX_COMMENTS } from '../../../agents/runtime/tools/read-tools.ts';
import { MAX_SERVICE_FILE_BYTES, MAX_SERVICE_FILES } from '../../../agents/services/request.ts';
import { MAX_SERVICE_COMMENT_CHARS, MAX_SERVICE_COMMENTS } from '../../../agents/services/thread.ts';
import { MAX_RUNNING_TRIALS } from '../../../agents/try/trial-server.ts';
import { MAX_ANSWER_BYTES } from '../../../daemon/adapters/endpoints/service-fetch.ts';
import { DEFAULT_MAX_CLONES } from '../../../daemon/adapters/git/reader/clone-cache.ts';
import { DEFAULT_TIME_MS as GREP_TIME_MS } from '../../../daemon/adapters/git/reader/commit-reader.ts';
import { MAX_WAIT_MS as FETCH_WAIT_MS } from '../../../daemon/adapters/git/reader/shared-fetch.ts';
import { DEFAULT_BOUNDS as INDEX } from '../../../daemon/adapters/git/retrieval/retrieval-bounds.ts';
import { DEFAULT_WORKSPACE_BOUNDS as TREE } from '../../../daemon/adapters/git/workspace-bounds.ts';
import { MAX_ANNOUNCED_BYTES } from '../../../daemon/node/config/announced.ts';
import { MAX_ENDPOINTS, MAX_GENERALS } from '../../../daemon/node/config/sections/endpoints.ts';
import { MAX_FACTS } from '../../../operator/events/api-event.ts';
import { INCIDENT_WAIT_MS } from '../../../operator/notices/alerts/incident-wait.ts';
import { LOOKBACK_MS, MAX_NOTICE_AGE_MS } from '../../../operator/notices/message.ts';
import { MAX_TEXT_CHARACTERS } from '../../../operator/notices/messages/result-notice.ts';
import { MAX_SEARCHED_EVENTS } from '../../../operator/trial/trial-events.ts';
import {
  MAX_DEFINED_BUDGET as BUDGET,
  DEFINITION_LIMITS,
  MAX_DEFINED_LIST_ITEMS,
  MAX_DEFINED_ROUTES,
  MAX_SCHEDULED_TIMES_PER_HOUR,
} from '../../../protocols/definitions/definitions.ts';
import { TEXT_LIMITS } from '../../../protocols/events/event-constants.ts';
import { BORDER_LIMITS } from '../../../protocols/orgs/border.ts';
import { CREDENTIAL_TIMES } from '../../../protocols/orgs/credential.ts';
import { SHARED_DIFF_LIMITS } from '../../../protocols/orgs/shared-diff.ts';
import { MAX_DEFAULTS_BYTES } from '../../../protocols/repositories/review-defaults.ts';
import { MAX_CAMPAIGN_REPOSITORIES } from '../../../protocols/work/campaign.ts';
import { MAX_STARTS_PER_HOUR } from '../../../protocols/work/triggers.ts';
import { DEADLINE_MS as GITEA_DEADLINE_MS } from '../../../roles/aggregator/gitea/completer.ts';
import { PARTNER_ABSENCE_MS } from '../../../roles/border/partner-approvals.ts';
import { BACKGROUND_BUDGET } from '../../../roles/models/budget.ts';
import { MAX_ACTIVITY_ITEMS } from '../../../roles/ports/forge/activity.ts';
import { characters, count, duration, filesAndSize, type Limits, size } from './limit.ts';

const REJECTED = 'The whole directory is rejected.';

export const GENERAL_LIMITS: Limits = {
  'Markdown generals': [
    ['`NAME.md` or `routes.yaml`', size(DEFINITION_LIMITS.fileBytes), REJECTED],
    ['Routes in `routes.yaml`', count(MAX_DEFINED_ROUTES), REJECTED],
    ['List of patterns, clusters or paused repositories', count(MAX_DEFINED_LIST_ITEMS, 'items'), REJECTED],
    ['`reviews` in `routes.yaml` or the configuration', size(MAX_DEFAULTS_BYTES), 'The file is rejected.'],
    [
      '`routes`, `routing`, `approvals`, `reviews` and `model.budgets` of an orchestrator, as [announced](operations.md#settings-of-the-organisation)',
      size(MAX_ANNOUNCED_BYTES),
      'The node does not start.',
    ],
    ['Directory', filesAndSize(DEFINITION_LIMITS.files, DEFINITION_LIMITS.setBytes), REJECTED],
    ['`budget`', `${BUDGET.turns} turns, ${count(BUDGET.tokens, 'tokens')}, ${count(BUDGET.seconds, 's')}`, REJECTED],
    ['Frequency of a schedule', count(MAX_SCHEDULED_TIMES_PER_HOUR, 'times an hour'), REJECTED],
    [
      'Starts of a general in one repository by comments, or for the outputs `issue` and `pull-request`',
      `${MAX_STARTS_PER_HOUR.trusted} an hour, and ${MAX_STARTS_PER_HOUR.untrusted} more for untrusted authors`,
      'The general is not started.',
    ],
    [
      'Output of a failed CI run',
      `${MAX_CHECKS} checks, ${characters(MAX_CHECK_CHARS.total)}`,
      'Logs keep the lines around their failures. Other checks are only named.',
    ],
    ['Explanations of CI failures per commit', count(MAX_EXPLANATIONS_PER_COMMIT), 'Further failed runs are skipped.'],
    ['Text of a proposal', characters(PROPOSAL_LIMITS.text), 'Nothing is published.'],
  ],
  'Starting campaigns': [
    ['Repositories of a campaign', count(MAX_CAMPAIGN_REPOSITORIES), 'The rest are omitted.'],
    ['Repositories in progress', count(CAMPAIGN_WINDOW), 'The rest are queued.'],
    [
      'Spent budget at which automations stop',
      `${BACKGROUND_BUDGET.day * 100} % of the day’s, ${BACKGROUND_BUDGET.month * 100} % of the month’s`,
      'Their model calls are rejected.',
    ],
  ],
  Services: [
    ['`endpoints` of a node', `${MAX_ENDPOINTS}, for ${MAX_GENERALS} generals each`, 'The node does not start.'],
    ['Changed files in a request', filesAndSize(MAX_SERVICE_FILES, MAX_SERVICE_FILE_BYTES), 'The review is partial.'],
    ['Comments in a request', count(MAX_SERVICE_COMMENTS), 'The oldest are omitted.'],
    ['One of those comments', count(MAX_SERVICE_COMMENT_CHARS, 'characters'), 'It is truncated.'],
    ['Answer of a service', size(MAX_ANSWER_BYTES), 'The attempt fails.'],
  ],
  Trials: [
    ['Concurrent trials per node', count(MAX_RUNNING_TRIALS), 'Another node is asked, or the trial is rejected.'],
    ['Recent events searched for a match', count(MAX_SEARCHED_EVENTS), 'Name an older event by its id.'],
  ],
  'Repository tools': [
    ['Diff in the prompt, outside reviews', count(SMALL_DIFF_BYTES, 'bytes'), 'The agent must call `read_diff`.'],
    ['Time for one `grep` call', duration(GREP_TIME_MS), 'The call fails.'],
    ['Commits in `line_history`', count(MAX_COMMITS), 'Older commits are omitted.'],
    ['Issues, pull requests or commits in a list', count(MAX_ACTIVITY_ITEMS), 'The list is marked as incomplete.'],
    ['Comments that a tool reads', count(MAX_COMMENTS), 'Older comments are omitted.'],
  ],
  'Clones and search indexes': [
    ['Clones per node', count(DEFAULT_MAX_CLONES), 'The least recently used clone is deleted.'],
    ['Size of a commit', filesAndSize(TREE.files, TREE.treeBytes), 'The commit is not read from a clone.'],
    ['Wait for a fetch', duration(FETCH_WAIT_MS), 'The agent continues without the commit.'],
    ['Files in a search index', `${count(INDEX.files)}, of ${size(INDEX.fileBytes)} each`, 'The rest are not indexed.'],
    [
      'Memory of all search indexes of a node, with embeddings',
      size(INDEX.memoryBytes),
      'The least recently used index is dropped, and built again when needed. An index takes about twice the size of its files. If one exceeds the limit by itself, its last files get no embeddings or are not indexed.',
    ],
    ['Time without a search', duration(INDEX.idleMs), 'The index is dropped.'],
  ],
  'Incoming events and chat notices': [
    ['Lookup of details for a Gitea webhook', duration(GITEA_DEADLINE_MS), 'The event is stored without them.'],
    ['`metadata.title` of `POST /events`', characters(TEXT_LIMITS.title), 'The text is truncated.'],
    ['`metadata.description`', characters(TEXT_LIMITS.body), 'The text is truncated.'],
    ['Other keys of `metadata`', `${MAX_FACTS}, of ${characters(TEXT_LIMITS.message)} each`, 'The rest is omitted.'],
    ['Answer in a notice', `about ${characters(MAX_TEXT_CHARACTERS)}`, 'The notice counts the omitted items.'],
    [
      'Age of an unsent notice',
      duration(MAX_NOTICE_AGE_MS),
      `The notice is dropped. An alert that still fires gets ${duration(LOOKBACK_MS)} more.`,
    ],
    ['Wait of an alert for its incident', duration(INCIDENT_WAIT_MS), 'The alert gets its own thread.'],
  ],
  'Partners and credentials': [
    [
      'Shared diff',
      filesAndSize(SHARED_DIFF_LIMITS.files, SHARED_DIFF_LIMITS.bytes),
      'The least relevant files are omitted, and the result is partial.',
    ],
    ['Patch from a partner', size(BORDER_LIMITS.patchBytes), 'The patch is not delivered.'],
    [
      'Absence of a partner whose approval a task awaits',
      duration(PARTNER_ABSENCE_MS),
      'The task is retried until `routing.deadline`, and then becomes a dead letter.',
    ],
    ['Lifetime of an issuing key', duration(CREDENTIAL_TIMES.issuingKey * 1_000), 'Credentials are no longer renewed.'],
    ['Lifetime of a credential', duration(CREDENTIAL_TIMES.node * 1_000), 'Partners reject the node.'],
    [
      'Use of an expired credential while no issuer is reachable',
      duration(CREDENTIAL_TIMES.late * 1_000),
      'Your own nodes reject the node until it has renewed the credential.',
    ],
    ['Time to renew an expired credential', duration(CREDENTIAL_TIMES.absence * 1_000), 'The node needs an invite.'],
  ],
};
