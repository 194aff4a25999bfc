export const DEFAULT_SCOPES: readonly string[] = [
  'app_mentions:read',
  'chat:write',
  'channels:history',
  'channels:read',
  'reactions:write',
  'users:read',
  'usergroups:read',
];

const SCOPES: Readonly<Record<string, string>> = {
  'chat.delete': 'chat:write',
  'chat.postEphemeral': 'chat:write',
  'chat.postMessage': 'chat:write',
  'chat.update': 'chat:write',
  'conversations.history': 'channels:history',
  'conversations.info': 'channels:read',
  'conversations.list': 'channels:read',
  'conversations.members': 'channels:read',
  'conversations.replies': 'channels:history',
  'reactions.add': 'reactions:write',
  'reactions.get': 'reactions:read',
  'reactions.remove': 'reactions:write',
  'usergroups.users.list': 'usergroups:read',
  'users.info': 'users:read',
  'users.list': 'users:read',
};

/** The least that Slack promises. https://docs.slack.dev/apis/web-api/rate-limits */
const CALLS_PER_MINUTE: Readonly<Record<string, number>> = {
  'chat.postEphemeral': 100,
  'conversations.replies': 50,
  'reactions.add': 50,
  'usergroups.users.list': 20,
};
const MINUTE_MS = 60_000;

export function isDirectMessage(channel: string): boolean {
  return channel.startsWith('D');
}

/** Returns the scope that a call requires, if any. */
export function findScope(method: string, channel = ''): string | undefined {
  const scope = SCOPES[method];
  return isDirectMessage(channel) ? scope?.replace('channels:', 'im:') : scope;
}

/** Returns a function that counts a call, or returns the seconds until the method may be called again. */
export function createCallLimiter(): (method: string) => number | undefined {
  const calledAt = new Map<string, number[]>();
  return (method) => {
    const limit = CALLS_PER_MINUTE[method];
    if (limit === undefined) return undefined;
    const now = performance.now();
    const recent = (calledAt.get(method) ?? []).filter((at) => now - at < MINUTE_MS);
    if (recent.length >= limit) return Math.ceil((Math.min(...recent) + MINUTE_MS - now) / 1_000);
    calledAt.set(method, [...recent, now]);
    return undefined;
  };
}
