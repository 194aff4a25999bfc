/** What the Slack app requires. Loads no client. */

import { isChannelPattern } from '#roles/ports/chat-channels.ts';

export const PRIVATE_CHANNEL_SCOPE = 'groups:history';
export const PRIVATE_NAME_SCOPE = 'groups:read';
export const USER_GROUP_SCOPE = 'usergroups:read';
const NOTICE_SCOPES = ['chat:write', 'channels:history', 'channels:read'];
const QUESTION_SCOPES = ['app_mentions:read', 'reactions:write', 'users:read', USER_GROUP_SCOPE];

/** @param channels as in `notices.channels`, where a private one is named by its id */
export function listBotScopes(channels: readonly string[], takesQuestions: boolean): string[] {
  return [
    ...NOTICE_SCOPES,
    ...(channels.some((name) => !name.startsWith('#') || isChannelPattern(name)) ? [PRIVATE_CHANNEL_SCOPE] : []),
    ...(takesQuestions ? QUESTION_SCOPES : []),
  ];
}

/** Returns the URL of Slack's form for a new app, filled in. https://docs.slack.dev/reference/app-manifest */
export function buildNewAppUrl(channels: readonly string[], takesQuestions: boolean): string {
  const scopes = listBotScopes(channels, takesQuestions);
  const forPrivate = scopes.includes(PRIVATE_CHANNEL_SCOPE) ? [PRIVATE_NAME_SCOPE] : [];
  const manifest = {
    display_information: { name: 'mindmesh' },
    features: { bot_user: { display_name: 'mindmesh' } },
    oauth_config: { scopes: { bot: [...scopes, ...forPrivate] } },
    ...(takesQuestions && {
      settings: { socket_mode_enabled: true, event_subscriptions: { bot_events: ['app_mention'] } },
    }),
  };
  return `https://api.slack.com/apps?new_app=1&manifest_json=${encodeURIComponent(JSON.stringify(manifest))}`;
}
