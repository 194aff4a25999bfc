import { TIMEOUT_MS as DISCORD_TIMEOUT_MS } from '../../../daemon/adapters/chat/discord/discord.ts';
import { TIMEOUT_MS as SLACK_TIMEOUT_MS } from '../../../daemon/adapters/chat/slack/slack.ts';
import { TIMEOUT_MS as GITEA_TIMEOUT_MS } from '../../../daemon/adapters/forges/gitea/client.ts';
import { TIMEOUT_MS as GITHUB_TIMEOUT_MS } from '../../../daemon/adapters/forges/github/octokit.ts';
import { GIT_TIME_MS } from '../../../daemon/adapters/git/git.ts';
import { TIMEOUT_MS as KUBE_TIMEOUT_MS } from '../../../daemon/adapters/kube/client.ts';
import { MAX_SILENCE_MS } from '../../../daemon/adapters/kube/exec.ts';
import { ADDRESS_DEADLINE_MS } from '../../../daemon/adapters/mesh/dial.ts';
import { PING_TIMEOUT_MS, SILENCE_THRESHOLD_MS } from '../../../daemon/adapters/mesh/keepalive.ts';
import { SEND_DEADLINE_MS } from '../../../daemon/adapters/mesh/link.ts';
import { REQUEST_TIMEOUT_MS as HEADSCALE_TIMEOUT_MS } from '../../../daemon/adapters/mesh/overlay/headscale.ts';
import { REQUEST_TIMEOUT_MS as TAILSCALED_TIMEOUT_MS } from '../../../daemon/adapters/mesh/overlay/tailscaled.ts';
import { OPEN_DEADLINE_MS } from '../../../daemon/adapters/mesh/streams.ts';
import { TIMEOUT_MS as PROMETHEUS_TIMEOUT_MS } from '../../../daemon/adapters/prometheus/prometheus.ts';
import { PREPARE_MS } from '../../../daemon/adapters/sandbox/workspace/jobs/job-sandboxes.ts';
import { IDLE_TIMEOUT_MS } from '../../../daemon/adapters/sandbox/workspace/registries/download.ts';
import { PROBE_INTERVAL_MS } from '../../../daemon/node/disk-probe.ts';
import { HTTP_LIMITS } from '../../../daemon/web/http/node-server.ts';
import { OFFER_DEADLINE_MS } from '../../../protocols/work/dispatch.ts';
import { STALL_MS } from '../../../roles/replica/stall-watch.ts';
import { PART_TIMEOUT_MS } from '../../../roles/replica/sync/blob-sync.ts';
import { SILENCE_CHECK_MS } from '../../../roles/replica/sync/link-manager.ts';
import { duration, type Limits } from './limit.ts';

const durations = (...all: readonly number[]) => all.map(duration).join(', ');

/** The deadline for each thing outside the process. Some callers allow less, and list that with their topic. */
export const WAIT_LIMITS: Limits = {
  Waits: [
    [
      'Write to the disk',
      `${duration(STALL_MS)}; an idle node writes every ${duration(PROBE_INTERVAL_MS)}`,
      'The node [withdraws](operations.md#stalled-disks).',
    ],
    ['Dial, opening of a stream', durations(ADDRESS_DEADLINE_MS, OPEN_DEADLINE_MS), 'The node tries again.'],
    [
      'Silence on a connection',
      duration(SILENCE_THRESHOLD_MS),
      `The node pings the peer, and closes the connection after another ${duration(PING_TIMEOUT_MS)}.`,
    ],
    ['Response to an offer', duration(OFFER_DEADLINE_MS), 'The next node gets the offer.'],
    ['Response to a request for records', duration(2 * SILENCE_CHECK_MS), 'The stream is opened again.'],
    ['Peer that does not read a stream', duration(SEND_DEADLINE_MS), 'The stream is closed.'],
    [
      'Next part of a blob',
      duration(PART_TIMEOUT_MS),
      'The transfer fails. A webhook body is requested again, and its record waits for it.',
    ],
    ['HTTP client that does not read a response', duration(HTTP_LIMITS.sendMs), 'The connection is closed.'],
    [
      'Request to GitHub, Gitea',
      durations(GITHUB_TIMEOUT_MS, GITEA_TIMEOUT_MS),
      'The work waits for the forge, without using an attempt.',
    ],
    ['Git command', duration(GIT_TIME_MS), 'The task is retried.'],
    ['Silence of a model', '`model.timeout`', 'The task [waits or is retried](models.md#outages-and-slow-answers).'],
    ['Request for embeddings', '`embeddings.timeout`', 'Code search uses keywords only.'],
    ['Request to an MCP server', 'its `timeout`', 'The call fails.'],
    ['Request to Kubernetes, Prometheus', durations(KUBE_TIMEOUT_MS, PROMETHEUS_TIMEOUT_MS), 'The call fails.'],
    ['Setup of a running Pod', duration(PREPARE_MS), 'Another Pod is tried.'],
    ['Silence of the connection to a Pod', duration(MAX_SILENCE_MS), 'Another Pod is tried.'],
    ['Command in a sandbox', '`sandbox.time`', 'The command is killed.'],
    ['Silence of a package registry', duration(IDLE_TIMEOUT_MS), 'The download fails.'],
    ['Request to Slack, Discord', durations(SLACK_TIMEOUT_MS, DISCORD_TIMEOUT_MS), 'The notice is retried.'],
    [
      'Request to Headscale, tailscaled',
      durations(HEADSCALE_TIMEOUT_MS, TAILSCALED_TIMEOUT_MS),
      'The node tries again.',
    ],
  ],
};
