import { ANSWER_WAIT_MS } from '../../agents/people/awaited-trust.ts';
import { REQUEST_TIMEOUT_MS } from '../../daemon/cli/client/connection.ts';
import { MAX_CHARACTERS } from '../../daemon/dashboard/page/parts/parse-markdown.ts';
import { LINK_TTL_MS } from '../../daemon/http/auth/sign-ins.ts';
import { OPEN_FILES_SHARE } from '../../daemon/http/connection-budget.ts';
import { HTTP_LIMITS } from '../../daemon/http/node-server.ts';
import { MAX_REQUEST_BODY_BYTES } from '../../daemon/http/problems.ts';
import { MAX_BACKLOG_BYTES } from '../../daemon/http/routes/event-stream.ts';
import { LARGE_BODIES_BYTES } from '../../daemon/http/webhooks/front.ts';
import { LARGE_BODY_BYTES } from '../../daemon/http/webhooks/read-body.ts';
import { MAX_ASK_SECONDS } from '../../daemon/mcp/tools.ts';
import { FOREIGN_DIAL_BLOCK_MS } from '../../daemon/mesh/admission.ts';
import { BAN_MS } from '../../daemon/mesh/gossip/repair.ts';
import { CATCH_UP_TIMEOUT_MS } from '../../daemon/node/access.ts';
import { MAX_QUOTED_FINDINGS } from '../../operator/results/code-quotes.ts';
import { MAX_STEPS } from '../../operator/results/subject-view.ts';
import { MATCH_PERIOD_MS, MAX_COUNTED_DISTRIBUTIONS } from '../../operator/routes/matches.ts';
import { MAX_HOPS } from '../../protocols/effects/marker.ts';
import { count, duration, type LimitTopic, size } from './limit.ts';

export const INTERFACE_LIMITS: readonly LimitTopic[] = [
  {
    title: 'Dashboard',
    limits: [
      ['Age of a sign-in link', duration(LINK_TTL_MS), 'The link is rejected. Run `mindmesh ui` again.'],
      [
        'Wait for revoked sign-ins after a restart',
        duration(CATCH_UP_TIMEOUT_MS),
        'The node serves browsers, and may accept a sign-in that was revoked while it was down.',
      ],
      [
        'Events in a timeline, not counting routine ones',
        count(MAX_STEPS),
        'Older events are omitted. Findings and cost stay complete.',
      ],
      ['Findings shown with their code', count(MAX_QUOTED_FINDINGS), 'Further findings are shown without code.'],
      ['Text rendered as Markdown', count(MAX_CHARACTERS, 'characters'), 'The text is shown as written.'],
    ],
  },
  {
    title: 'HTTP API',
    limits: [
      ['Request body, except webhooks', size(MAX_REQUEST_BODY_BYTES), 'The request fails with `body-too-large`.'],
      [
        `Webhook bodies over ${size(LARGE_BODY_BYTES)} that are processed at once`,
        size(LARGE_BODIES_BYTES),
        'Further ones wait for half of `ingest.readDeadline`, and then get 503 with `Retry-After`.',
      ],
      [
        'Connections',
        `${count(HTTP_LIMITS.connections)} for each port; ${OPEN_FILES_SHARE * 100} % of the limit of open files for all ports`,
        'Further connections are closed.',
      ],
      ['Unread messages of `/v1/live`', size(MAX_BACKLOG_BYTES), 'The client is disconnected, with the reason.'],
      [
        'Period in which `mindmesh routes` counts matches',
        duration(MATCH_PERIOD_MS),
        'Older events are not counted, nor are those beyond `node.retention`.',
      ],
      [
        'Distributions that `mindmesh routes` reads',
        count(MAX_COUNTED_DISTRIBUTIONS),
        'The period is shorter. The output shows its start.',
      ],
      ['`seconds` of the MCP tool `ask`', duration(MAX_ASK_SECONDS * 1_000), 'The call is rejected.'],
      [
        'Response time of the node for most commands',
        duration(REQUEST_TIMEOUT_MS),
        'The command fails with `request-timeout`.',
      ],
    ],
  },
  {
    title: 'Trust checks',
    limits: [
      ['Lookup of an author’s permission', duration(ANSWER_WAIT_MS), 'The author is a `stranger` for this event.'],
      ['Automated steps in a row (`hops`)', count(MAX_HOPS), 'Agents write nothing more and ask no other general.'],
      ['Ban of a peer for invalid gossip', duration(BAN_MS), 'The peer may connect again.'],
      [
        'Pause in dialling a node of another organisation',
        duration(FOREIGN_DIAL_BLOCK_MS),
        'The node may be dialled again.',
      ],
    ],
  },
];
