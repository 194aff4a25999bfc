import { MAX_UPDATED_CAMPAIGNS } from '../../agents/automate/campaigns/lookup.ts';
import { MAX_DETAIL_CHARACTERS } from '../../agents/automate/campaigns/row.ts';
import { CAMPAIGN_WINDOW, STUCK_REPOSITORY_MS } from '../../agents/automate/campaigns/starter.ts';
import { SETTLE_MS } from '../../agents/automate/proposals/issue.ts';
import { MAX_DECLINED_PROPOSALS } from '../../agents/automate/proposals/stamp.ts';
import { PROPOSAL_LIMITS } from '../../agents/automate/proposals/text.ts';
import { MAX_PROPOSAL_ROUNDS } from '../../agents/automate/proposals/workflow.ts';
import { MAX_CHARS as MAX_CHECK_CHARS, MAX_CHECKS } from '../../agents/develop/checks/failed-checks.ts';
import { MAX_EXPLANATIONS_PER_COMMIT } from '../../agents/develop/ci/handler.ts';
import { MAX_TEXT_CHARS as MAX_MATCH_CHARS } from '../../agents/repository/code/mask-matches.ts';
import { SMALL_DIFF_BYTES } from '../../agents/review/default-workflow/prompt.ts';
import { MAX_FIELD_CHARS, MAX_PAGE_ROWS, MAX_QUERY_CHARS } from '../../agents/runtime/tools/activity/activity-tool.ts';
import { MAX_SEARCH_ROWS } from '../../agents/runtime/tools/activity/list-threads.ts';
import { INDEX_TTL_MS, SEARCH_TIMEOUT_MS } from '../../agents/runtime/tools/code-search.ts';
import { MAX_LINES as MAX_GREP_LINES, MAX_MATCHES } from '../../agents/runtime/tools/files/grep.ts';
import { MAX_COMMITS, MAX_ROWS } from '../../agents/runtime/tools/files/line-history.ts';
import { MAX_ENTRIES } from '../../agents/runtime/tools/files/list-paths.ts';
import { PART_BYTES } from '../../agents/runtime/tools/files/read-diff.ts';
import { MAX_COMMENTS } from '../../agents/runtime/tools/read-tools.ts';
import { MAX_HIT_CHARS } from '../../agents/runtime/tools/search-code.ts';
import { MAX_LOG_RESULT_CHARS } from '../../agents/runtime/tools/search-log.ts';
import { MAX_LINES } from '../../agents/runtime/tools/tool-result.ts';
import { MAX_RUNNING_TRIALS } from '../../agents/try/trial-server.ts';
import { MAX_LOG_CHARS } from '../../daemon/forge/job-log-limit.ts';
import { LIST_CONNECTED_TIMEOUT_MS } from '../../daemon/node/forges/connected.ts';
import { DEFAULT_BOUNDS as INDEX } from '../../daemon/retrieval/retrieval-bounds.ts';
import { DEFAULT_MAX_CLONES, HISTORY_DEPTH, MAX_FETCHES } from '../../daemon/workspace/reader/clone-cache.ts';
import { DEFAULT_TIME_MS as GREP_TIME_MS, MAX_CHANGES } from '../../daemon/workspace/reader/commit-reader.ts';
import { MAX_OUTPUT_BYTES } from '../../daemon/workspace/reader/grep.ts';
import { MAX_WAIT_MS as FETCH_WAIT_MS } from '../../daemon/workspace/reader/shared-fetch.ts';
import { DEFAULT_WORKSPACE_BOUNDS as TREE } from '../../daemon/workspace/workspace-bounds.ts';
import { MAX_FACTS } from '../../operator/events/api-event.ts';
import { INCIDENT_WAIT_MS } from '../../operator/notices/alerts/incident-wait.ts';
import { EDIT_INTERVAL_MS } from '../../operator/notices/channel-writer.ts';
import { SCHEDULE_ANSWER_TIMEOUT_MS } from '../../operator/notices/due/unanswered.ts';
import { LOOKBACK_MS, MAX_NOTICE_AGE_MS } from '../../operator/notices/message.ts';
import { ALERTS_PER_LIST, MAX_LISTED_CHARACTERS } from '../../operator/notices/messages/alert-notice.ts';
import { MAX_NOTICE_ROWS } from '../../operator/notices/messages/campaign-notice.ts';
import { MAX_TEXT_CHARACTERS } from '../../operator/notices/messages/result-notice.ts';
import { MAX_EVENTS } from '../../operator/partners-view.ts';
import { MAX_SEARCHED_EVENTS } from '../../operator/trial/trial-events.ts';
import { MAX_COMMAND_CHARS } from '../../protocols/definitions/command.ts';
import {
  MAX_DEFINED_BUDGET as BUDGET,
  DEFINITION_LIMITS,
  DEFINITION_YAML_BOUNDS,
  MAX_DEFINED_LIST_ITEMS,
  MAX_DEFINED_ROUTES,
  MAX_SCHEDULED_TIMES_PER_HOUR,
} from '../../protocols/definitions/definitions.ts';
import { TEXT_LIMITS } from '../../protocols/events/event-constants.ts';
import { BORDER_LIMITS } from '../../protocols/orgs/border.ts';
import { CREDENTIAL_TIMES } from '../../protocols/orgs/credential.ts';
import { SHARED_DIFF_LIMITS } from '../../protocols/orgs/shared-diff.ts';
import { MATCHER_LIMITS } from '../../protocols/settings/matchers.ts';
import { MAX_TRIAL_EVENTS } from '../../protocols/wire/trial-frames.ts';
import { MAX_CAMPAIGN_REPOSITORIES } from '../../protocols/work/campaign.ts';
import { MAX_STARTS_PER_HOUR } from '../../protocols/work/triggers.ts';
import { DEADLINE_MS as GITEA_DEADLINE_MS } from '../../roles/aggregator/gitea/completer.ts';
import { BACKGROUND_BUDGET } from '../../roles/models/budget.ts';
import { MAX_ACTIVITY_ITEMS } from '../../roles/ports/forge/activity.ts';
import { MAX_LOG_LINE_CHARS } from '../../roles/text/ci-log.ts';
import { MAX_ALTERNATIVES } from '../../roles/text/patterns/search-glob.ts';
import { count, duration, type LimitTopic, size } from './limit.ts';

const REJECTED = 'The whole directory is rejected.';

export const GENERAL_LIMITS: readonly LimitTopic[] = [
  {
    title: 'Markdown generals',
    limits: [
      ['`NAME.md` or `routes.yaml`', size(DEFINITION_LIMITS.fileBytes), REJECTED],
      ['Directory', `${count(DEFINITION_LIMITS.files, 'files')} and ${size(DEFINITION_LIMITS.setBytes)}`, REJECTED],
      [
        '`budget`',
        `${count(BUDGET.turns, 'turns')}, ${count(BUDGET.tokens, 'tokens')} and ${count(BUDGET.seconds, 'seconds')}`,
        REJECTED,
      ],
      ['Times that a schedule fires per hour', count(MAX_SCHEDULED_TIMES_PER_HOUR), REJECTED],
      ['`when.command`', count(MAX_COMMAND_CHARS, 'characters'), REJECTED],
      [
        'Starts by commands, by comments on open pull requests, or by events for the outputs `issue` and `pull-request`',
        `${count(MAX_STARTS_PER_HOUR.trusted, 'an hour')} for each general and repository, and ${count(MAX_STARTS_PER_HOUR.untrusted)} more for untrusted authors`,
        'The general is not started. `mindmesh explain` shows that, and a command gets a reply.',
      ],
      ['Routes in `routes.yaml`', count(MAX_DEFINED_ROUTES), REJECTED],
      ['Items in `where`, `paused` or a list of `when`', count(MAX_DEFINED_LIST_ITEMS), REJECTED],
      [
        'Matchers for alerts, also of a route or channel',
        `${count(MATCHER_LIMITS.items, 'items')} of ${count(MATCHER_LIMITS.chars, 'characters')}; ${count(MATCHER_LIMITS.steps, 'steps')} in a compiled regular expression`,
        'The directory or configuration is rejected.',
      ],
      [
        'YAML',
        `${count(DEFINITION_YAML_BOUNDS.aliases, 'aliases')} and ${count(DEFINITION_YAML_BOUNDS.depth, 'levels')}`,
        REJECTED,
      ],
      [
        'Output of a failed CI run',
        `${count(MAX_CHECKS, 'checks')}, ${count(MAX_CHECK_CHARS.total, 'characters')} in total, less for a small context window`,
        'Logs keep the lines around their failures, and other checks are only named.',
      ],
      [
        'Log of a CI job',
        `the last ${count(MAX_LOG_CHARS.end, 'characters')}, and ${count(MAX_LOG_CHARS.earlier)} of its start and around earlier failures`,
        'The rest is discarded, and the explanation says so.',
      ],
      [
        'Result of `search_log`',
        `${count(MAX_LOG_RESULT_CHARS, 'characters')}, ${count(MAX_LOG_LINE_CHARS)} per line`,
        'The model can request the following lines.',
      ],
      ['Title of a proposal', count(PROPOSAL_LIMITS.title, 'characters'), 'It is truncated.'],
      [
        'Text of a proposal',
        count(PROPOSAL_LIMITS.text, 'characters'),
        'Nothing is published, and the task is not done.',
      ],
      [
        'Declined proposals that a general remembers per repository',
        count(MAX_DECLINED_PROPOSALS),
        'An older one may be proposed again.',
      ],
      ['Answers of a task while others change its issue', count(MAX_PROPOSAL_ROUNDS), 'The task is not done.'],
      [
        'Wait before the update of a proposal is verified',
        duration(SETTLE_MS),
        'A concurrent edit that takes longer can replace the update.',
      ],
      ['Explanations of one commit', count(MAX_EXPLANATIONS_PER_COMMIT), 'Further failed runs are skipped.'],
      [
        'Time for the answers to a schedule',
        duration(SCHEDULE_ANSWER_TIMEOUT_MS),
        'A chat message names the missing ones.',
      ],
    ],
  },
  {
    title: 'Starting campaigns',
    limits: [
      ['Repositories of a campaign', count(MAX_CAMPAIGN_REPOSITORIES), 'The others are omitted, and counted.'],
      ['Repositories of a campaign in progress', count(CAMPAIGN_WINDOW), 'The others are queued.'],
      ['Time that a repository holds up the queue', duration(STUCK_REPOSITORY_MS), 'The next one starts beside it.'],
      [
        'Time to list repositories on a forge',
        duration(LIST_CONNECTED_TIMEOUT_MS),
        'The campaign starts with those found, and reports it.',
      ],
      [
        'Part of the daily budget after which automations stop',
        `${BACKGROUND_BUDGET.day * 100}%`,
        'Their model calls are refused.',
      ],
      [
        'Part of the monthly budget after which automations stop',
        `${BACKGROUND_BUDGET.month * 100}%`,
        'Their model calls are refused.',
      ],
    ],
  },
  {
    title: 'Trials',
    limits: [
      ['Trials that a node runs at once', count(MAX_RUNNING_TRIALS), 'Another node is asked, or the trial is refused.'],
      ['Events searched for one that `when` matches', count(MAX_SEARCHED_EVENTS), 'Name an older event by its id.'],
      ['Changes checked against `when.paths`', count(MAX_TRIAL_EVENTS), 'Name an older pull request.'],
    ],
  },
  {
    title: 'Repository tools',
    limits: [
      [
        'Entries per `list_paths` call',
        count(MAX_ENTRIES),
        'Directories are shown with their number of files, and the list is truncated.',
      ],
      ['Lines per `read_file` call', count(MAX_LINES), 'The agent continues with `fromLine`.'],
      ['Diff per `read_diff` call', count(PART_BYTES, 'bytes'), 'The agent requests the next part.'],
      ['Diff in the prompt, outside reviews', count(SMALL_DIFF_BYTES, 'bytes'), 'The agent has to call `read_diff`.'],
      [
        'Results per `grep` call',
        `${count(MAX_MATCHES, 'matches')} or ${count(MAX_GREP_LINES, 'lines')}`,
        'The agent continues with `skip`.',
      ],
      ['Line in a `grep` result', count(MAX_MATCH_CHARS, 'characters'), 'The line is truncated.'],
      ['Duration of a `grep` call', duration(GREP_TIME_MS), 'The call fails.'],
      ['Matches that `grep` counts', size(MAX_OUTPUT_BYTES), 'The total is reported as "at least".'],
      ['Alternatives in a glob', count(MAX_ALTERNATIVES), 'The call is rejected.'],
      [
        'Commits in `line_history`',
        `the newest ${count(MAX_COMMITS)}; on a node, within ${count(HISTORY_DEPTH)} of the head`,
        'The history is marked as truncated.',
      ],
      ['Diffs in `line_history`', `${count(MAX_CHANGES)}, of ${count(MAX_ROWS, 'lines')} each`, 'The rest is omitted.'],
      [
        'Items that `list_issues`, `list_pulls` and `list_commits` read',
        `${count(MAX_ACTIVITY_ITEMS)} per call; GitHub counts issues and pull requests together`,
        'The list is marked as incomplete.',
      ],
      [
        'Rows in these lists',
        `${count(MAX_PAGE_ROWS)}; ${count(MAX_SEARCH_ROWS)} in a search of issues or pull requests`,
        'The agent can request the next page.',
      ],
      ['Title or excerpt in these lists', count(MAX_FIELD_CHARS, 'characters'), 'The text is truncated.'],
      ['`query` of these lists', count(MAX_QUERY_CHARS, 'characters'), 'The call is rejected.'],
      ['Comments of an issue or pull request', `the newest ${count(MAX_COMMENTS)}`, 'The rest is counted.'],
      ['Text per file in `search_code`', count(MAX_HIT_CHARS, 'characters'), 'The text is truncated.'],
    ],
  },
  {
    title: 'Clones and search indexes',
    limits: [
      ['Clones per node', count(DEFAULT_MAX_CLONES), 'The least recently used clone is deleted.'],
      [
        'Size of a commit',
        `${count(TREE.files, 'files')} and ${size(TREE.treeBytes)}`,
        'The commit is not read from a clone.',
      ],
      ['Growth of a clone', `${size(TREE.treeBytes)} or ${count(MAX_FETCHES, 'fetches')}`, 'The clone is replaced.'],
      ['Wait for a fetch', duration(FETCH_WAIT_MS), 'The agent continues without the commit.'],
      ['Indexes per node', count(INDEX.repositories), 'The least recently used index is dropped.'],
      [
        'Size of an index',
        `${count(INDEX.files, 'files')} and ${count(INDEX.indexChars, 'characters')}`,
        'Further files are not indexed.',
      ],
      ['Size of an indexed file', size(INDEX.fileBytes), 'The file is not indexed.'],
      ['Age of an index', duration(INDEX_TTL_MS), 'The next search updates the index.'],
      ['Wait for an index', duration(SEARCH_TIMEOUT_MS), 'The agent continues without the search.'],
    ],
  },
  {
    title: 'Incoming events and chat notices',
    limits: [
      ['Lookup of details for a Gitea webhook', duration(GITEA_DEADLINE_MS), 'The event is stored without them.'],
      [
        '`metadata.title` of `POST /events`',
        count(TEXT_LIMITS.title, 'characters'),
        'The text ends in "…", and `truncated` in the response names the field.',
      ],
      ['`metadata.description`', count(TEXT_LIMITS.body, 'characters'), 'The text is truncated in the same way.'],
      [
        'Other keys of `metadata`',
        `${count(MAX_FACTS)}, of ${count(TEXT_LIMITS.message, 'characters')} each`,
        'Further keys are omitted, and values are truncated.',
      ],
      [
        'Answer in a notice',
        `about ${count(MAX_TEXT_CHARACTERS, 'characters')}`,
        'The notice counts the omitted items.',
      ],
      [
        'Table of a campaign in a notice',
        count(MAX_NOTICE_ROWS, 'repositories'),
        'The notice counts the others by state.',
      ],
      [
        'Campaigns of a general whose notices are updated',
        `the newest ${MAX_UPDATED_CAMPAIGNS}`,
        '`explain` shows the current table.',
      ],
      [
        'Reason or answer in the table of a campaign',
        count(MAX_DETAIL_CHARACTERS, 'characters'),
        'Truncated; the event of the repository has all of it.',
      ],
      [
        'Age of a notice',
        duration(MAX_NOTICE_AGE_MS),
        `The notice is dropped. An alert that still fires has ${duration(LOOKBACK_MS)} more, and so has a critical one during an outage of the chat.`,
      ],
      [
        'Wait of an alert for its incident, if a related one preceded it',
        duration(INCIDENT_WAIT_MS),
        'The alert gets its own thread.',
      ],
      ['Alerts in one list', count(ALERTS_PER_LIST), 'Another reply lists the next alerts.'],
      ['Name and labels of a listed alert', count(MAX_LISTED_CHARACTERS, 'characters'), 'The text is truncated.'],
      [
        'Edits of alert threads in one channel',
        `one in ${duration(EDIT_INTERVAL_MS)} on average`,
        'Changes are combined into a later edit.',
      ],
    ],
  },
  {
    title: 'Partners and credentials',
    limits: [
      [
        'Shared diff',
        `${size(SHARED_DIFF_LIMITS.bytes)} and ${count(SHARED_DIFF_LIMITS.files, 'files')}`,
        'The least relevant files are omitted. The model is notified, and the result is `partial` and names them.',
      ],
      ['Shared diff together with its event', size(SHARED_DIFF_LIMITS.eventBytes), 'More files are omitted.'],
      ['Patch from a partner', size(BORDER_LIMITS.patchBytes), 'The patch is not delivered.'],
      [
        'Events that `mindmesh partners` counts',
        `${count(MAX_EVENTS)}, within \`node.retention\``,
        'Older events are not counted.',
      ],
      [
        'Lifetime of an issuing key',
        duration(CREDENTIAL_TIMES.issuingKey * 1_000),
        'Credentials are no longer renewed.',
      ],
      ['Lifetime of a credential', duration(CREDENTIAL_TIMES.node * 1_000), 'Partners reject the node.'],
      [
        'Grace period of an expired credential, while no issuer is reachable',
        duration(CREDENTIAL_TIMES.late * 1_000),
        'Your own nodes reject the node until it has renewed.',
      ],
      [
        'Age of an expired credential that is still renewed',
        duration(CREDENTIAL_TIMES.absence * 1_000),
        'The node needs an invite.',
      ],
    ],
  },
];
