import { TIMEOUT_MS as DISCORD_TIMEOUT_MS } from '../../daemon/discord/discord.ts';
import { TIMEOUT_MS as GITEA_TIMEOUT_MS } from '../../daemon/gitea/client.ts';
import { TIMEOUT_MS as GITHUB_TIMEOUT_MS } from '../../daemon/github/octokit.ts';
import { PROBE_INTERVAL_MS } from '../../daemon/node/disk-probe.ts';
import { TIMEOUT_MS as SLACK_TIMEOUT_MS } from '../../daemon/slack/slack.ts';
import { OFFER_DEADLINE_MS } from '../../protocols/work/dispatch.ts';
import { STALL_MS } from '../../roles/replica/stall-watch.ts';
import { duration, type LimitTopic } from './limit.ts';

/** Every wait for something outside the process. */
export const WAIT_LIMITS: readonly LimitTopic[] = [
  {
    title: 'Waits',
    limits: [
      [
        'A write to the disk',
        `${duration(STALL_MS)}; an idle node writes every ${duration(PROBE_INTERVAL_MS)}`,
        'The node [withdraws](replication.md#stalls).',
      ],
      ['A peer’s response to an offer', duration(OFFER_DEADLINE_MS), 'The next node gets the offer.'],
      [
        'A request to GitHub, Gitea',
        `${duration(GITHUB_TIMEOUT_MS)}, ${duration(GITEA_TIMEOUT_MS)}`,
        'The work waits for the forge, without using an attempt.',
      ],
      [
        'Silence of a model',
        '`model.timeout`',
        'The task [waits or is retried](reference/models.md#outages-and-slow-answers).',
      ],
      ['A request for embeddings', '`embeddings.timeout`', 'Code search uses keywords only.'],
      ['A request to an MCP server', 'its `timeout`', 'The call fails.'],
      [
        'A request to Slack, Discord',
        `${duration(SLACK_TIMEOUT_MS)}, ${duration(DISCORD_TIMEOUT_MS)}`,
        'The notice is retried.',
      ],
    ],
  },
];
