import { MAX_SEEN_CHARS } from '#protocols/work/decision.ts';
import { ANSWER_WAIT_MS } from '../../../agents/people/awaited-trust.ts';
import { MAX_ASK_SECONDS } from '../../../daemon/adapters/mcp/tools.ts';
import { BAN_MS } from '../../../daemon/adapters/mesh/gossip/repair.ts';
import { REQUEST_TIMEOUT_MS } from '../../../daemon/commands/cli/client/connection.ts';
import { CATCH_UP_TIMEOUT_MS } from '../../../daemon/node/access.ts';
import { A2A_WAIT_MS } from '../../../daemon/web/http/a2a/handler.ts';
import { ACCESS_CHECK_MS } from '../../../daemon/web/http/auth/access-watch.ts';
import { LINK_TTL_MS } from '../../../daemon/web/http/auth/sign-ins.ts';
import { HTTP_LIMITS, MAX_HEADER_BYTES } from '../../../daemon/web/http/node-server.ts';
import { MAX_REQUEST_BODY_BYTES } from '../../../daemon/web/http/problems.ts';
import { MAX_BACKLOG_BYTES } from '../../../daemon/web/http/routes/event-stream.ts';
import { ALL_BODIES_BYTES, LARGE_BODIES_BYTES } from '../../../daemon/web/http/webhooks/front.ts';
import { LARGE_BODY_BYTES } from '../../../daemon/web/http/webhooks/read-body.ts';
import { ID_PAGE_ROWS } from '../../../operator/queries.ts';
import { MAX_STEPS } from '../../../operator/results/timeline.ts';
import { DISTRIBUTE_LIMITS } from '../../../protocols/api/mindos.ts';
import { MAX_HOPS } from '../../../protocols/effects/marker.ts';
import { characters, count, duration, type Limits, size } from './limit.ts';

export const INTERFACE_LIMITS: Limits = {
  Dashboard: [
    ['Age of a sign-in link', duration(LINK_TTL_MS), 'The link is rejected. Run `mindmesh ui` again.'],
    ['Life of a stream after its token or sign-in has ended', duration(ACCESS_CHECK_MS), 'The connection is closed.'],
    [
      'Wait for another orchestrator after a restart',
      duration(CATCH_UP_TIMEOUT_MS),
      'The node serves browsers, and may accept a sign-in that was revoked while it was down.',
    ],
    ['Events in a timeline', count(MAX_STEPS), 'Older events are omitted. Findings and cost stay complete.'],
  ],
  Webhooks: [
    [
      'Memory for the bodies of all webhooks in progress',
      `${size(ALL_BODIES_BYTES)}, or twice \`ingest.maxBodyBytes\` if larger`,
      'The webhook gets 503.',
    ],
    [
      `Part of that memory for bodies above ${size(LARGE_BODY_BYTES)}`,
      `${size(LARGE_BODIES_BYTES)}, or \`ingest.maxBodyBytes\` if larger`,
      'The sender waits for up to `ingest.readDeadline`, and then gets 503. A body without `Content-Length` counts as `ingest.maxBodyBytes` until it has arrived.',
    ],
  ],
  'HTTP API': [
    ['Request body, except webhooks', size(MAX_REQUEST_BODY_BYTES), 'The request fails with `body-too-large`.'],
    ['URL and headers of a request', size(MAX_HEADER_BYTES), 'The request fails with `request-invalid`.'],
    [
      '`llm_generals` or `target_clusters` of `POST /distribute`',
      `${count(DISTRIBUTE_LIMITS.names, 'names')}, of ${characters(DISTRIBUTE_LIMITS.nameChars)} each`,
      'The request fails with `request-invalid`.',
    ],
    ['`seen` of a decision', characters(MAX_SEEN_CHARS), 'The request fails with `request-invalid`.'],
    ['Connections per port', count(HTTP_LIMITS.connections), 'Further connections are closed.'],
    ['Unread messages of `/v1/live`', size(MAX_BACKLOG_BYTES), 'The client is disconnected.'],
    ['`seconds` of the MCP tool `ask`', duration(MAX_ASK_SECONDS * 1_000), 'The call is rejected.'],
    [
      'Search for a short event id that looks like a pull request, such as `api#7`',
      `the newest ${count(ID_PAGE_ROWS, 'events')}`,
      'Use the full id. Other prefixes and suffixes are searched in all stored events.',
    ],
    ['Wait of an A2A message', duration(A2A_WAIT_MS), 'The open task is returned.'],
    ['Wait of most commands for the node', duration(REQUEST_TIMEOUT_MS), 'The command fails with `request-timeout`.'],
  ],
  'Trust checks': [
    ['Lookup of an author’s permission', duration(ANSWER_WAIT_MS), 'The author is a `stranger` for this event.'],
    ['Automated steps in a row (`hops`)', count(MAX_HOPS), 'Agents stop writing and asking.'],
    ['Ban of a peer for invalid gossip', duration(BAN_MS), 'The peer may connect again.'],
  ],
};
