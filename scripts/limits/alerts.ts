import { MAX_EXPANDED_PATTERNS, MAX_SHOWN_REPOSITORIES, NAMES_WAIT_MS } from '../../agents/investigate/code/access.ts';
import { ASSIGNMENT_WAIT_MS } from '../../agents/investigate/code/assignment.ts';
import { NAMES_TTL_MS } from '../../agents/investigate/code/pattern-matches.ts';
import { MAX_PROOF_AGE_MS } from '../../agents/investigate/code/proof.ts';
import { DIFF_PART_BYTES, MAX_LISTED_CHANGES } from '../../agents/investigate/code/read-range.ts';
import { CODE_READ_TIMEOUT_MS, DEFAULT_FILE_LINES, MAX_SIMILAR_TAGS } from '../../agents/investigate/code/reader.ts';
import { MAX_SERVED_CALLS } from '../../agents/investigate/code/server.ts';
import { ISSUE_TIMEOUT_MS, SEARCH_WINDOW_MS } from '../../agents/investigate/issue.ts';
import { LOOK_BACK_DAYS } from '../../agents/investigate/last-deployment.ts';
import { FORGE_TIMEOUT_MS, MAX_RUNBOOK_CHARS } from '../../agents/investigate/runbook.ts';
import { MAX_REVIEW_FINDINGS } from '../../agents/investigate/suspect-review.ts';
import { MAX_ANSWER_CHARS, MAX_ANSWERS_CHARS } from '../../agents/review/default-workflow/asking/consult.ts';
import { MAX_CHILDREN, MIN_CHILD_TOKENS } from '../../agents/review/default-workflow/asking/plan-round.ts';
import { MAX_REVISION_CHARS } from '../../agents/runtime/tools/code-tools.ts';
import { MAX_PROVENANCE_CHARS } from '../../agents/runtime/tools/node/kube/commits.ts';
import { CACHE_MS } from '../../agents/runtime/tools/node/kube/kinds.ts';
import { SEARCHED_LINE_CHARS } from '../../agents/runtime/tools/node/kube/logs/masked-lines.ts';
import { TAIL_LINES } from '../../agents/runtime/tools/node/kube/logs/search.ts';
import { MAX_LOGS, MAX_PODS } from '../../agents/runtime/tools/node/kube/logs/sources.ts';
import { MAX_CHANGED_KEYS, MAX_CONFIG_MAPS } from '../../agents/runtime/tools/node/kube/rollouts/config-maps.ts';
import { MAX_SYNCS } from '../../agents/runtime/tools/node/kube/rollouts/gitops.ts';
import { MAX_LISTED_ROLLOUTS } from '../../agents/runtime/tools/node/kube/rollouts/latest.ts';
import { MAX_PROSE_CHARS } from '../../agents/runtime/tools/node/kube/withhold.ts';
import { DETAILED_SCHEMA_CHARS, MAX_ENUM_VALUES, MAX_SCHEMA_CHARS } from '../../agents/runtime/tools/node/mcp-specs.ts';
import { MAX_NODE_RESULT_CHARS } from '../../agents/runtime/tools/node/node-tool.ts';
import { MAX_RANGE_MINUTES } from '../../agents/runtime/tools/node/prometheus.ts';
import { MAX_CODE_REPOSITORIES } from '../../daemon/config/sections/alerts.ts';
import { MAX_RETRY_AFTER_MS, MAX_THROTTLED_RETRIES } from '../../daemon/kube/client.ts';
import { TIMEOUT_MS as KUBE_TIMEOUT_MS, MAX_OBJECTS } from '../../daemon/kube/cluster-reader.ts';
import { MAX_GROUP_VERSIONS } from '../../daemon/kube/discovery.ts';
import { REFRESH_MS } from '../../daemon/mcp/client/connection.ts';
import { TIMEOUT_MS as PATTERN_TIMEOUT_MS } from '../../daemon/search-lines.ts';
import { DEFAULT_BOUNDS } from '../../daemon/workspace/diffs/git-clones.ts';
import { MAX_OWN_DEPTH, MAX_RANGE_COMMITS } from '../../daemon/workspace/diffs/git-own-commits.ts';
import { MAX_HOPS } from '../../protocols/effects/marker.ts';
import { LIST_LIMITS } from '../../protocols/events/event-constants.ts';
import { MAX_QUESTION_CHARS } from '../../protocols/work/question.ts';
import { MAX_DESCRIBED_CHARS, MAX_DIFFERING } from '../../roles/aggregator/alerts/normalize.ts';
import { MAX_RELAYED_BYTES, MAX_RELAYED_CALLS } from '../../roles/orchestrator/code-relay.ts';
import { FLAP_WINDOW_MS } from '../../roles/policy/alerts.ts';
import { MAX_LISTED_REPOSITORIES } from '../../roles/ports/forge/platform.ts';
import { MAX_LOG_BYTES } from '../../roles/ports/pod-logs.ts';
import { count, duration, type LimitTopic, size } from './limit.ts';

const characters = (value: number) => count(value, 'characters');

export const ALERT_LIMITS: readonly LimitTopic[] = [
  {
    title: 'Alert investigations',
    limits: [
      ['Age of the deployment before an alert', count(LOOK_BACK_DAYS, 'days'), 'The deployment is not mentioned.'],
      ['Review findings named with a suspect', count(MAX_REVIEW_FINDINGS), 'The others are counted.'],
      [
        'Flapping window, after an alert starts or is resolved',
        duration(FLAP_WINDOW_MS),
        'The group gets a new thread and a new investigation.',
      ],
      [
        'Alerts of a group that the model gets',
        count(LIST_LIMITS.paths),
        'The rest are omitted. Firing alerts come first.',
      ],
      [
        'List of the alerts of a group',
        characters(MAX_DESCRIBED_CHARS),
        'Every alert keeps its `summary`. Descriptions that do not fit are omitted.',
      ],
      ['Values of one label in a group', count(MAX_DIFFERING), 'The label counts as absent.'],
      [
        'Runbook text',
        characters(MAX_RUNBOOK_CHARS),
        'Truncated. The section of the URL’s `#anchor` comes first, or else the one named after the alert.',
      ],
      ['Time to read a runbook', duration(FORGE_TIMEOUT_MS), 'The investigation continues without it.'],
      ['Time to open an issue', duration(ISSUE_TIMEOUT_MS), 'The diagnosis says why there is no issue.'],
      [
        'Inactivity of an issue whose event has left `node.retention`',
        duration(SEARCH_WINDOW_MS),
        'The issue is forgotten, and the group can get a new one.',
      ],
    ],
  },
  {
    title: 'Code of investigations',
    limits: [
      [
        'Entries of `alerts.repositories`',
        count(MAX_CODE_REPOSITORIES),
        'The configuration is invalid. Use `OWNER/*`.',
      ],
      ['Patterns whose repositories are listed', count(MAX_EXPANDED_PATTERNS), 'The model gets only the pattern.'],
      ['Wait for that list', duration(NAMES_WAIT_MS), 'The model gets only the pattern.'],
      ['Age of that list', duration(NAMES_TTL_MS), 'It is read again.'],
      ['Repositories listed for a pattern', count(MAX_LISTED_REPOSITORIES), 'The others can still be read by name.'],
      [
        'Matching names in the prompt',
        count(MAX_SHOWN_REPOSITORIES),
        'Those with words of the alert’s labels are kept.',
      ],
      ['Similar tags named for an unknown version', count(MAX_SIMILAR_TAGS), 'The rest is counted.'],
      ['Name of a tag or branch', characters(MAX_REVISION_CHARS), 'The call is rejected.'],
      ['Distance of a commit from a branch or tag', count(MAX_OWN_DEPTH, 'commits'), 'The commit is not found.'],
      ['Fetched commits of all branches and tags, without files', size(DEFAULT_BOUNDS.diskBytes), 'The call fails.'],
      ['Commits in a range', count(MAX_RANGE_COMMITS), 'The oldest are omitted, and the result says so.'],
      ['Changes in one result', count(MAX_LISTED_CHANGES), 'The result says how to continue.'],
      ['Diff in one result', size(DIFF_PART_BYTES), 'The diff comes in parts.'],
      ['Lines of a file, if the call names no last line', count(DEFAULT_FILE_LINES), 'The result names its range.'],
      ['Time for one call', duration(CODE_READ_TIMEOUT_MS), 'The call fails, and the investigation continues.'],
      ['Replication lag of the node with the credential', duration(ASSIGNMENT_WAIT_MS), 'The call is rejected.'],
      [
        'Calls that a node serves to an investigation of another',
        count(MAX_SERVED_CALLS),
        'Further calls are rejected.',
      ],
      ['Calls that an orchestrator relays at a time', count(MAX_RELAYED_CALLS), 'Further calls are rejected.'],
      ['Size of a relayed call', size(MAX_RELAYED_BYTES), 'The call is rejected.'],
      ['Clock difference between the two ends of a relayed call', duration(MAX_PROOF_AGE_MS), 'The call is rejected.'],
    ],
  },
  {
    title: 'Questions to generals',
    limits: [
      ['Length of a question', characters(MAX_QUESTION_CHARS), 'The question is rejected.'],
      ['Questions of one task, counted per cluster', count(MAX_CHILDREN), 'Further questions are rejected.'],
      ['Questions in a chain', count(MAX_HOPS), 'The last general cannot ask.'],
      ['Smallest budget of a question', count(MIN_CHILD_TOKENS, 'tokens'), 'The question is rejected.'],
      ['One answer to a general', characters(MAX_ANSWER_CHARS), 'Truncated.'],
      ['All answers of one turn', characters(MAX_ANSWERS_CHARS), 'Truncated.'],
    ],
  },
  {
    title: 'Cluster tools',
    limits: [
      ['Result of a tool', characters(MAX_NODE_RESULT_CHARS), 'Truncated. The result says what is omitted.'],
      ['Objects in a Kubernetes list', count(MAX_OBJECTS), 'The rest are not read.'],
      ['Time for a Kubernetes request of a tool', duration(KUBE_TIMEOUT_MS), 'The call fails.'],
      [
        'Kubernetes read that gets 429 with `Retry-After`',
        `${count(MAX_THROTTLED_RETRIES, 'retries')}, each after at most ${duration(MAX_RETRY_AFTER_MS)}`,
        'The call fails.',
      ],
      ['Annotation that names a commit', characters(MAX_PROVENANCE_CHARS), 'The value is not searched.'],
      ['`kube_rollouts` without a name', count(MAX_LISTED_ROLLOUTS, 'workloads'), 'Older rollouts are omitted.'],
      ['History of Argo CD or Flux in `kube_rollouts`', count(MAX_SYNCS, 'entries'), 'Older entries are omitted.'],
      [
        'ConfigMaps in `kube_rollouts`',
        `${count(MAX_CONFIG_MAPS)}, with ${count(MAX_CHANGED_KEYS, 'changed keys')} each`,
        'Other ConfigMaps are only named, and other keys counted.',
      ],
      ['Versions of API groups', count(MAX_GROUP_VERSIONS), 'The kinds of the rest are unknown.'],
      ['Age of the cached list of kinds', duration(CACHE_MS), 'The list is refreshed, as it is for an unknown kind.'],
      ['Annotation for people, such as `description`', characters(MAX_PROSE_CHARS), 'The value is withheld.'],
      [
        'Logs in one `kube_logs` call',
        `${count(MAX_PODS, 'Pods')}, ${count(MAX_LOGS, 'containers')}`,
        'The rest are skipped. Unhealthy Pods come first.',
      ],
      [
        'Search of one log',
        `${size(MAX_LOG_BYTES)} or ${duration(KUBE_TIMEOUT_MS)}`,
        `Of the rest, only the last ${count(TAIL_LINES, 'lines')} are read. The result says how to continue.`,
      ],
      ['Searched part of a log line', characters(SEARCHED_LINE_CHARS), 'The rest is not searched.'],
      ['Uninterrupted run time of a log pattern', duration(PATTERN_TIMEOUT_MS), 'The pattern is rejected.'],
      ['Range of a Prometheus query', duration(MAX_RANGE_MINUTES * 60_000), 'The call is rejected.'],
      ['Age of the list of an MCP server’s tools', duration(REFRESH_MS), 'The list is refreshed in the background.'],
      [
        'Pause after the start of an MCP server timed out',
        duration(REFRESH_MS),
        'Calls fail immediately until the pause ends.',
      ],
      [
        'Schema of an MCP tool, with all details',
        characters(DETAILED_SCHEMA_CHARS),
        `Descriptions are shortened, and enums of more than ${MAX_ENUM_VALUES} values become examples.`,
      ],
      [
        'Schema of an MCP tool, shortened',
        characters(MAX_SCHEMA_CHARS),
        'Nested levels are omitted. If the first level is too large, the tool is unavailable.',
      ],
    ],
  },
];
