import * as z from 'zod';
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { Secret } from '../../../node/config/secret.ts';
import { listBotScopes, USER_GROUP_SCOPE } from './app-manifest.ts';
import { type Clock, getSlackErrorCode, Slack, type SlackOptions } from './slack.ts';

export interface SlackAppOptions extends SlackOptions {
  readonly appToken: Secret;
  /** Names or ids. With an id, the scope for private channels is expected too. */
  readonly channels?: readonly string[];
}

export const IdentitySchema = z.object({
  user: z.string(),
  response_metadata: z.object({ scopes: z.array(z.string()).optional() }).optional(),
});

const BOT_TOKEN_FIX = 'Set slack.token to the Bot User OAuth Token (xoxb-) of the installed app.';
const APP_TOKEN_FIX = 'Set slack.appToken to an app-level token (xapp-) with the scope connections:write.';

/**
 * Tests both tokens of an app that takes questions. Opens no socket, which would take events from the aggregators.
 * @throws MeshError `slack-unauthorized`, `slack-refused`, `slack-unavailable`
 */
export async function checkSlackApp(
  { baseUrl, token, appToken, channels = [] }: SlackAppOptions,
  askers: readonly string[],
  clock: Clock,
  signal: AbortSignal,
): Promise<{ botName: string; missingScopes: string[] }> {
  assertTokenTypes(token, appToken);
  const bot = new Slack({ baseUrl, token }, clock);
  const { user, response_metadata: metadata } = await bot
    .call('auth.test', {}, IdentitySchema, signal)
    .catch(withFix('auth.test', BOT_TOKEN_FIX));
  await requestSocketUrl(new Slack({ baseUrl, token: appToken }, clock), signal);
  const hasGroups = askers.some((id) => id.startsWith('S'));
  const required = listBotScopes(channels, true).filter((scope) => hasGroups || scope !== USER_GROUP_SCOPE);
  // A proxy may remove the header that lists the scopes.
  const granted = metadata?.scopes ?? required;
  return { botName: user, missingScopes: required.filter((scope) => !granted.includes(scope)) };
}

/** Returns the URL of a new connection. @param app has the app-level token */
export async function requestSocketUrl(app: Slack, signal: AbortSignal): Promise<string> {
  const method = 'apps.connections.open';
  return (await app.call(method, {}, z.object({ url: z.url() }), signal).catch(withFix(method, APP_TOKEN_FIX))).url;
}

/** The usual fix of a rejection is about the bot's token and its channels. */
function withFix(request: string, fix: string): (cause: unknown) => never {
  return (cause) => {
    if (!hasCode(cause, 'slack-unauthorized') && !hasCode(cause, 'slack-refused')) throw cause;
    throw new MeshError(cause.code, { request, problem: getSlackErrorCode(cause) ?? '' }, { cause, fix });
  };
}

/** Slack's error codes do not name this mistake. */
function assertTokenTypes(token: Secret, appToken: Secret): void {
  const [isBotWrong, isAppWrong] = [token.reveal().startsWith('xapp-'), appToken.reveal().startsWith('xox')];
  const reject = (request: string, problem: string, fix: string) =>
    new MeshError('slack-unauthorized', { request, problem }, { fix });
  if (isBotWrong && isAppWrong)
    throw reject('auth.test', 'the two tokens are swapped', `${BOT_TOKEN_FIX} ${APP_TOKEN_FIX}`);
  if (isBotWrong) throw reject('auth.test', 'slack.token is an app-level token', BOT_TOKEN_FIX);
  if (isAppWrong) throw reject('apps.connections.open', 'slack.appToken is not an app-level token', APP_TOKEN_FIX);
}
