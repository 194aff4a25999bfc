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

const IdentitySchema = z.object({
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
  const call = <T>(secret: Secret, method: string, schema: z.ZodType<T>, fix: string) =>
    new Slack({ baseUrl, token: secret }, clock).call(method, {}, schema, signal).catch((cause: unknown) => {
      if (!hasCode(cause, 'slack-unauthorized') && !hasCode(cause, 'slack-refused')) throw cause;
      throw new MeshError(cause.code, { request: method, problem: getSlackErrorCode(cause) ?? '' }, { cause, fix });
    });
  const { user, response_metadata: metadata } = await call(token, 'auth.test', IdentitySchema, BOT_TOKEN_FIX);
  await call(appToken, 'apps.connections.open', z.object({ url: z.string() }), APP_TOKEN_FIX);
  const hasGroups = askers.some((id) => id.startsWith('S'));
  const required = listBotScopes(channels, true).filter((scope) => hasGroups || scope !== USER_GROUP_SCOPE);
  // A proxy may remove the header that lists the scopes.
  const granted = metadata?.scopes ?? required;
  return { botName: user, missingScopes: required.filter((scope) => !granted.includes(scope)) };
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
