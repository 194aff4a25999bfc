import type { ErrorEntry } from './entry.ts';

export const SLACK_ERRORS = {
  'slack-unauthorized': {
    retryable: true,
    http: 502,
    text: 'Slack rejected the token ({request}): {problem}',
    fix: 'Set slack.token to the Bot User OAuth Token of the app, and check that the app is installed. The request is retried occasionally.',
  },
  'slack-refused': {
    retryable: false,
    http: 502,
    text: 'Slack rejected {request}: {problem}',
    fix: 'Check the channel in notices.channels, invite the app to it, and grant the scopes that docs/notices.md lists.',
  },
  'slack-channel-unknown': {
    retryable: false,
    http: 502,
    text: 'Slack has no public channel {channel}',
    fix: 'If the channel is private or was renamed, use its id in notices.channels. Slack shows the id in the channel details.',
  },
  'slack-unavailable': {
    retryable: true,
    http: 503,
    text: 'Slack is unavailable ({request}): {problem}',
    fix: 'The request is retried. If this persists, check slack.baseUrl and the network.',
  },
} as const satisfies Record<string, ErrorEntry>;
