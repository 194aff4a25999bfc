import { MAX_LISTED_PULLS } from '../../agents/review/queries/review-state.ts';
import { MAX_REFUSED_JOINS, REFUSAL_INTERVAL_MS } from '../../daemon/credentials/refused-joins.ts';
import { MAX_HOOKS } from '../../daemon/http/webhooks/refused-deliveries.ts';
import { PROBE_DEADLINE_S } from '../../daemon/kube/probe-manifest.ts';
import { MAX_IDLE_WORKSPACES, WORKSPACE_TTL_MS } from '../../daemon/kube/workspaces.ts';
import { MAX_CA_FILE_BYTES } from '../../daemon/network/settings.ts';
import { MAX_CHECKED_WEBHOOKS } from '../../daemon/node/api/doctor-webhooks.ts';
import { RESTING_BYTES, ROUND_BYTES } from '../../daemon/store/damage/scrubber.ts';
import { SCRUB_INTERVAL_MS } from '../../daemon/store/damage/watch.ts';
import { MAX_ABSENT_NODES } from '../../operator/concerns/absent-nodes.ts';
import { ISSUER_EXPIRY_WARNING_MS, RENEWAL_OVERDUE_MS } from '../../operator/concerns/credential.ts';
import { KEY_EXPIRY_WARNING_MS } from '../../operator/concerns/keys.ts';
import { CHECK_INTERVAL_MS, MAX_BYTES } from '../../operator/health/report.ts';
import { MAX_PROBLEMS } from '../../operator/notices/health/problem-watch.ts';
import { MAX_PAGE_ITEMS } from '../../protocols/api/page.ts';
import { SILENCE_TIMEOUT_MS } from '../../roles/membership/duplicate-detector.ts';
import { DEAD_LETTER_RETENTION } from '../../roles/replica/retention/retained-dead-letters.ts';
import { MAX_MESSAGES, MAX_TEXT_CHARS } from '../../roles/tracing/operation-spans.ts';
import { MAX_OBJECT_KIB } from '../bootstrap/preflight.ts';
import { count, duration, type LimitTopic, size } from './limit.ts';

export const OPERATION_LIMITS: readonly LimitTopic[] = [
  {
    title: 'Health and operator lists',
    limits: [
      [
        'Each list in the health report that a node sends',
        `${size(MAX_BYTES)}, checked every ${duration(CHECK_INTERVAL_MS)}`,
        'The list is truncated.',
      ],
      [
        'Refused joins that an issuer reports in `status`',
        `${count(MAX_REFUSED_JOINS)}, one for each of its own invites`,
        'The oldest is dropped.',
      ],
      [
        'Refused joins that are logged, for each invite and for all unknown invites together',
        `one in ${duration(REFUSAL_INTERVAL_MS)}`,
        'The others are not logged.',
      ],
      ['Absent nodes that `status` lists one by one', count(MAX_ABSENT_NODES), 'The others share one warning.'],
      ['Rejected webhooks that `status` names', count(MAX_HOOKS), 'The oldest is omitted.'],
      [
        'Notice before a GitHub token or a named token expires',
        duration(KEY_EXPIRY_WARNING_MS),
        `\`status\` warns, except for named tokens created for ${duration(2 * KEY_EXPIRY_WARNING_MS)} or less.`,
      ],
      [
        'Problems that are posted to a chat at one time',
        count(MAX_PROBLEMS),
        'Errors go first, and one message says that `status` lists more.',
      ],
      ['Notice before the issuing key expires', duration(ISSUER_EXPIRY_WARNING_MS), '`status` warns from then on.'],
      ['Notice before a node’s credential expires', duration(RENEWAL_OVERDUE_MS), '`status` warns from then on.'],
      ['Time since a node with a duplicate key stopped', duration(SILENCE_TIMEOUT_MS), '`status` stops reporting it.'],
      ['Open pull requests whose review state is listed', count(MAX_LISTED_PULLS), '`status` warns.'],
      [
        'Dead letters kept beyond `node.retention`',
        `${count(DEAD_LETTER_RETENTION.maxCount)}, for ${duration(DEAD_LETTER_RETENTION.ms)}`,
        'The oldest expire.',
      ],
      ['Items in one page of a list', count(MAX_PAGE_ITEMS), 'A higher `--limit` is rejected. Use the cursor.'],
      ['File of extra certificate authorities', size(MAX_CA_FILE_BYTES), 'The file is ignored with a warning.'],
    ],
  },
  {
    title: 'Store verification',
    limits: [
      [
        `Data verified in one round, every ${duration(SCRUB_INTERVAL_MS)}`,
        `${size(ROUND_BYTES)} of changed files, ${size(RESTING_BYTES)} of unchanged ones`,
        'The next round continues.',
      ],
    ],
  },
  {
    title: 'Kubernetes installs',
    limits: [
      [
        'One object of `bootstrap-org.sh`, such as all generals or the base64-encoded keys of a namespace',
        count(MAX_OBJECT_KIB, 'KiB'),
        'The script fails before it installs.',
      ],
      [
        'Idle workspaces of code runs',
        `${count(MAX_IDLE_WORKSPACES)}, for ${duration(WORKSPACE_TTL_MS)}`,
        'The least recently used are deleted.',
      ],
      ['Test Job of `mindmesh doctor`', duration(PROBE_DEADLINE_S * 1_000), 'Kubernetes stops the Job.'],
      [
        'Repositories whose webhooks `mindmesh doctor` checks',
        count(MAX_CHECKED_WEBHOOKS),
        'It checks those that delivered last.',
      ],
    ],
  },
  {
    title: 'Content of spans',
    limits: [
      ['Messages in a span', count(MAX_MESSAGES), 'Earlier messages are omitted.'],
      ['Text of a message', count(MAX_TEXT_CHARS, 'characters'), 'The text is truncated.'],
    ],
  },
];
