import { TAIL_LINES } from '../../../agents/cluster/logs/search.ts';
import { MAX_PODS, MAX_SURVEY_PODS, SURVEY_LINES } from '../../../agents/cluster/logs/sources.ts';
import { MAX_SECRET_CHARS } from '../../../agents/cluster/masking/cluster-mask.ts';
import { LEARN_MS } from '../../../agents/cluster/masking/masked-reader.ts';
import { MAX_NODE_RESULT_CHARS } from '../../../agents/context/tools/node-tool.ts';
import { CODE_READ_TIMEOUT_MS } from '../../../agents/investigate/code/reader.ts';
import { LOOK_BACK_DAYS } from '../../../agents/investigate/last-deployment.ts';
import { MAX_RUNBOOK_CHARS } from '../../../agents/investigate/runbook.ts';
import { MAX_ANSWER_CHARS } from '../../../agents/review/default-workflow/asking/consult.ts';
import { MAX_CHILDREN } from '../../../agents/review/default-workflow/asking/plan-round.ts';
import { MAX_SCHEMA_CHARS } from '../../../agents/runtime/tools/node/mcp-specs.ts';
import { MAX_RANGE_MINUTES } from '../../../agents/runtime/tools/node/prometheus.ts';
import { MAX_RANGE_COMMITS } from '../../../daemon/adapters/git/diffs/git-own-commits.ts';
import { TIMEOUT_MS as KUBE_TIMEOUT_MS } from '../../../daemon/adapters/kube/cluster-reader.ts';
import {
  LARGE_RESPONSE_BYTES,
  MAX_PAUSE_MS,
  MAX_RETRIES,
  SMALL_RESPONSE_BYTES,
} from '../../../daemon/adapters/kube/limited-client.ts';
import { MAX_KEPT_BYTES, MAX_OBJECTS, MAX_READ_BYTES } from '../../../daemon/adapters/kube/list-pages.ts';
import {
  BURST_REQUESTS,
  MAX_LARGE_REQUESTS,
  MAX_OPEN_REQUESTS,
  REQUESTS_PER_SECOND,
} from '../../../daemon/adapters/kube/request-queue.ts';
import { MAX_RESPONSE_BYTES as MAX_MCP_BYTES } from '../../../daemon/adapters/mcp/client/session.ts';
import { MAX_RESPONSE_BYTES as MAX_PROMETHEUS_BYTES } from '../../../daemon/adapters/prometheus/prometheus.ts';
import { MAX_CODE_REPOSITORIES } from '../../../daemon/node/config/sections/alerts.ts';
import { CONVERSATION_LIMITS } from '../../../operator/asking/conversation.ts';
import { CHANNEL_NAME_CACHE_MS } from '../../../operator/asking/mentions/gate.ts';
import {
  MAX_MENTION_AGE_MS,
  MAX_QUESTIONS_PER_HOUR,
  THREAD_READ_MS,
} from '../../../operator/asking/mentions/intake.ts';
import { UNREAD_LIMITS } from '../../../operator/asking/mentions/thread.ts';
import { SHARING_CACHE_MS } from '../../../operator/notices/sharing.ts';
import { MAX_HOPS } from '../../../protocols/effects/marker.ts';
import { LIST_LIMITS } from '../../../protocols/events/event-constants.ts';
import { MAX_QUESTION_CHARS } from '../../../protocols/work/question.ts';
import { MAX_ANNOTATION_CHARS, MAX_OTHER_ANNOTATIONS } from '../../../roles/aggregator/alerts/group.ts';
import { FLAP_WINDOW_MS } from '../../../roles/policy/alerts.ts';
import { MAX_LOG_BYTES } from '../../../roles/ports/pod-logs.ts';
import { characters, count, duration, type Limits, size } from './limit.ts';

export const ALERT_LIMITS: Limits = {
  'Alert investigations': [
    ['Age of the last deployment', count(LOOK_BACK_DAYS, 'days'), 'The deployment is not mentioned.'],
    ['Flapping window', duration(FLAP_WINDOW_MS), 'The alert gets a new thread and a new investigation.'],
    ['Alerts of a group that the model reads', count(LIST_LIMITS.paths), 'The rest are omitted.'],
    [
      'Annotations of an alert, besides its summary and description',
      count(MAX_OTHER_ANNOTATIONS),
      'The rest are only counted.',
    ],
    ['Length of such an annotation', characters(MAX_ANNOTATION_CHARS), 'The text is truncated.'],
    ['Runbook', characters(MAX_RUNBOOK_CHARS), 'The text is truncated. The linked section comes first.'],
  ],
  'Code of investigations': [
    ['Entries of `alerts.repositories`', count(MAX_CODE_REPOSITORIES), 'The configuration is rejected. Use `OWNER/*`.'],
    ['Commits in a range', count(MAX_RANGE_COMMITS), 'The oldest are omitted.'],
    ['Time for one call of a code tool', duration(CODE_READ_TIMEOUT_MS), 'The call fails.'],
  ],
  'Questions to generals': [
    ['Length of a question', characters(MAX_QUESTION_CHARS), 'The question is rejected.'],
    ['Earlier questions that a follow-up knows', count(CONVERSATION_LIMITS.questions), 'The oldest are omitted.'],
    [
      'Quoted conversation',
      `${count(CONVERSATION_LIMITS.messages, 'messages')}, ${characters(CONVERSATION_LIMITS.chars)}`,
      'The first message and the latest ones are kept.',
    ],
    ['One quoted message', characters(CONVERSATION_LIMITS.messageChars), 'The text is truncated.'],
    [
      'Time to read a Slack thread',
      duration(THREAD_READ_MS),
      'The model and the asker learn that messages are missing.',
    ],
    ['Unread files that an answer names', count(UNREAD_LIMITS.names), 'The others are counted.'],
    [
      'Questions in a Slack channel, per hour',
      count(MAX_QUESTIONS_PER_HOUR),
      'The asker gets a private hint. A restart of the aggregators resets the count.',
    ],
    ['Age of a Slack channel’s name', duration(CHANNEL_NAME_CACHE_MS), 'The next mention looks the name up again.'],
    [
      'Time until a Slack channel is seen to be shared',
      duration(SHARING_CACHE_MS),
      'Until then, it still gets results.',
    ],
    ['Age of a mention in Slack', duration(MAX_MENTION_AGE_MS), 'The mention, or its edit, is ignored.'],
    ['Questions of one task, counted per cluster', count(MAX_CHILDREN), 'Further questions are rejected.'],
    ['Questions in a chain', count(MAX_HOPS), 'The last general cannot ask.'],
    ['Answer to another general', characters(MAX_ANSWER_CHARS), 'The answer is truncated.'],
  ],
  'Cluster tools': [
    ['Result of a tool', characters(MAX_NODE_RESULT_CHARS), 'The result is truncated.'],
    [
      'A Pod’s secret that is masked in other texts',
      characters(MAX_SECRET_CHARS),
      'Its start and its single lines are masked.',
    ],
    [
      'Time to list Pods only to mask their secrets',
      duration(LEARN_MS),
      'The secrets of the unread Pods are not masked.',
    ],
    ['Objects in a Kubernetes list', count(MAX_OBJECTS), 'The list ends with that page, and is marked as incomplete.'],
    [
      'Data that a Kubernetes list reads, and that it keeps',
      `${size(MAX_READ_BYTES)}, ${size(MAX_KEPT_BYTES)}`,
      'The list ends with that page, and is marked as incomplete.',
    ],
    [
      'Response of Kubernetes',
      size(LARGE_RESPONSE_BYTES),
      'A smaller page is requested. If the server ignores the page size, the list ends.',
    ],
    [
      'Time for a Kubernetes list or request',
      duration(KUBE_TIMEOUT_MS),
      'A list keeps the pages that it has. Any other call fails.',
    ],
    [
      'Open Kubernetes requests of a process',
      `${count(MAX_OPEN_REQUESTS)}, of which ${count(MAX_LARGE_REQUESTS)} may exceed ${size(SMALL_RESPONSE_BYTES)}`,
      'Further requests are queued. Concurrent identical lists share their requests.',
    ],
    [
      'Kubernetes requests of a process, per second',
      `${count(REQUESTS_PER_SECOND)}, after a burst of ${count(BURST_REQUESTS)}`,
      'Further requests are queued.',
    ],
    [
      'Retries after a 429 of Kubernetes, and the pause of all requests before each',
      `${count(MAX_RETRIES)}, ${duration(MAX_PAUSE_MS)}`,
      'The request fails.',
    ],
    ['Pods in one `kube_logs` call', count(MAX_PODS), 'The rest are skipped. Unhealthy Pods come first.'],
    [
      'Pods in a `kube_logs` call for a namespace',
      count(MAX_SURVEY_PODS),
      `The rest are skipped. Of each Pod, the last ${count(SURVEY_LINES, 'lines')} are read.`,
    ],
    ['Searched part of one log', size(MAX_LOG_BYTES), `Of the rest, the last ${count(TAIL_LINES, 'lines')} are read.`],
    ['Response of Prometheus', count(MAX_PROMETHEUS_BYTES, 'bytes'), 'The call fails.'],
    ['Response of an MCP server', count(MAX_MCP_BYTES, 'bytes'), 'The call fails.'],
    ['Range of a Prometheus query', duration(MAX_RANGE_MINUTES * 60_000), 'The call is rejected.'],
    ['Schema of an MCP tool', characters(MAX_SCHEMA_CHARS), 'Nested levels are omitted, or the tool is unavailable.'],
  ],
};
